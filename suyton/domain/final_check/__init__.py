"""The final check of an award: what repeats another and is refused, and what is only shown to the signer."""

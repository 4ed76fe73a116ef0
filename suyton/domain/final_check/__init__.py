"""The final check of an award: it refuses a repeated award, and warns the signer of lesser doubts."""

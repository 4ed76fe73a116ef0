"""The record of a unit or person, and the awards for which it makes them eligible."""

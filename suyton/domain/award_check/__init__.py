"""The award check, which runs at every main step: it refuses a repeated award, and warns the signer of lesser doubts."""

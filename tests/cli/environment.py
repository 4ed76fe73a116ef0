"""The environment variables that the service cannot start without."""

REQUIRED_SETTINGS = {
    "SUYTON_DATABASE_URL": "postgresql+psycopg://u@h/suyton",
    "SUYTON_TEMPORAL_ADDRESS": "temporal:7233",
    "SUYTON_STORE_DIR": "documents",
}

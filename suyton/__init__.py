"""The service's domain and rules, and its adapters (database, documents, e-mail, webhooks)."""

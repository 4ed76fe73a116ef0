"""Authentication: sessions, tokens, passkeys and OpenID Connect."""

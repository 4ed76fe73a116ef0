"""Single sign-on by OpenID Connect: the web layer."""

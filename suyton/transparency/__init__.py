"""The transparency log over the audit log, which third parties can follow and verify.

It depends on neither the database nor the web framework. The standard library and ``cryptography``
are enough to verify a proof in thirty years.
"""

"""A library's notice to its own developers is not printed to those who run the service."""

import gc
import warnings

from suyton import __main__ as entry_point


def test_a_deprecation_inside_pyhanko_is_hidden_and_other_warnings_are_not(monkeypatch):
    def warn(_):
        for text in ("DSA is deprecated and support will be removed in a future release.", "Something else"):
            warnings.warn_explicit(text, UserWarning, "pdf_cms.py", 20, module="pyhanko.sign.signers.pdf_cms")

    monkeypatch.setattr(entry_point, "run", warn)
    monkeypatch.setattr(entry_point, "flush_and_exit", lambda _: None)
    monkeypatch.setattr(gc, "set_threshold", lambda _: None)
    with warnings.catch_warnings(record=True, action="always") as shown:
        entry_point.main([])
    assert [str(warning.message) for warning in shown] == ["Something else"]

"""Integration with the National Public Service Portal (Cổng Dịch vụ công quốc gia).

Whoever filed an award dossier tracks it there. `interface.py` is the HTTP client, `progress_reporter.py` reports the
progress of dossiers, and `api/services/background/portal_intake.py` proposes those filed at the portal.
"""

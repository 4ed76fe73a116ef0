"""The National Public Service Portal (Cổng Dịch vụ công quốc gia), where whoever filed an award dossier
follows it.

``interface.py`` alone knows how the portal is spoken to. ``telling.py`` tells it how dossiers go on,
and ``api/portal_intake.py`` proposes those that were filed there.
"""

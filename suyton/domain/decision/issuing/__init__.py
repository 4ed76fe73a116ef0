"""Issuing a decision: its paper, signing capacity, prizes, lookup code and public status.

Whoever signs for the Chairman uses their own certificate. The records clerk numbers the signed
decision and puts the office's seal on it (Decree 30/2020/NĐ-CP).
"""

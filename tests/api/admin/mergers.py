"""Sample data for mergers of units and of provinces."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

CAO_BANG = Path(__file__).parents[2] / "pages" / "cao_bang.toml"
"""The file of a second province."""

TODAY = datetime.now(UTC).date()
YESTERDAY = (TODAY - timedelta(days=1)).isoformat()
MERGER = {"successor_id": "so-y-te", "ended_on": YESTERDAY, "decision_number": "7/NQ-HĐND"}
"""The body of a request that merged a unit into `so-y-te` yesterday."""

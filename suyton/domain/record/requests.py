"""The acts on the record of a nominee. Their rules are in `fact_acts.py` and `linking.py`."""

from typing import Annotated, Any, ClassVar

from suyton.domain import errors
from suyton.domain.endpoint_declaration import Endpoint
from suyton.domain.procedure import Procedure
from suyton.domain.record import fact_acts, linking
from suyton.domain.record.record import Fact
from suyton.domain.request import BaseRequest, File, Id, Line, LookedUp, Reason


class OnRecord(BaseRequest):
    procedure: ClassVar[Procedure[Any, Any]] = linking.PROCEDURE
    id_parameter = "subject_id"


class DeclareFact(OnRecord):
    """The subject's unit or the standing body declares a fact. It counts once confirmed."""

    content: Fact
    evidence: File = None
    source: Annotated[str, LookedUp] = ""
    """The event by which another system declared it."""
    procedure = fact_acts.PROCEDURE


class ConfirmFact(OnRecord):
    """The standing body confirms a fact. From now on it counts."""

    fact_id: str
    procedure = fact_acts.PROCEDURE
    endpoint = Endpoint("/facts/{fact_id}/confirm", "Confirm a fact", name="confirm", schema="Confirmation")
    refusals = [errors.WrongStage, errors.RatingsDiffer]


class StrikeFact(OnRecord):
    """The standing body strikes a fact, with a reason. One recorded by a decision needs another decision."""

    fact_id: str
    reason: Reason
    procedure = fact_acts.PROCEDURE
    endpoint = Endpoint("/facts/{fact_id}/strike", "Remove a fact", name="strike", schema="Explained")
    example = {"reason": "Nhập nhầm."}
    refusals = [errors.WrongStage]


class CarryRecord(OnRecord):
    """The standing body moves a person's record to their new unit. The receipt names the record there."""

    unit_id: Id
    endpoint = Endpoint("/unit", "Move a person's record to their new unit", name="carry", schema="RecordCarrying")
    example = {"unit_id": "so-y-te"}
    refusals = [errors.RecordNotMovable, errors.BirthsDiffer, errors.RatingsDiffer]


class JoinRecords(OnRecord):
    """The standing body joins a duplicate and its linked records to this one, so that they share their facts.

    The receipt names the record that got the link; `PartRecords` on that record undoes the join. The standing body
    is notified of nominations that would now reward the person twice.
    """

    earlier_id: Id
    """The duplicate, whose facts then count on this record too."""
    reason: Reason
    endpoint = Endpoint("/joining", "Join a duplicate record", name="join", schema="RecordJoining")
    example = {"earlier_id": "3f9a1c07b2de", "reason": "Cùng một người, đã đổi nơi công tác."}
    refusals = [errors.RecordsNotJoinable, errors.BirthsDiffer, errors.RatingsDiffer]


class CorrectRecordDetails(OnRecord):
    """The record's unit or the standing body replaces all details of a record. An empty one is removed."""

    workplace: Line
    """Where they work, live or belong; empty: directly with the unit."""
    birth: Line
    """Of a person: `1985-03-08`, or `1985`."""
    staff_number: Line
    """Of a person: the number in the personnel system."""
    endpoint = Endpoint("/details", "Correct a record's details", name="correct_details", schema="RecordCorrection")
    example = {"workplace": "Phòng Nghiệp vụ", "birth": "1985-03-08", "staff_number": ""}
    refusals = [errors.BirthInvalid, errors.BirthsDiffer, errors.ParticularUnfit]


class PartRecords(OnRecord):
    """The standing body separates the records of two different people, with a reason."""

    reason: Reason
    endpoint = Endpoint("/parting", "Separate records joined by mistake", name="part", schema="Explained")
    example = {"reason": "Nhập nhầm."}
    refusals = [errors.WrongStage]


class RecordLeaving(OnRecord):
    """The record's unit or the standing body says that the subject has retired or left.

    The pages and the spreadsheet template no longer suggest them for later years. The API still lists them, and
    no nomination is refused.
    """

    year: int
    """The year in which they left, which is the last for which they are suggested."""
    endpoint = Endpoint("/leaving", "Record that a nominee has retired or left")
    example = {"year": 2024}
    refusals = [errors.StepNotNeeded, errors.FactInvalid]


class TakeBackLeaving(OnRecord):
    """The record's unit or the standing body undoes `RecordLeaving`, after a mistake or a return."""

    endpoint = Endpoint("/staying", "Undo the record of a nominee's leaving")
    refusals = [errors.StepNotNeeded]


class CloseYear(OnRecord):
    """The standing body declares a year's record complete. Missing facts then count as absent."""

    year: int
    procedure = fact_acts.YEAR_PROCEDURE
    endpoint = Endpoint("/years/{year}/close", "Close a year of a record", schema="YearClosing")
    refusals = [errors.WrongStage, errors.FactInvalid]


REQUESTS: tuple[type[OnRecord], ...] = (
    DeclareFact,
    ConfirmFact,
    StrikeFact,
    CarryRecord,
    JoinRecords,
    CorrectRecordDetails,
    PartRecords,
    RecordLeaving,
    TakeBackLeaving,
    CloseYear,
)

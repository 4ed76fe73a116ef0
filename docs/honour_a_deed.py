"""Example: take an award for a sudden deed from proposal to issued decision, as four API users.

``python honour_a_deed.py URL PAPERS YEAR``: each file in PAPERS is named after its kind of paper.
"""

import sys
from getpass import getpass
from pathlib import Path

from suyton.client import Suyton

AWARD = "provincial_certificate_of_merit"


def honour(address, papers, year, ask=getpass):
    """Return the issued decision's number; ``ask`` prompts for tokens and key passwords."""
    with (
        Suyton(address, ask("Token of the unit: ")) as unit,
        Suyton(address, ask("Token of the office: ")) as office,
        Suyton(address, ask("Token of the signer: ")) as signer,
        Suyton(address, ask("Token of the records clerk: ")) as clerk,
    ):
        dossier = [unit.documents.store(file=one, kind=one.stem) for one in papers.iterdir()]
        deed = {"kind": "sudden", "achievement": "Cứu người trong lũ", "dossier": dossier}
        case = unit.nominations.propose(unit_id="ban-dan-toc", award_id=AWARD, year=year, **deed)
        nomination = case["chain"].removeprefix("nomination:")
        office.nominations.pass_appraisal(nomination, remark="Đã đối chiếu bản giấy.")
        wanted = {"title": "Tặng Bằng khen", "nomination_ids": [nomination]}
        draft = office.decisions.draft(award_id=AWARD, signer_id="pho-chu-tich", **wanted)
        decision = draft["chain"].removeprefix("decision:")
        signer.decisions.sign(decision, secret=ask("Opens the signer's key: "))
        clerk.decisions.issue(decision, secret=ask("Opens the office's seal: "), publish=True)
        return unit.decisions.get(decision)["number"]


if __name__ == "__main__":
    print(honour(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3])))

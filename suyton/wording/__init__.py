"""Every sentence and label that people read, in Vietnamese and in English.

How a new one is written, in both languages:

- One thing has one name: docs/glossary.md. A new name that needs explaining goes in there.
- A refusal says what stands in the way, then what to do: “Hãy …”, “Choose …”. Two short sentences.
- A button begins with its verb and names the thing. Labels and column heads are nouns, no questions.
- English speaks to “you”. Vietnamese has no pronoun, and “tôi” only on what people press themselves.
  Others are called by their role: the signer, the chair.
- Present tense, active voice, common words, no pictures. Say what is meant to a colleague in each
  language; do not translate word by word.
- Say who acts: a unit nominates, its bloc endorses, the standing body appraises, the council
  recommends, the Chairman decides, the records clerk issues.
- Codes, paths and ids stand last, in brackets, and only where an operator needs them.
- English counts ``{count:case|cases}``. Vietnamese writes figures as offices do: 12/15, 10%,
  7.020.000 đồng.
- Titles as the Law has them: danh hiệu “Tập thể lao động xuất sắc”, but Bằng khen without marks. In
  lists CSTĐ and LĐ; no noun is cut.
- Capitals by Decree 30/2020, Annex II: Hội đồng, Chủ tịch, Khối trưởng; but tỉnh, xã, ông, bà.
"""

from suyton.wording.locale_formats import Language
from suyton.wording.wording import LANGUAGES, Wording

__all__ = ["LANGUAGES", "Language", "Wording"]

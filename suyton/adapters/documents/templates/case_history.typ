// What was done to a case, line by line, beside the proofs of a case file (docs/case-file.md).
#import "decree30.typ": *
#show: paper

#letterhead(facts.letterhead)
#title-block("QUÁ TRÌNH XỬ LÝ HỒ SƠ", facts.title)

#listing(
  (
    (title: "Số trong sổ", width: 18, align: "right"),
    (title: "Thời điểm", width: 24),
    (title: "Người thực hiện", width: 36),
    (title: "Việc và lý do"),
  ),
  facts.lines.map(one => (
    one.place,
    one.at,
    one.who,
    one.what + if one.reason == "" { "." } else { ": " + one.reason },
  )),
)

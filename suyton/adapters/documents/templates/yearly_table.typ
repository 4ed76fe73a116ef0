// A table of the year's movements or honours for the ministry (Circular 02/2023/TT-BNV).
#import "decree30.typ": *
#show: paper

#letterhead(facts.letterhead)
#title-block("BIỂU SỐ " + facts.number, facts.title)

#para("Kỳ báo cáo: " + facts.period + " (" + facts.source + ")." + facts.left_out)
#listing(
  size: 9pt,
  (
    (title: facts.rows_by),
    (title: "Mã số", width: 9, align: "center"),
    ..facts.columns.map(name => (title: name, width: 14.5, align: "right")),
  ),
  facts.rows.map(row => if row.number == "" { row.name } else {
    (row.name, row.number, ..row.figures)
  }),
)
#sign-row((
  (post: ("NGƯỜI LẬP BIỂU",), note: "(Ký, ghi rõ họ tên)", name: ""),
  (post: (upper(facts.signer.post),), note: "(Ký, đóng dấu)", name: facts.signer.name),
))

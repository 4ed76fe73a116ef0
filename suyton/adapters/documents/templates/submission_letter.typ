// The letter by which a unit proposes an award (form 01 of Decree 152/2025).
#import "award_words.typ": *
#import "letter_pages.typ": fit-letter
#show: paper
#show: fit-letter

#letterhead(facts.letterhead)
#title-block(facts.heading.kind, facts.heading.subject)
#addressees(facts.addressees)
#bases(facts.bases, last: if facts.in_bloc { ";" } else { "." })
#if facts.in_bloc { par(emph("Căn cứ kết quả tham gia phong trào của khối thi đua năm " + facts.year + ".")) }
#para(
  facts.unit
    + " kính đề nghị "
    + facts.addressees.first()
    + if facts.decided_above { " xem xét, đề nghị cấp có thẩm quyền " } else { " xem xét, quyết định " }
    + facts.granting
    + " "
    + facts.award
    + " năm "
    + facts.year
    + " cho:",
)
#let of-a-unit = facts.honoured.unit != ""
#listing(
  (
    (title: "Tên " + lower(facts.honoured.kind)),
    ..if of-a-unit { ((title: if facts.honoured.kind == "Cá nhân" { "Chức vụ, đơn vị, địa chỉ" } else { "Đơn vị, địa chỉ" }, width: 50),) },
    (title: "Loại hình khen thưởng", width: 40),
  ),
  ((facts.honoured.name, ..if of-a-unit { (facts.honoured.unit,) }, raised(facts.kind)),),
)
#para("Thành tích: " + stopped(facts.merit))
#if facts.period != "" { para("Thời gian lập thành tích: " + facts.period + ".") }
#if facts.summary != "" {
  block(sticky: true, para("Tóm tắt thành tích:"))
  para(facts.summary)
}
#if facts.attachments.len() > 0 {
  block(sticky: true, para("Hồ sơ kèm theo gồm:"))
  items(facts.attachments)
}
#keep-with-next(para(facts.unit + " kính trình " + facts.addressees.first() + " xem xét, quyết định./."))
#sign-off(facts.recipients, facts.signatures)

// The order of embroidered flags for those whom a decision names.
#import "award_words.typ": *
#show: paper

#letterhead(facts.letterhead)
#sheet-title("PHIẾU ĐẶT THÊU CỜ")

#listing(
  (
    (title: "STT", width: 12, align: "center"),
    (title: "Đơn vị nhận cờ", width: 36),
    (title: "Dòng chữ thêu trên cờ", align: "center"),
    (title: "Số lượng", width: 18, align: "center"),
  ),
  facts
    .recipients
    .enumerate()
    .map(((nth, recipient)) => (
      str(nth + 1),
      recipient-name(recipient),
      upper(facts.committee + "\nTặng\n" + recipient.name) + "\n" + recipient.merit,
      "01",
    )),
)
#para("Tổng số: " + facts.total + " " + facts.award.name + ". Mẫu, kích thước và màu sắc theo quy định hiện hành; đơn vị nhận đặt in thử dòng chữ để duyệt trước khi thêu.")
#sign-row((
  (post: ("NGƯỜI LẬP PHIẾU",), note: "(Ký, ghi rõ họ tên)", name: ""),
  (post: (upper(facts.signer.post),), note: "(Ký, đóng dấu)", name: facts.signer.name),
))

// The table by which the money of a decision is paid out.
#import "award_words.typ": *
#show: paper

#letterhead(facts.letterhead)
#sheet-title("BẢNG KÊ TIỀN THƯỞNG")

#let wage = if facts.wage == "" { "" } else { ". Mức lương cơ sở: " + facts.wage + " đồng" }
#para("Hình thức khen thưởng: " + facts.award.name + wage + ". Nguồn chi: " + facts.fund + ".")
#listing(
  (
    (title: "STT", width: 12, align: "center"),
    (title: "Tập thể, cá nhân, hộ gia đình"),
    (title: "Số lần mức lương cơ sở", width: 28, align: "center"),
    (title: "Số tiền (đồng)", width: 32, align: "right"),
    (title: "Ký nhận", width: 24),
  ),
  facts
    .recipients
    .enumerate()
    .map(((nth, recipient)) => (str(nth + 1), recipient-name(recipient), recipient.multiple, recipient.prize, "")),
  total: ("", strong("Tổng cộng"), "", strong(facts.total), ""),
)
// The signatures must not stand on a page by themselves.
#keep-with-next[
#par("Bằng chữ: " + facts.in_words + ".")
#if facts.rounded_to != "" {
  par("Số tiền của mỗi trường hợp bằng số lần nhân với mức lương cơ sở, làm tròn lên thành bội số của " + facts.rounded_to + " đồng.")
}
#if facts.pays_highest {
  par("Ai được tặng nhiều danh hiệu của cùng một năm trong cùng ngày thì chỉ hưởng mức cao nhất; phần đã nhận theo danh hiệu khác được trừ.")
}
]
#sign-row((
  (post: ("NGƯỜI LẬP BẢNG",), note: "(Ký, ghi rõ họ tên)", name: ""),
  (post: ("KẾ TOÁN",), note: "(Ký, ghi rõ họ tên)", name: ""),
  (post: (upper(facts.signer.post),), note: "(Ký, đóng dấu)", name: facts.signer.name),
))

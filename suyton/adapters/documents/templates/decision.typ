// A decision of the Chairman that grants an award to any number of recipients.
#import "decision_words.typ": *
#show: paper
#show: fill-pages

#decision-head()

#article(1, raised(facts.granting) + " " + award-words(facts.award) + " cho " + honoured)
#recipient-lines

#let next = 2
#if facts.money != none {
  let each = facts.money.each.map(prize => (
    prize.amount + " đồng đối với mỗi " + subject-words.at(prize.subject)
  ))
  article(
    2,
    "Tiền thưởng kèm theo: "
      + if not alone { each.join(", ", last: " và ") + "; tổng số tiền là " }
      + facts.money.total
      + " đồng (Bằng chữ: "
      + facts.money.in_words
      + "), chi từ "
      + facts.money.fund
      + "."
      + if facts.money.pays_highest {
        " Ai được tặng nhiều danh hiệu của cùng một năm trong cùng ngày thì chỉ hưởng mức cao nhất."
      },
  )
  next = 3
}
#effect(next)
#carrying-out(next + 1)
#decision-end(next + 1)
#recipient-annex("DANH SÁCH ĐƯỢC TẶNG", "Quyết định")

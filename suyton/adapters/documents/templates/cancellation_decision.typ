// A decision that cancels an award and takes back what went with it (Law 06/2022/QH15 Art. 93).
#import "decision_words.typ": *
#show: paper
#show: fill-pages

#decision-head()

#article(1, "Hủy bỏ " + referred + " đối với việc " + facts.granting + " " + award-words(facts.award) + " cho " + honoured)
#recipient-lines
#para("Lý do hủy bỏ: " + ground-words.at(facts.ground) + " (khoản 2 Điều 93 Luật Thi đua, khen thưởng). " + stopped(facts.explanation))
#article(2, "Thu hồi hiện vật khen thưởng" + if facts.money != none {
  " và số tiền thưởng đã nhận là " + facts.money.total + " đồng (Bằng chữ: " + facts.money.in_words + "), nộp về quỹ đã chi thưởng."
} else { "." })
#effect(3)
#carrying-out(4)
#decision-end(4)
#recipient-annex("DANH SÁCH HỦY BỎ VIỆC TẶNG", "Quyết định")

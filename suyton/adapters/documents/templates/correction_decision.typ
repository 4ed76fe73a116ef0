// A decision that corrects names printed in an issued one.
#import "decision_words.typ": *
#show: paper
#show: fill-pages

#decision-head()

#article(1, "Sửa đổi " + facts.corrects + " của " + counted(facts.counts) + " được " + facts.granting + " " + award-words(facts.award) + " tại " + referred + " như sau:")
#listing(
  (
    (title: "STT", width: 14, align: "center"),
    (title: if facts.corrects == "tên" { "Tên đã ghi" } else { "Đã ghi" }),
    (title: "Sửa thành"),
  ),
  facts.recipients.enumerate().map(((nth, recipient)) => (str(nth + 1), recipient.name + if recipient.unit != "" { "\n(" + recipient.unit + ")" }, recipient.corrected)),
)
#para("Lý do sửa đổi: " + stopped(facts.explanation))
#article(2, "Các nội dung khác của " + referred + " không thay đổi. Hiện vật khen thưởng ghi " + facts.corrects + " chưa đúng được đổi theo " + facts.corrects + " đã sửa.")
#effect(3)
#carrying-out(4, annexed: false)
#decision-end(4)

// The record of a count, of a bloc's ballot or of a sitting's.
#import "minutes.typ": *
#show: paper

#letterhead(facts.letterhead)
#title-block("BIÊN BẢN KIỂM PHIẾU", facts.conference)

#section-title("I. TỔ KIỂM PHIẾU")
#told-or-blank("1. Tổ trưởng", facts.tellers.head)
#told-or-blank("2. Thư ký", facts.tellers.secretary)
#told-or-blank("3. Thành viên", facts.tellers.members.join("; ", default: ""))

#section-title("II. HÒM PHIẾU VÀ NGƯỜI BỎ PHIẾU")
#blank-line("1. Kiểm tra hòm phiếu trước khi bỏ phiếu")
#para(
  "2. "
    + (units: "Số đơn vị có quyền bỏ phiếu: ", members: "Số thành viên làm căn cứ tính tỷ lệ: ").at(facts.voters)
    + facts.electorate
    + "; số người bỏ phiếu tối thiểu: "
    + facts.quorum_needed
    + "; "
    + if facts.quorum_met { "đủ" } else { "không đủ" }
    + " số người bỏ phiếu theo quy định.",
)
#para("3. Thời gian kiểm phiếu: " + facts.counted + ".")
#if facts.again != "" { para("4. " + facts.again) }
#paper-note(facts)

#section-title("III. KẾT QUẢ KIỂM PHIẾU")
#if facts.quorum_met or facts.lines.len() > 0 {
  count-table(facts.lines)
  count-notes(facts.lines)
  keep-with-next(par(emph("Bảng kết quả:")))
  result-table(facts.lines)
} else { para(unopened-words) }
#for ballot in facts.at("further", default: ()) {
  keep-with-next(par(strong(ballot.heading)))
  para("Thời gian kiểm phiếu: " + ballot.counted + ". " + meeting-words(ballot))
  para(turnout-words(ballot.vote))
  paper-note(ballot)
  if ballot.vote.quorum_met {
    count-table(ballot.lines)
    count-notes(ballot.lines)
    keep-with-next(par(emph("Bảng kết quả:")))
    result-table(ballot.lines)
  } else { para(unopened-words) }
}
#ended
#sign-row(facts.signatures)

// Minutes of a sitting of the emulation council or its standing committee.
#import "minutes.typ": *
#show: paper

#let there = facts.attendance
#let vote = facts.vote
#let in-writing = facts.at("is_in_writing", default: false)
#let several = facts.ballots.len() > 1

#letterhead(facts.letterhead)
#title-block("BIÊN BẢN", if in-writing { "Lấy ý kiến bằng văn bản của " } else { "Họp " } + facts.council + "\nxét, đề nghị khen thưởng")

#section-title("I. THỜI GIAN, " + if in-writing { "HÌNH THỨC" } else { "ĐỊA ĐIỂM" } + ", THÀNH PHẦN")
#para("1. Thời gian: " + facts.held + if facts.convened != "" { " (dự kiến họp lúc " + facts.convened + ")" } + ".")
#if in-writing { para("2. Hình thức: lấy ý kiến bằng văn bản.") } else { told-or-blank("2. Địa điểm", facts.place) }
#if there.presiding.len() > 0 { para("3. Chủ trì: " + named(there.presiding)) } else { blank-line("3. Chủ trì") }
#if there.secretary.len() > 0 { para("Thư ký: " + there.secretary.map(person => person.name).join("; ") + ".") } else { blank-line("Thư ký") }
#para(
  "4. Thành phần: "
    + body-words.at(facts.body)
    + if facts.founding_decision != "" { " thành lập theo " + facts.founding_decision }
    + "; tổng số thành viên có quyền bỏ phiếu: "
    + there.members
    + ".",
)
#for (change, words) in (departed: "Thôi là thành viên", joined: "Thành viên mới") {
  if change in facts.seat_changes { para(words + " kể từ khi triệu tập: " + facts.seat_changes.at(change) + ".") }
}
#if facts.leavers.len() > 0 { para("Thôi là thành viên khi đang bỏ phiếu: " + facts.leavers.join("; ") + ".") }
#if in-writing { para("5. Thành viên được lấy ý kiến: " + named(there.absent_people)) } else {
  para("5. Thành viên có mặt: " + there.present + "/" + there.members + ", gồm: " + named(there.present_people))
  para("6. Thành viên vắng mặt: " + named(there.absent_people))
}
#if there.stand_ins.len() > 0 {
  keep-with-next(para("7. Người dự thay, có quyền bỏ phiếu thay thành viên vắng mặt:"))
  items(there.stand_ins.map(stand-in => (
    stand-in.name + ", dự thay " + stand-in.member + " theo văn bản số " + stand-in.number + ", " + stand-in.dated
  )))
}
#for change in facts.presence_changes {
  if change.came != "" { para("Có mặt sau khi khai mạc (ghi nhận lúc " + change.at + "): " + change.came + ".") }
  if change.left != "" { para("Vắng mặt sau khi khai mạc (ghi nhận lúc " + change.at + "): " + change.left + ".") }
}
#if there.without_vote.len() > 0 {
  para("Có mặt, không bỏ phiếu: " + named(there.without_vote))
}
#if there.guests.len() > 0 and not in-writing {
  para(
    "Khách mời (không bỏ phiếu): "
      + there.guests.map(guest => if guest.position == "" { guest.name } else { guest.name + ", " + guest.position }).join("; ")
      + ".",
  )
}

#section-title("II. NỘI DUNG")
#let unvoted = facts.agenda.filter(item => item.number not in facts.lines.map(line => line.number))
#para(
  body-words.at(facts.body)
    + " xem xét hồ sơ của "
    + two-digits(facts.agenda.len())
    + if unvoted.len() == 0 { " trường hợp có tên tại mục III." } else { " trường hợp." },
)
#if unvoted.len() > 0 {
  keep-with-next(para("Trường hợp có trong chương trình nhưng không có kết quả bỏ phiếu:"))
  items(unvoted.map(item => item.name + ": " + item.award))
}
#if facts.added.len() > 0 {
  keep-with-next(para("Trường hợp bổ sung vào chương trình sau khi triệu tập:"))
  items(facts.added.map(item => item.name + ": lúc " + item.at))
}
#if facts.set_aside.len() > 0 {
  keep-with-next(para("Trường hợp đưa ra khỏi chương trình:"))
  items(facts.set_aside.map(item => (
    item.name
      + ": "
      + way-words.at(item.way, default: item.way)
      + if not item.is_typed_afterwards { " (ghi nhận lúc " + item.at + ")" }
      + "; lý do: "
      + item.reason
  )))
}

#section-title("III. KẾT QUẢ BỎ PHIẾU")
#if facts.lines.len() == 0 { para("Không có trường hợp nào được bỏ phiếu.") } else { para(
  if several { "Ở lần bỏ phiếu đầu, số" } else { "Số" }
    + " thành viên làm căn cứ tính tỷ lệ: "
    + vote.electorate
    + "; số người bỏ phiếu tối thiểu: "
    + vote.quorum_needed
    + if in-writing { "." } else if facts.vote_by == "item_by_item" { ". Bỏ phiếu từng trường hợp." } else { ". Bỏ phiếu một lần cho cả danh sách." },
) }
#for note in facts.at("paper_notes", default: ()) { para(note) }
#for (nth, ballot) in facts.ballots.enumerate(start: 1) {
  if ballot.present == "00" {
    para("Lần " + str(nth) + ": nhận được " + ballot.opinions + "/" + ballot.members + " ý kiến bằng văn bản.")
    continue
  }
  para(
    "Bỏ phiếu lần "
      + str(nth)
      + ": có mặt "
      + ballot.present
      + "/"
      + ballot.members
      + if ballot.returned != "" { "; số phiếu thu về: " + ballot.returned + "; ý kiến bằng văn bản: " + ballot.opinions }
      + ".",
  )
}
#if several {
  para("Thành phần tại mục I là của lần bỏ phiếu cuối. Trường hợp được bỏ phiếu lại có số liệu theo lần bỏ phiếu sau.")
}
#if vote.opinions_asked != "00" {
  para(
    if several { "Ở lần bỏ phiếu cuối, thành viên" } else { "Thành viên" }
      + " vắng mặt được xin ý kiến bằng văn bản: "
      + vote.opinions_asked
      + "; đã trả lời: "
      + vote.opinions_returned
      + if vote.unreturned.len() > 0 { "; chưa trả lời: " + people(vote.unreturned) } else { "" }
      + ".",
  )
}
#if facts.lines.len() > 0 {
  count-table(facts.lines)
  count-notes(facts.lines)
}
#if facts.tie != none {
  para("Số phiếu bằng nhau ở vị trí cuối: " + facts.tie.names.join("; ") + ".")
  if facts.tie.broken_by != "" {
    para(
      facts.tie.broken_by
        + ", "
        + post-words.at(facts.tie.post, default: facts.tie.post)
        + ", quyết định; lý do: "
        + stopped(facts.tie.reason),
    )
  }
}
#if facts.opinions.len() > 0 {
  keep-with-next(para("Ý kiến bằng văn bản của thành viên vắng mặt:"))
  for opinion in facts.opinions {
    para(
      "- "
        + opinion.name
        + if several { " (lần " + opinion.ballot + ")" }
        + if opinion.on_paper { " (gửi trên giấy)" } else { "" }
        + ": "
        + lowered(opinion.said.map(said => raised(choice-words.at(said.choice)) + " với " + said.names.map(in-sentence).join("; ")).join(". ", default: "không bỏ phiếu"))
        + if opinion.remark != "" { ". Ý kiến khác: " + stopped(opinion.remark) } else { "." },
    )
  }
}

#section-title("IV. Ý KIẾN KHÁC")
#if facts.differing.len() == 0 { para("Không.") } else {
  for opinion in facts.differing {
    para("- " + opinion.name + if opinion.on != "" { " (về " + in-sentence(opinion.on) + ")" } else { "" } + ": " + stopped(opinion.text))
  }
}

#section-title("V. KẾT LUẬN")
#if facts.recommended.len() == 0 { para("Không có trường hợp nào đủ số phiếu đề nghị khen thưởng.") } else {
  keep-with-next(para(body-words.at(facts.body) + " thống nhất đề nghị khen thưởng " + two-digits(facts.recommended.len()) + " trường hợp:"))
  voted-items(facts.recommended)
}
#if facts.not_recommended.len() > 0 {
  para("Không đề nghị " + two-digits(facts.not_recommended.len()) + " trường hợp:")
  voted-items(facts.not_recommended)
}
#for name in facts.at("withdrawn_late", default: ()) { para(name + " đã rút đề nghị sau khi bỏ phiếu.") }
#if in-writing { keep-with-next(para("Biên bản được lập theo các ý kiến bằng văn bản đã nhận./.")) } else { ended }
#sign-row(facts.signatures)

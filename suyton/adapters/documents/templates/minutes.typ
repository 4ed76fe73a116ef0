// What minutes and count records share: the words for codes, and the table of a count.
#import "award_words.typ": *

#let post-words = (
  chair: "Chủ tịch Hội đồng",
  vice_chair: "Phó Chủ tịch Hội đồng",
  secretary: "Thư ký",
  member: "Ủy viên",
)
#let body-words = (council: "Hội đồng", standing_committee: "Thường trực Hội đồng")
#let choice-words = (yes: "đồng ý", no: "không đồng ý", abstain: "không có ý kiến")
#let result-words = (
  carried: "Đủ số phiếu",
  below_threshold: "Không đủ số phiếu",
  over_quota: "Đủ số phiếu nhưng vượt số lượng được đề nghị",
  quorum_missed: "Không đủ số người bỏ phiếu theo quy định",
  tie_open: "Số phiếu bằng nhau ở vị trí cuối, chờ người chủ trì quyết định",
  tie_lost: "Số phiếu bằng nhau ở vị trí cuối, không được chọn",
  tie_again: "Số phiếu bằng nhau ở vị trí cuối, bỏ phiếu lại",
  annulled: "Kết quả nhập từ biên bản giấy đã bị hủy",
)
#let way-words = (
  put_off: "để lại phiên họp sau",
  sent_back: "chuyển cơ quan thường trực thẩm định lại",
  held: "tạm dừng xem xét",
  withdrawn: "đơn vị rút đề nghị khi Hội đồng đang bỏ phiếu",
)

// Stands for what is not on record, to be filled in by hand.
#let blank(width) = box(width: width, baseline: 2pt, line(length: width, stroke: (
  thickness: 0.6pt,
  dash: "dotted",
)))

// The same to the end of the line.
#let blank-line(label) = par(justify: false, {
  label + ": "
  box(width: 1fr, baseline: 2pt, line(length: 100%, stroke: (thickness: 0.6pt, dash: "dotted")))
})

// What is on record, else a line to be filled in.
#let told-or-blank(label, said) = if said == "" { blank-line(label) } else { par(label + ": " + said + ".") }

// "Nguyễn Văn A, Tổ trưởng; Trần Thị B, Thư ký; …"
#let team(tellers) = {
  let posts = ((tellers.head, "Tổ trưởng"), (tellers.secretary, "Thư ký"))
  let rest = tellers.members.map(name => (name, "thành viên"))
  (posts + rest).filter(pair => pair.at(0) != "").map(pair => pair.join(", ")).join("; ", default: "")
}

// Who chaired and counted a bloc's later ballot, and where.
#let meeting-words(ballot) = {
  let parts = (("Chủ trì: đại diện ", ballot.leader), ("Địa điểm: ", ballot.place), ("Tổ kiểm phiếu: ", team(ballot.tellers)))
  parts.filter(part => part.at(1) != "").map(part => part.join() + ".").join(" ", default: "")
}

// Says that a ballot was held on paper, if it was.
#let paper-note(ballot) = if ballot.at("paper_note", default: "") != "" { para(ballot.paper_note) }

#let turnout-words(vote) = (
  "Số đơn vị có quyền bỏ phiếu: "
    + vote.electorate
    + "; số phiếu phát ra: "
    + vote.issued
    + "; số phiếu thu về: "
    + vote.returned
    + "; không thu về: "
    + vote.not_returned
    + "; số đơn vị bỏ phiếu tối thiểu: "
    + vote.quorum_needed
    + "."
)

// "Nguyễn Văn A, Chủ tịch Hội đồng; …"
#let people(list) = list.map(person => person.name + ", " + post-words.at(person.post, default: person.post)).join("; ")

#let named(list) = if list.len() == 0 { "Không." } else { people(list) + "." }

// Where a line has its number on an agenda, that one stands before it.
#let unopened-words = "Không đủ số người bỏ phiếu theo quy định nên phiếu được hủy, không mở và không kiểm."

// A short table moves to the next page whole.
#let vote-listing(columns, rows, ..style) = block(breakable: rows.len() > 4, listing(columns, rows, ..style))

// Every figure of every candidate; a share is the votes in favour of N. Papers and written opinions
// together make the votes.
#let count-table(lines) = {
  let written = lines.any(line => line.opinions != "00")
  let columns = (
    (title: "TT", width: 8, align: "center"),
    (title: "Tập thể, cá nhân, hộ gia đình và hình thức đề nghị"),
    (title: "Phát ra", width: 11, align: "center"),
    (title: "Thu về", width: 11, align: "center"),
    (title: "Hợp lệ", width: 11, align: "center"),
    (title: "Không hợp lệ", width: 13, align: "center"),
    ..if written { ((title: "Ý kiến bằng văn bản", width: 14, align: "center"),) },
    (title: "Đồng ý", width: 12, align: "center"),
    (title: "Không đồng ý", width: 13, align: "center"),
    (title: "Không có ý kiến", width: 14, align: "center"),
    (title: "Đồng ý trên tổng số", width: 19, align: "center"),
  )
  let row(nth, line) = (
    line.at("number", default: str(nth + 1)),
    line.name + "\n" + line.award,
    line.issued,
    line.returned,
    line.valid,
    line.invalid,
    ..if written { (line.opinions,) },
    line.yes,
    line.no,
    line.abstain,
    line.yes + "/" + line.of + "\n" + line.percent + "%\ncần " + line.needed,
  )
  keep-with-next(par(emph("Bảng số phiếu của từng trường hợp:")))
  vote-listing(columns, lines.enumerate().map(((nth, line)) => row(nth, line)), size: 11pt)
}

// What the table leaves out, where there is any of it.
#let count-notes(lines) = {
  for line in lines {
    if line.silent != "00" {
      para(
        line.name + ": " + line.silent + " phiếu không ghi về trường hợp này vì là đơn vị của người bỏ phiếu.",
      )
    }
  }
}

#let result-table(lines) = vote-listing(
  (
    (title: "TT", width: 8, align: "center"),
    (title: "Tập thể, cá nhân, hộ gia đình"),
    (title: "Hình thức đề nghị", width: 42),
    (title: "Số phiếu cần", width: 14, align: "center"),
    (title: "Số phiếu đạt", width: 14, align: "center"),
    (title: "Kết quả", width: 32),
  ),
  lines
    .enumerate()
    .map(((nth, line)) => (
      line.at("number", default: str(nth + 1)),
      line.name,
      line.award,
      line.needed + "/" + line.of,
      line.yes + "/" + line.of,
      result-words.at(line.result, default: line.result),
    )),
)

// "- Ban Dân tộc: Cờ thi đua … (09/10 phiếu, đạt 90%);", with the cause if it was not carried.
#let voted-items(lines) = items(
  lines.map(line => (
    line.name + ": " + line.award + " (" + line.yes + "/" + line.of + " phiếu, đạt " + line.percent + "%)"
      + if line.result != "carried" { ": " + lowered(result-words.at(line.result, default: line.result)) }
  )),
)

#let ended = keep-with-next(par[Biên bản lập xong hồi #blank(14mm) giờ #blank(14mm) phút, ngày #blank(14mm) tháng #blank(14mm) năm #blank(20mm), đã được đọc lại và thống nhất thông qua./.])

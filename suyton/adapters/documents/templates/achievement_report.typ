// The achievement report of whoever is nominated. Parts that are not on
// record are left open to be written in.
#import "minutes.typ": *
#show: paper

#let who = facts.honoured

#letterhead(facts.letterhead)
#title-block(facts.heading.kind, facts.heading.subject)

#let is-household = who.kind == "Hộ gia đình"
#section-title(if who.is_person and not is-household { "I. SƠ LƯỢC LÝ LỊCH" } else { "I. SƠ LƯỢC ĐẶC ĐIỂM, TÌNH HÌNH" })
#para(if who.kind == "Cá nhân" { "1. Họ và tên: " } else { "1. Tên " + lower(who.kind) + ": " } + who.name + if who.details != "" { ", " + who.details } + ".")
#if is-household {
  blank-line("Nơi thường trú; điện thoại")
  blank-line("Số thành viên")
} else if who.is_person {
  blank-line("Ngày, tháng, năm sinh; giới tính")
  blank-line("Quê quán; nơi thường trú")
  blank-line(if who.post == "" { "Chức vụ, nghề nghiệp; trình độ chuyên môn" } else { "Trình độ chuyên môn" })
  blank-line("Điện thoại")
} else {
  blank-line("Địa điểm trụ sở; điện thoại")
  blank-line("Quá trình thành lập")
  blank-line("Cơ cấu tổ chức; số người làm việc")
  blank-line("Tổ chức đảng, đoàn thể")
}
#blank-line(if is-household { "2. Ngành nghề chính" } else if who.is_person { "2. Quyền hạn, nhiệm vụ được giao" } else { "2. Chức năng, nhiệm vụ được giao" })

#section-title("II. THÀNH TÍCH ĐẠT ĐƯỢC")
#para(stopped(facts.merit))
#if facts.period != "" { para("Thời gian lập thành tích: " + facts.period + ".") }
#if facts.summary != "" { para(facts.summary) }
#if facts.ratings.len() > 0 {
  keep-with-next(para("Xếp loại mức độ hoàn thành nhiệm vụ:"))
  listing(
    ((title: "Năm", width: 20, align: "center"), (title: "Mức xếp loại")),
    facts.ratings.map(rating => (rating.year, raised(rating.level))),
  )
}
#if facts.shares.len() > 0 {
  keep-with-next(para("Tỷ lệ:"))
  items(facts.shares.map(share => "Năm " + share.year + ", " + share.what + ": " + share.value))
}
#if facts.score != none {
  let score = facts.score
  let bound = if score.maximum == "" { "" } else { "/" + score.maximum }
  para(
    "Điểm thi đua trong khối năm "
      + facts.year
      + ": tự chấm "
      + score.self
      + bound
      + if score.cross != "" { "; chấm chéo " + score.cross + bound } else { "" }
      + if score.final != "" { "; hội nghị thông qua " + score.final + bound } else { "" }
      + if score.place != "" { "; xếp thứ " + score.place } else { "" }
      + ".",
  )
  if score.criteria.len() > 0 {
    listing(
      (
        (title: "Mã", width: 13, align: "center"),
        (title: "Tiêu chí"),
        (title: "Loại", width: 22, align: "center"),
        (title: "Tối đa", width: 15, align: "center"),
        (title: "Tự chấm", width: 15, align: "center"),
        (title: "Chấm chéo", width: 17, align: "center"),
        (title: "Thông qua", width: 16, align: "center"),
      ),
      score.criteria.map(criterion => (criterion.code, criterion.name, criterion.kind, criterion.maximum, criterion.self, criterion.cross, criterion.final)),
      size: 11pt,
    )
  }
}
#if facts.attestations.len() > 0 {
  keep-with-next(para("Được cơ quan có thẩm quyền xác nhận:"))
  items(facts.attestations.map(attestation => "Năm " + attestation.year + ": " + attestation.what))
}
#if facts.initiatives.len() > 0 {
  keep-with-next(para("Sáng kiến, đề tài được công nhận:"))
  listing(
    (
      (title: "TT", width: 10, align: "center"),
      (title: "Tên sáng kiến, đề tài"),
      (title: "Phạm vi", width: 30),
      (title: "Quyết định, ngày", width: 45),
    ),
    facts.initiatives.enumerate().map(((nth, initiative)) => (str(nth + 1), initiative.name, initiative.scope, initiative.decision)),
  )
}
#blank-line("Chấp hành chủ trương, chính sách, pháp luật")
#if facts.disciplines.len() == 0 { para("Kỷ luật: không có trong hồ sơ theo dõi.") } else {
  keep-with-next(para("Kỷ luật:"))
  items(facts.disciplines.map(discipline => (
    discipline.level + ", từ ngày " + discipline.since + if discipline.to != "" { " đến ngày " + discipline.to } else { "" }
  )))
}

#section-title("III. CÁC HÌNH THỨC ĐÃ ĐƯỢC KHEN THƯỞNG")
#if facts.honours.len() == 0 { para("Chưa có trong hồ sơ theo dõi.") } else {
  listing(
    (
      (title: "Năm", width: 14, align: "center"),
      (title: "Danh hiệu, hình thức khen thưởng"),
      (title: "Số quyết định", width: 32),
      (title: "Ngày", width: 24, align: "center"),
      (title: "Cơ quan ban hành", width: 34),
    ),
    facts.honours.map(honour => (honour.year, honour.award, honour.number, honour.dated, honour.issuer)),
  )
}
#keep-with-next(para("Cam kết nội dung báo cáo này đúng sự thật./."))
#sign-row(facts.signatures)

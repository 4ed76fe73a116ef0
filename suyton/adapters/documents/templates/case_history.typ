// The cover page of a case file, then what was done to the case, line by line (docs/case-file.md).
#import "decree30.typ": *
#show: paper

#letterhead(facts.letterhead)
#title-block("HỒ SƠ DÀNH CHO THANH TRA", facts.title)

#listing(
  ((title: "Mục", width: 42), (title: "Nội dung, tính đến " + facts.as_of)),
  facts.summary,
)

#section-title[Nội dung của tệp ZIP]
#items((
  "history.pdf: văn bản này; quá trình xử lý bắt đầu từ trang sau",
  "files: các tệp được ghi trong sổ, kết quả kiểm phiếu và quy định đã áp dụng",
  "minutes: biên bản của khối và của Hội đồng, nếu có",
  "lines: từng dòng của sổ, kèm bằng chứng rằng dòng đó không bị sửa",
  "log.txt: khóa công khai của sổ",
))

#section-title[Cách kiểm tra]
#items((
  "Chương trình: lệnh suyton thuộc phần mềm Suy Tôn; đề nghị cơ quan ghi ở đầu văn bản này cung cấp bản cài đặt",
  "Khóa: lấy khóa công khai của sổ từ nơi tỉnh đã công bố, hoặc đề nghị cơ quan đó cung cấp bằng văn bản; "
    + "khóa trong log.txt chỉ dùng để đối chiếu",
  "Lệnh dưới đây không cần mạng và kiểm tra hai thư mục lines, files; văn bản này và các biên bản chỉ để đọc",
))
#centred(above: 12pt, text(size: table-size, "suyton verify case TÊN-TỆP.zip --log KHÓA"))

#pagebreak()
#centred(below: 12pt, strong("QUÁ TRÌNH XỬ LÝ HỒ SƠ"))

#listing(
  (
    (title: "Số trong sổ", width: 18, align: "right"),
    (title: "Thời điểm", width: 24),
    (title: "Người thực hiện hoặc kết quả bỏ phiếu", width: 36),
    (title: "Việc và lý do"),
  ),
  facts.lines.map(entry => (
    entry.place,
    entry.at,
    entry.who,
    entry.what + if entry.reason == "" { "." } else { ": " + entry.reason },
  )),
)

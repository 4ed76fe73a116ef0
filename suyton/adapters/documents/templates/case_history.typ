// The cover page of a case file, then what was done to the case, line by line (docs/case-file.md).
#import "decree30.typ": *
#show: paper

#letterhead(facts.letterhead)
#title-block("HỒ SƠ DÀNH CHO THANH TRA", facts.title)

#labelled(facts.summary)

#section-title[Nội dung của tệp ZIP]
#items((
  "history.pdf: văn bản này; quá trình xử lý bắt đầu từ trang sau",
  "files: các tệp được ghi trong sổ, kết quả kiểm phiếu và quy định đã áp dụng",
  "minutes: biên bản của khối và của Hội đồng, nếu có",
  "lines: từng dòng của sổ, kèm bằng chứng rằng dòng đó không bị sửa",
  "log.txt: khóa công khai của sổ",
))

#section-title[Cách kiểm tra]
#para(
  "Lấy khóa của sổ do tỉnh công bố, rồi chạy lệnh dưới đây. Lệnh không cần kết nối mạng. "
    + "Lệnh kiểm tra hai thư mục lines và files; văn bản này và các biên bản chỉ để đọc.",
)
#centred(text(size: table-size, "suyton verify case TÊN-TỆP.zip --log KHÓA"))

#pagebreak()
#centred(below: 12pt, strong("QUÁ TRÌNH XỬ LÝ HỒ SƠ"))

#listing(
  (
    (title: "Số trong sổ", width: 18, align: "right"),
    (title: "Thời điểm", width: 24),
    (title: "Người thực hiện hoặc kết quả bỏ phiếu", width: 36),
    (title: "Việc và lý do"),
  ),
  facts.lines.map(one => (
    one.place,
    one.at,
    one.who,
    one.what + if one.reason == "" { "." } else { ": " + one.reason },
  )),
)

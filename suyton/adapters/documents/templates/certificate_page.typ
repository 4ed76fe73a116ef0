// The sheet of a certificate: A4 lying crosswise, 297 x 210 mm (Decree 98/2023 Art. 104; that it
// holds for the provincial certificate too is not confirmed). One page for each recipient.
#import "award_words.typ": *

#let certificate-sheet(width: 297mm, height: 210mm, body) = {
  set document(title: facts.title)
  set page(width: width, height: height, margin: 0mm)
  set text(font: faces, size: 14pt, lang: "vi", region: "VN", fill: black)
  set par(leading: 0.6em, spacing: 0.6em, justify: false)
  body
}

#let details(recipient) = if recipient.below_name == "" { "" } else { raised(recipient.below_name) }

#let merit(recipient) = if recipient.merit != "" { recipient.merit } else {
  "Đã có thành tích xuất sắc trong phong trào thi đua"
}

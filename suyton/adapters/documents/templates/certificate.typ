// A certificate drawn whole: emblem, national name, who awards what to whom.
//
// Lines and colours by Decree 98/2023 Art. 104. Not confirmed for the provincial certificate: size,
// border (which must not resemble that of a state award) and the sizes of its letters.
#import "certificate_page.typ": *
#show: certificate-sheet

#let red = rgb("#c8102e")
#let gold = rgb("#b8892b")

#let frame = {
  place(top + left, dx: 8mm, dy: 8mm, rect(width: 281mm, height: 194mm, stroke: 2.2pt + gold))
  place(top + left, dx: 10mm, dy: 10mm, rect(width: 277mm, height: 190mm, stroke: 0.6pt + gold))
  for (at, turn) in ((top + left, 1), (top + right, -1), (bottom + left, 1), (bottom + right, -1)) {
    let down = if at.y == top { 1 } else { -1 }
    place(at, dx: turn * 13mm, dy: down * 13mm, square(size: 6mm, stroke: 1pt + gold))
  }
}

// One line of text, set smaller where it would not fit the sheet.
#let line-of(words, above: 8pt, size: 14pt, fill: black, weight: "bold", width: 240mm) = context {
  let set-in(size) = text(size: size, fill: fill, weight: weight, words)
  let needed = measure(set-in(size)).width
  centred(above: above, set-in(if needed > width { size * (width / needed) } else { size }))
}

#for (nth, one) in facts.recipients.enumerate() {
  if nth > 0 { pagebreak() }
  frame
  block(width: 100%, inset: (x: 26mm, top: 15mm), {
    centred(above: 0pt, image("emblem.svg", width: 22mm, alt: "Quốc huy"))
    line-of(above: 9pt, "CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM")
    line-of("Độc lập - Tự do - Hạnh phúc")
    rule(50mm)
    line-of(above: 26pt, size: 18pt, fill: red, facts.authority)
    line-of(above: 17pt, size: 16pt, upper(one.granting) + if facts.award.is_title { " DANH HIỆU" })
    line-of(above: 20pt, size: 40pt, fill: red, upper(one.award.split(" của Chủ tịch").first()))
    line-of(above: 26pt, size: 24pt, one.name)
    line-of(above: 14pt, size: 15pt, weight: "regular", details(one))
    centred(above: 14pt, text(size: 15pt, merit(one)))
  })
  place(bottom + left, dx: 22mm, dy: -20mm, block(width: 105mm, {
    set text(size: 12pt, weight: "bold", style: "italic")
    let found = facts.at("verification", default: none)
    if found != none {
      image(bytes(found.picture), format: "svg", width: 18mm, alt: found.address)
    }
    par("Quyết định số: " + facts.decision.number)
    par(upper(facts.decision.dated.first()) + facts.decision.dated.clusters().slice(1).join(""))
    par("Số sổ vàng: " + one.golden_number)
  }))
  place(bottom + right, dx: -22mm, dy: -20mm, block(width: 110mm, {
    line-of(weight: "regular", width: 110mm, emph(facts.dated))
    for post in facts.posts { line-of(width: 110mm, post) }
    v(26mm)
    line-of(size: 15pt, width: 110mm, facts.signer)
  }))
}

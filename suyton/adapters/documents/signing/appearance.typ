// What is drawn into a field of a paper: a line of text, or the picture of a signature or a seal.
// Sizes and faces by Decree 30/2020/NĐ-CP, Annex I.
#let drawn = json(bytes(sys.inputs.drawn))
#set page(width: drawn.width * 1mm, height: drawn.height * 1mm, margin: 0mm, fill: none)
#set text(font: ("Times New Roman", "Liberation Serif"), size: drawn.size * 1pt, lang: "vi")
#set par(leading: 0.4em, spacing: 0.4em)
#if "picture" in drawn {
  place(center + horizon, image(drawn.picture, width: 100%, height: 100%, fit: "contain"))
}
#if "words" in drawn {
  let side = (left: left, center: center).at(drawn.side) + (horizon: horizon, bottom: bottom).at(drawn.height_side)
  set text(style: if drawn.italic { "italic" } else { "normal" })
  let line-of(words) = if not drawn.whole { words } else {
    context {
      let needed = measure(box(words)).width / (drawn.width * 1mm)
      text(size: drawn.size * 1pt / calc.max(1, needed), box(words))
    }
  }
  let within = block(width: drawn.share * 100%, height: 100%, align(side, drawn.words.map(line-of).join(linebreak())))
  place(top + left, within)
}

// `#show: fit-letter`, after `#show: paper`, sets a letter so that it fits on one page, or else so
// that its last page has some lines of text before the closing sentence and the signature.
#import "decree30.typ": *

#let least-carried = 18mm

#let fit-letter(body) = context {
  let set-as(setting, body) = {
    let apart = leading + setting.wider * 0.07em
    let spacing = apart + paragraph-gap + setting.wider * 2pt
    set text(size: setting.size)
    set par(leading: apart, spacing: spacing)
    set block(spacing: spacing)
    body
  }
  let height(body) = measure(block(width: 210mm - margins.left - margins.right, body)).height
  let page-height = 297mm - margins.top - margins.bottom
  let fits(setting) = {
    let text-height = height(set-as(setting, { show <closing>: none; body }))
    let full-pages = page-height * calc.floor(text-height / page-height)
    let is-enough = full-pages == 0mm or text-height - full-pages >= least-carried
    is-enough and height(set-as(setting, body)) - full-pages < page-height - 2mm
  }
  let fit = settings.find(fits)
  if fit == none { fill-pages(body) } else { set-as(fit, body) }
}

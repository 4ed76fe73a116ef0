// What somebody typed, drawn alone to see whether the faces at hand have all of its signs.
#import "decree30.typ": faces, facts
#set document(title: facts.title)
#set text(font: faces, lang: "vi", region: "VN")
#facts.text

// What a unit is told of an award: the decision, the artefact and the money.
#import "award_words.typ": *
#show: paper

#let whom = facts.recipient
#letterhead(facts.letterhead)
#addressees((facts.to,))

#para("Tại " + decision-words() + ", " + in-sentence(recipient-name(whom)) + if whom.unit != "" { "," } + " được " + facts.granting + " " + award-words(facts.award) + ".")
#if whom.merit != "" { para("Thành tích: " + stopped(whom.merit)) }
#if whom.prize != "" {
  para("Tiền thưởng kèm theo là " + whom.prize + " đồng, chi từ " + facts.fund + ".")
}
#keep-with-next(para(facts.standing.name + " thông báo để đơn vị biết, thông tin tới cá nhân, tập thể được khen thưởng và tổ chức trao tặng theo quy định./."))
#sign-off(
  facts.recipients,
  ((post: (upper(facts.signer.post),), name: facts.signer.name),),
)

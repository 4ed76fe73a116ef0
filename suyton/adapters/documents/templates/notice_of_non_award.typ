// What a unit is told where no award came of its nomination: why, and how many voted for it. Votes are
// secret, so never who did.
#import "award_words.typ": *
#show: paper

#letterhead(facts.letterhead)
#addressees((facts.to,))

#para(facts.standing.name + " thông báo kết quả xét đề nghị " + facts.granting + " " + award-words(facts.award) + " " + facts.occasion + " cho " + in-sentence(facts.nominee) + " như sau:")
#para("Kết quả: " + stopped(facts.outcome))
#if facts.reason != "" { para("Lý do: " + stopped(facts.reason)) }
// The reason of a lost vote usually has these figures already.
#if facts.vote != none and not facts.reason.contains(facts.vote.yes + "/" + facts.vote.of) {
  para("Số phiếu đồng ý: " + facts.vote.yes + "/" + facts.vote.of + " (" + facts.vote.share + "%); số phiếu cần đạt: " + facts.vote.needed + ".")
}
#para("Đơn vị có quyền đề nghị giải thích hoặc khiếu nại theo quy định của pháp luật về thi đua, khen thưởng và về khiếu nại. Nơi tiếp nhận: " + facts.standing.address + ".")
#keep-with-next(para(facts.standing.name + " thông báo để đơn vị biết./."))
#sign-off(
  facts.recipients,
  ((post: (upper(facts.signer.post),), name: facts.signer.name),),
)

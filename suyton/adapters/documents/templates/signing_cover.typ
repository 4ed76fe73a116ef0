// The cover of a draft that is signed by hand. It is no part of the decision.
#import "decree30.typ": *
#show: paper

#title-block("PHIẾU LƯU Ý TRƯỚC KHI KÝ", facts.title)
#addressees((facts.signer,))
#para("Phiếu này chỉ dùng nội bộ và không thuộc văn bản trình ký. Hãy tách phiếu ra trước khi quét hoặc gửi văn bản. Thông tin tính đến " + facts.printed + ".")
#if facts.warnings.len() > 0 {
  section-title("Các điểm cần lưu ý")
  items(facts.warnings)
}
#if facts.remarks.len() > 0 {
  section-title("Ý kiến của nơi soát xét")
  items(facts.remarks)
}

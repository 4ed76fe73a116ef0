// A page of no value, on which somebody tries whether their signature is accepted.
#import "decree30.typ": *
#show: paper

#title-block("TRANG THỬ KÝ SỐ", "Không phải văn bản, không có giá trị")
#para("Trang này chỉ để thử chữ ký số của: " + facts.name + ".")
#v(15mm)
#align(center, open-signature)

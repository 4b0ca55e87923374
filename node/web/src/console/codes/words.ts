// The words of promo codes and access codes.

import { t } from "../text/language";

export const words = {
  promoCode: t("Promo code", "할인 코드"),
  discount: t("Discount", "할인"),
  discountKind: t("Kind of discount", "할인 방식"),
  percentOff: t("Percent off", "할인율(%)"),
  amountOff: (currency: string): string => t(`Amount off the order (${currency})`, `주문당 할인 금액(${currency})`),
  percent: t("A percentage", "정률"),
  amount: t("An amount", "정액"),
  ordersMax: t("Most orders (optional)", "최대 주문 수(선택)"),
  waivesFee: t("No booking fee", "예매 수수료 면제"),
  noDiscount: t("Enter a discount above zero.", "0보다 큰 할인을 입력하세요."),
  accessCode: t("Access code", "인증 코드"),
  ticketsMax: t("Most tickets (optional)", "최대 매수(선택)"),
};

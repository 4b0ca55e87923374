// The words of promo codes and access codes.

import type { Campaign } from "../../../api/earlybird/v1/coupons_pb.js";
import { count, money } from "../text/format";
import { t } from "../text/language";
import { words as shared } from "../text/words";

/** Empty for a campaign that only waives the booking fee. */
export function nameDiscount({ discount, currencyCode }: Campaign): string {
  if (!discount.case) return "";
  const size = discount.case === "amountMinor" ? money(discount.value, currencyCode) : `${discount.value / 100}%`;
  return t(`${size} off`, `${size} 할인`);
}

export const words = {
  ...shared,
  discountKind: t("Kind of discount", "할인 방식"),
  percentOff: t("Percent off", "할인율(%)"),
  amountOff: (currency: string): string => t(`Amount off the order (${currency})`, `주문당 할인 금액(${currency})`),
  percent: t("A percentage", "정률"),
  amount: t("An amount", "정액"),
  ordersMax: t("Most orders (optional)", "최대 주문 수(선택)"),
  noDiscount: t("Enter a discount above zero.", "0보다 큰 할인을 입력하세요."),
  accessCode: t("Access code", "인증 코드"),
  codeTaken: t(
    "This code is in use, perhaps by a deleted show. Choose another code.",
    "이미 사용 중인 코드입니다(삭제된 작품 포함). 다른 코드를 입력하세요.",
  ),
  ticketsMax: t("Most tickets (optional)", "최대 매수(선택)"),

  codes: t("Codes", "코드"),
  addAccess: t("Add an access code", "인증 코드 추가"),
  addCode: t("Add code", "코드 추가"),
  added: t("The code is added.", "코드를 추가했습니다."),
  opens: t("What it opens", "이용 대상"),
  newPresale: t("A new presale", "새 선예매"),
  presaleOpens: t("Presale opens", "선예매 오픈"),
  presaleHint: t("Empty for at once. It ends when the sale opens.", "비우면 즉시 오픈하며, 티켓 오픈 때 끝납니다."),
  saleOpens: t("Sale opens", "티켓 오픈"),
  saleHint: t("Empty keeps the present opening.", "비우면 현재 오픈 시각이 유지됩니다."),
  saleIsOpen: t(
    "The sale would be open before the presale. Enter a later opening; until then, only this code can buy.",
    "선예매보다 티켓 오픈이 빠릅니다. 더 늦은 오픈 시각을 입력하세요. 그때까지는 이 코드로만 예매할 수 있습니다.",
  ),
  allShows: t("For all shows", "모든 작품에 적용"),
  someDates: (some: number, all: number): string =>
    t(`For ${some} of ${all} dates`, `${all}개 회차 중 ${some}개에 적용`),
  orders: (orders: number, max: number): string =>
    t(`Orders: ${count(orders)} of ${count(max)}`, `주문 ${count(orders)}/${count(max)}건`),
  entered: (buyers: bigint): string => t(`Buyers who entered it: ${count(buyers)}`, `입력한 구매자 ${count(buyers)}명`),
  use: (buyers: number): string => t(`Buyers: ${count(buyers)}`, `구매자 ${count(buyers)}명`),
  tickets: (tickets: number, max: number): string =>
    t(`Tickets: ${count(tickets)} of ${count(max)}`, `티켓 ${count(tickets)}/${count(max)}매`),
  moreCodes: t("A large set of access codes is shown only in part.", "인증 코드가 많아 일부만 표시됩니다."),
  end: t("End", "종료"),
  endNow: t("End the code", "코드 종료"),
  ended: t("Ended", "종료됨"),
  askEnd: (code: string): string =>
    t(
      `End ${code}? Buyers who have already entered it keep their discount.`,
      `${code} 코드를 종료하시겠습니까? 이미 입력한 구매자의 할인은 유지됩니다.`,
    ),
  endsEverywhere: t("It also ends for other shows.", "다른 작품에서도 종료됩니다."),
  revoke: t("Revoke", "해지"),
  revokeNow: t("Revoke the code", "코드 해지"),
  revoked: t("Revoked", "해지됨"),
  askRevoke: (code: string): string =>
    t(
      `Revoke ${code} for good? Tickets that were bought with it stay valid.`,
      `${code} 코드를 영구 해지하시겠습니까? 이미 구매한 티켓은 유효합니다.`,
    ),
};

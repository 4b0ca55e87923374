// The words of the first page.

import { PaymentDifference_Kind as Kind } from "../../../api/earlybird/v1/payments_pb.js";
import { count } from "../text/format";
import { t } from "../text/language";
import { words as shared } from "../text/words";

export const todayWords = {
  ...shared,
  firstSteps: t("First steps", "시작하기"),
  profile: t("Fill in your profile", "판매자 정보 입력"),
  profileHint: t(
    "Your name and logo appear in the shop, in mail and on tickets.",
    "이름과 로고가 예매 사이트, 메일, 티켓에 표시됩니다.",
  ),
  hall: t("Add a hall", "공연장 추가"),
  hallHint: t("Describe its blocks, or upload a seating plan.", "구역을 입력하거나 좌석 배치도를 올리세요."),
  show: t("Create a show", "작품 만들기"),
  showHint: t("Give it dates and prices.", "회차와 가격을 정하세요."),

  datesToday: t("On stage", "공연"),
  noDatesToday: t("No date takes place today.", "오늘은 공연이 없습니다."),
  nextDates: t("Next dates", "다음 회차"),
  sold: (seats: number | bigint): string => t(`${count(seats)} sold`, `${count(seats)}석 판매`),
  left: (seats: number): string => t(`${count(seats)} available`, `잔여 ${count(seats)}석`),
  opens: (time: string): string => t(`On sale from ${time}`, `${time} 판매 시작`),
  takings: t("Takings", "매출"),
  nothingSold: t("Nothing has been sold today.", "오늘 판매 내역이 없습니다."),
  nothingAtCounter: t("The box office has sold nothing today.", "오늘 매표소 판매 내역이 없습니다."),

  attention: t("Needs attention", "처리할 일"),
  noTasks: t("Nothing needs attention.", "처리할 일이 없습니다."),
  andMore: (tasks: number): string =>
    t(`Show ${count(tasks)} more of this kind`, `같은 종류 ${count(tasks)}건 더 보기`),
  order: (reference: string, task: string): string => t(`Order ${reference}: ${task}`, `주문 ${reference}: ${task}`),
  handBackCash: (sum: string): string => t(`hand back ${sum} in cash`, `현금 ${sum} 지급`),
  handBackCard: (sum: string): string => t(`refund ${sum} on the card terminal`, `카드 단말기에서 ${sum} 취소`),
  askForAccount: t("ask the buyer for a bank account", "구매자에게 환불 계좌 확인"),
  providerWaits: (orders: number): string =>
    t(
      `Orders that wait for the payment provider: ${count(orders)}`,
      `결제 대행사의 처리를 기다리는 주문 ${count(orders)}건`,
    ),
  providerWaitsHint: t(
    "The server keeps asking. If this lasts, check your account with the provider.",
    "서버가 계속 확인합니다. 오래 지속되면 결제 대행사 계정을 확인하세요.",
  ),
  providerRefuses: t(
    "Online payments fail because of your account or keys",
    "가맹점 계정 또는 키 문제로 온라인 결제 실패",
  ),
  providerRefusesHint: t(
    "Another card will not help. Tell the person who runs the server.",
    "다른 카드로도 결제되지 않습니다. 서버 운영자에게 알리세요.",
  ),
  mailFailed: (address: string): string =>
    t(`Mail did not reach ${address || "a customer"}`, `${address || "고객"} 메일 발송 실패`),
  invitationFailed: t("An invitation did not reach a member of staff", "직원 초대 메일 발송 실패"),
  olderMailFailed: t("Older mail has failed too", "그 이전에도 발송하지 못한 메일이 있습니다"),
  resend: t("Resend all failed mail", "실패한 메일 모두 다시 보내기"),
  askResend: t(
    "Each message goes to the present address. A wrong address fails again, so correct those first.",
    "각 메일을 현재 주소로 보냅니다. 잘못된 주소는 다시 실패하므로 먼저 정정하세요.",
  ),
  resent: (messages: bigint): string =>
    t(`Messages queued again: ${count(messages)}.`, `메일 ${count(messages)}건을 다시 발송 대기열에 넣었습니다.`),
  mailWaits: t("Mail is waiting for the mail server", "메일 서버 문제로 발송 대기 중"),
  mailWaitsHint: (answer: string): string =>
    t(
      `It is sent when the server accepts it. Last answer: ${answer}`,
      `서버가 받는 대로 발송됩니다. 마지막 응답: ${answer}`,
    ),
  draft: (title: string): string => t(`Not published: ${title}`, `공개 전: ${title}`),
  draftDates: (dates: number): string =>
    t(dates === 1 ? "1 date is a draft" : `${count(dates)} dates are drafts`, `초안 ${count(dates)}회차`),
  jobFailed: t("Not finished:", "완료되지 않음:"),
  erasures: (buyers: number): string =>
    t(`Customers who ask for their data to be erased: ${count(buyers)}`, `개인정보 삭제 요청 ${count(buyers)}건`),

  amounts: (ours: string, theirs: string): string =>
    t(`${ours} here, ${theirs} at the provider`, `내부 기록 ${ours}, 결제 대행사 ${theirs}`),
  payment: (key: string): string => t(`The provider's reference: ${key}`, `결제 대행사 거래 번호: ${key}`),
  closeDifference: t("Mark as settled", "처리 완료로 표시"),
  closeReason: t("What was done about it", "처리 내용"),
  closeHint: t(
    "This moves no money. The entry returns if the amounts change.",
    "돈은 이동하지 않습니다. 금액이 바뀌면 다시 표시됩니다.",
  ),
  declineHint: t(
    "This may decline the order. First refund at the provider whatever it has charged.",
    "주문이 거절 처리될 수 있습니다. 결제된 금액이 있으면 먼저 결제 대행사에서 환불하세요.",
  ),
  otherDifference: t("A payment differs from the provider's records", "결제 대행사 내역과 다른 결제"),
  differences: {
    [Kind.CAPTURED_WITHOUT_ORDER]: t("The provider has a payment without an order", "주문이 없는 결제"),
    [Kind.ORDER_WITHOUT_CAPTURE]: t(
      "An order is paid here, but not at the provider",
      "결제 대행사에 결제 내역이 없는 주문",
    ),
    [Kind.AMOUNT]: t("The provider has charged another amount", "주문과 결제 금액이 다름"),
    [Kind.REFUND_UNKNOWN_TO_US]: t(
      "The provider has refunded more than is booked here",
      "결제 대행사의 환불액이 기록보다 많음",
    ),
    [Kind.REFUND_UNKNOWN_TO_PROVIDER]: t(
      "The provider has refunded less than is booked here",
      "결제 대행사의 환불액이 기록보다 적음",
    ),
    [Kind.CAPTURED_OTHERWISE]: t("A declined order was charged", "거절된 주문이 결제됨"),
    [Kind.REFUND_REFUSED]: t("The provider refuses a refund", "결제 대행사가 환불을 거절함"),
    [Kind.NOT_COMPARED]: t("A payment could not be checked with the provider", "결제 대행사에서 확인하지 못한 결제"),
    [Kind.BANK_REFUND_FAILED]: t("A refund did not reach the customer's bank", "환불금이 고객 계좌에 입금되지 않음"),
    [Kind.DISPUTED]: t("A customer disputes a payment", "고객이 결제에 이의를 제기함"),
    [Kind.REFUND_AWAITS_FUNDS]: t(
      "A refund waits until your balance at the provider covers it",
      "결제 대행사 잔액 부족으로 환불 대기 중",
    ),
  } as Partial<Record<Kind, string>>,
};

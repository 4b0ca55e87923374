// The words of orders, their refunds and their mail.

import { t } from "../text/language";
import { words as shared } from "../text/words";

export const words = {
  ...shared,
  order: (reference: string): string => t(`Order ${reference}`, `주문 ${reference}`),
  search: t("Name, phone, e-mail or reference", "이름, 전화번호, 이메일, 예매번호"),
  allChannels: t("All channels", "전체 경로"),
  noOrders: t("No orders yet.", "주문 내역이 없습니다."),
  noMatches: t("No matching orders.", "일치하는 주문이 없습니다."),
  older: t("Show older orders", "이전 주문 더 보기"),
  seats: (count: number): string => t(count === 1 ? "1 seat" : `${count} seats`, `${count}석`),
  ordered: (time: string): string => t(`Ordered ${time}`, `${time} 주문`),
  customer: t("All orders of this customer", "이 고객의 모든 주문"),
  erased: t("The customer's data was erased.", "개인정보가 삭제된 고객입니다."),
  history: t("Order history", "주문 이력"),

  discounted: (sum: string): string => t(`${sum} off`, `${sum} 할인`),
  withFee: (sum: string): string => t(`with ${sum} booking fee`, `예매 수수료 ${sum} 포함`),
  refunded: t("Refunded", "환불 완료"),
  feeKept: t("Refund fee kept", "환불 수수료"),
  owed: t("Still to be paid back", "미지급 환불금"),
  transferred: t("Transferred", "선물 완료"),
  listed: t("Listed for resale", "재판매 등록"),
  resold: t("Resold", "재판매 완료"),
  depositDue: (time: string): string => t(`The bank transfer is due by ${time}.`, `입금 기한은 ${time}입니다.`),

  refundOrder: t("Refund order", "주문 환불"),
  refundSeats: (count: number): string =>
    count === 1 ? t("Refund seat", "좌석 환불") : t(`Refund ${count} seats`, `${count}석 환불`),
  refundLessFee: t("Refund less the fee", "수수료 차감 후 환불"),
  refund: (sum: string): string => t(`Refund ${sum}`, `${sum} 환불`),
  askRefund: (sum: string, seats: string): string =>
    t(`Refund ${sum} for ${seats}? The tickets become void.`, `${seats}: ${sum}을 환불할까요? 티켓은 무효가 됩니다.`),
  seatsChanged: t(
    "Your refund was not made: one of its seats was refunded or exchanged in the meantime. Check the order, and try again.",
    "환불하지 못했습니다. 그사이 일부 좌석이 환불되거나 변경되었습니다. 주문을 확인한 뒤 다시 시도하세요.",
  ),
  sumChanged: t(
    "Your refund was not made, because its amount has changed. Check the new amount, and try again.",
    "환불 금액이 변경되어 환불하지 않았습니다. 새 금액을 확인한 뒤 다시 시도하세요.",
  ),
  entered: t("Checked in", "입장 완료"),
  hasEntered: (seats: string): string => t(`Already checked in: ${seats}.`, `이미 입장한 티켓입니다: ${seats}.`),
  paidByCard: t("Paid by card instead", "카드 결제로 정정"),
  paidInCash: t("Paid in cash instead", "현금 결제로 정정"),
  askPaidByCard: (sum: string): string =>
    t(
      `Record ${sum} as paid by card, and not in cash? The order's history names you.`,
      `${sum}을 현금이 아닌 카드 결제로 정정할까요? 주문 이력에 담당자가 기록됩니다.`,
    ),
  askPaidInCash: (sum: string): string =>
    t(
      `Record ${sum} as paid in cash, and not by card? The order's history names you.`,
      `${sum}을 카드가 아닌 현금 결제로 정정할까요? 주문 이력에 담당자가 기록됩니다.`,
    ),
  correctChannel: t("Correct the payment", "결제 수단 정정"),
  keepsFee: (sum: string): string => t(`You keep a fee of ${sum}.`, `수수료 ${sum}은 차감됩니다.`),
  tickSeats: t("Tick seats to refund only those.", "일부만 환불하려면 좌석을 선택하세요."),
  mayRefund: t("The terms allow the customer a refund.", "규정상 고객이 환불할 수 있습니다."),
  mayRefundUntil: (time: string): string =>
    t(`The terms allow the customer a refund until ${time}.`, `규정상 고객은 ${time}까지 환불할 수 있습니다.`),
  mayNotRefund: (cause: string): string =>
    t(`The customer cannot ask for a refund: ${cause}.`, `고객은 환불을 신청할 수 없습니다: ${cause}`),
  refundFailed: (sum: string, cause: string): string =>
    t(`A refund of ${sum} has failed: ${cause}`, `${sum} 환불 실패: ${cause}`),
  refundEnded: (sum: string): string =>
    t(`Staff stopped waiting for a refund of ${sum}.`, `직원이 ${sum} 환불 대기를 종료했습니다.`),
  needsAccount: t("Refund account required", "환불 계좌 입력 필요"),
  nameAccount: t("Enter refund account", "환불 계좌 입력"),
  sendThere: t("Refund to this account", "이 계좌로 환불"),
  bankCode: t("Bank", "은행"),
  chooseBank: t("Choose a bank", "은행 선택"),
  accountNumber: t("Account number", "계좌번호"),
  accountHolder: t("Account holder", "예금주"),
  handBackCash: (sum: string): string => t(`Hand back ${sum} in cash.`, `현금 ${sum}을 돌려주세요.`),
  handBackCard: (sum: string): string =>
    t(`Refund ${sum} on the card terminal.`, `카드 단말기에서 ${sum}을 취소하세요.`),
  seatsStaySold: t("The seats stay sold until you confirm.", "확인할 때까지 좌석은 판매 완료 상태로 유지됩니다."),
  handedBack: t("Money handed back", "환불금 지급 완료"),
  handedBackBefore: (sum: string): string =>
    t(
      `${sum} had already been handed back. Do not pay it out again.`,
      `${sum}은 이미 지급되었습니다. 다시 지급하지 마세요.`,
    ),
  cancelRefund: t("Cancel refund", "환불 철회"),
  endRefund: t("Stop waiting for the refund", "환불 대기 종료"),
  askEndRefund: t(
    "If the payment provider has not paid the money back, the refund counts as failed, and the seats stay sold.",
    "결제 대행사가 환불하지 않았다면 환불 실패로 처리되고, 좌석은 판매 완료 상태로 유지됩니다.",
  ),
  cancelDeposit: t("Cancel order", "주문 취소"),
  askCancelDeposit: t("The customer can then no longer pay this order.", "취소하면 이 주문에 입금할 수 없습니다."),
  cancelDepositNow: t("Cancel order and release seats", "주문 취소 및 좌석 해제"),
  withdraw: t("Withdraw from resale", "재판매 취소"),
  askWithdraw: t("The seller gets new tickets for the listed seats.", "판매자에게 새 티켓이 발급됩니다."),
  withdrawNow: t("Return the seats to the seller", "판매자에게 좌석 반환"),

  phone: t("Phone", "전화번호"),
  noAddress: t("No e-mail address", "이메일 주소 없음"),
  giftFrom: (payer: string): string => t(`A gift from ${payer}`, `선물한 사람: ${payer}`),
  undeliverable: t("Mail does not arrive", "메일 수신 불가"),
  mailOff: t("Mail is not set up.", "메일이 설정되지 않았습니다."),
  correct: t("Correct the address", "주소 정정"),
  correctionNote: t(
    "The earlier links to this order stop working. A replaced address is told, and a removed one gets no more mail.",
    "이 주문의 기존 링크는 만료됩니다. 주소를 바꾸면 이전 주소로 알리고, 삭제한 주소로는 메일을 보내지 않습니다.",
  ),
  reissue: t("Void the old tickets, as a stranger may have them", "다른 사람이 받았을 수 있는 기존 티켓 무효화"),
  saveAndResend: t("Save and resend", "저장 후 재발송"),
  resent: t("Saved. The mail is on its way.", "저장했습니다. 메일을 다시 발송합니다."),
  mail: t("Mail", "메일"),
  mailTo: (address: string): string => t(`To ${address}`, `받는 사람: ${address}`),
  copyTo: (address: string): string => t(`Copy to the payer, ${address}`, `결제자에게 보내는 사본: ${address}`),
  mailWaits: t(
    "The mail server has not taken it yet. It is tried again automatically.",
    "메일 서버가 아직 받지 않았습니다. 자동으로 다시 시도합니다.",
  ),
  resend: t("Resend", "재발송"),
  otherMail: t("Notice", "안내"),
};

/** By `Order.State`. */
export const ORDER_STATES: Record<string, string | undefined> = {
  PAYING: t("Payment pending", "결제 중"),
  PAID: t("Paid", "결제 완료"),
  DECLINED: t("Declined", "결제 실패"),
  REFUNDING: t("Refund pending", "환불 처리 중"),
  PARTIALLY_REFUNDED: t("Partially refunded", "부분 환불"),
  REFUNDED: t("Refunded", "환불 완료"),
  AWAITING_DEPOSIT: t("Awaiting bank transfer", "입금 대기"),
};

/** By `MailMessage.State`. */
export const MAIL_STATES: Record<string, string | undefined> = {
  WAITING: t("Waiting", "발송 대기"),
  SENT: t("Sent", "발송 완료"),
  FAILED: t("Failed", "발송 실패"),
  DROPPED: t("Not sent", "발송 안 함"),
};

/** By `MailMessage.Kind`. */
export const MAIL_KINDS: Record<string, string | undefined> = {
  CONFIRMATION: t("Confirmation", "예매 확인"),
  TICKETS: t("Tickets", "티켓"),
  DEPOSIT: t("Bank transfer details", "입금 안내"),
  DEPOSIT_EXPIRED: t("Unpaid order cancelled", "미입금 취소"),
  OFFER: t("Waitlist offer", "대기 좌석 배정"),
  EXCHANGE: t("Exchanged tickets", "좌석 변경"),
  REISSUE: t("New tickets", "티켓 재발급"),
  REFUND: t("Refund", "환불"),
  REFUND_OWED: t("Refund to come", "환불 예정"),
  REFUND_FAILED: t("Failed refund", "환불 실패"),
  POSTPONED: t("New date", "일정 변경"),
  CANCELLED: t("Cancellation", "공연 취소"),
  ANNOUNCEMENT: t("Announcement", "공지"),
  TRANSFER_OFFERED: t("Transfer link", "선물 링크"),
  TRANSFER_ACCEPTED: t("Transfer accepted", "선물 수락"),
  TRANSFER_RETURNED: t("Transfer returned", "선물 반환"),
  LISTED: t("Listed for resale", "재판매 등록"),
  LISTING_ENDED: t("Resale ended", "재판매 종료"),
  ADDRESS_CHANGED: t("Notice to the former address", "이전 주소로 변경 안내"),
  ORDER_LINK: t("Link to the order", "주문 링크"),
  RESERVATION: t("Reservation", "예약"),
};

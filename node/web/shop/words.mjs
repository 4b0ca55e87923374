// What the shop says, in English and Korean.

const en = {
  language: "en", other: "ko", otherName: "한국어",
  shows: "Events", none: "No events are on sale at the moment.", mine: "My tickets", noOrders: "You have no tickets yet.",
  search: "Search", searchBy: "Event, artist or venue", noMatch: "No events match your search.",
  from: price => `from ${price}`, left: (free, all) => `${free} of ${all} seats left`, soldOut: "Sold out", opens: time => `On sale from ${time}`,
  paused: "Sales paused", presale: "Members-only presale",
  lasts: minutes => `${minutes} minutes`, fromAge: years => `Ages ${years}+`,
  seats: count => (count === 1 ? "1 seat" : `${count} seats`),
  held: time => `Reserved for you. Pay by ${time}.`, offered: time => `Waitlist offer. Buy by ${time}.`,
  ticket: "Ticket type", types: { "": "Standard", child: "Child", disabled: "Disability concession", veteran: "Veteran", group: "Group" },
  bookingFee: fees => `Prices include ${fees} in booking fees.`,
  block: "Block", row: "Row", seat: "Seat", total: "Total", discount: "Coupon discount",
  pay: "Checkout", toPay: "left to pay", payNow: sum => `Pay ${sum}`, free: "Confirm free booking", back: "Back to the seat map",
  coupon: "Coupon", noCoupon: "No coupon", apply: "Apply", applyFirst: "Select “Apply” to update the total.", order: number => `Order number ${number}`,
  bank: "Test payment", bankNote: "Payments in this shop are simulated. You will not be charged.",
  banks: { yes: "Card is approved", no: "Card is declined", late: "Card is approved, but the response is lost", transfer: "Pay later by bank transfer" },
  states: { PAYING: "Processing your payment", PAID: "Booking confirmed", DECLINED: "Payment declined",
    REFUNDING: "Refund in progress", PARTIALLY_REFUNDED: "Partially refunded", REFUNDED: "Order refunded", AWAITING_DEPOSIT: "Awaiting your bank transfer",
    CANCELLED: "Order cancelled" },
  cancel: "Cancel order", askCancel: "Cancel this order?", keepOrder: "Keep order",
  cancelNote: "Your seats will be released and the account for your transfer will be closed. Do not transfer any money after cancelling.",
  reserve: sum => `Reserve for ${sum}`, paidLater: currency => `Online payment is not available in ${currency}. Reserve the seats, then pay the organiser.`,
  payBy: time => `Pay the organiser by ${time}.`,
  account: "Transfer to", receipt: "Receipt", returned: "Refunded", giveBack: "Refund this ticket", next: "Request a refund", tickFirst: "Select the tickets to refund.",
  refunds: "Cancellation fees", noRefunds: "These tickets are non-refundable.", closes: time => `No refunds from ${time}.`,
  days: (afterPayment, beforeStart) => {
    const count = days => (days === 1 ? "1 day" : `${days} days`);
    const limits = [afterPayment !== undefined && (afterPayment ? `within ${count(afterPayment)} of payment` : "on the day of payment"), beforeStart > 0 && `until ${count(beforeStart)} before the event`];
    const text = limits.filter(Boolean).join(", ") || en.otherDays;
    return text[0].toUpperCase() + text.slice(1);
  },
  allDays: "At any time", otherDays: "At any other time",
  nothing: "No fee", kept: (sum, share) => (sum && share ? `${sum} per ticket, up to ${share}` : sum ? `${sum} per ticket` : share || en.nothing),
  keptWithFee: kept => (kept === en.nothing ? "Booking fee only" : `${kept}, plus the booking fee`),
  getBack: sum => `Your refund: ${sum}`, fee: fee => `Fees of ${fee} have been deducted.`, confirm: () => "Confirm refund", keep: count => (count === 1 ? "Keep my ticket" : "Keep my tickets"),
  accountBank: "Bank code", accountNumber: "Account number", accountHolder: "Account holder",
  failed: "Something went wrong. Please try again in a moment.", notFound: "Page not found",
  foreign: "This request was blocked because it did not come from this shop.",
  failures: {
    PAY_PROCESS_CANCELED: "The payment was cancelled. Your seats are still reserved.",
    PAYMENT_DECLINED: "Your payment was declined. Your seats are still reserved. Try again or use another payment method.",
    HOLD_EXPIRED: "Your reservation has expired and the seats were released.", HOLD_NOT_FOUND: "Your reservation has expired and the seats were released.",
    PAYMENT_IN_PROGRESS: "A payment for these seats is already being processed.", AMOUNT_MISMATCH: "The price has changed. Please check the new total.",
    TICKET_TYPE_UNKNOWN: "This ticket type is not available for these seats. Please select another.",
    COUPON_RESERVED: "This coupon is in use for another payment.", COUPON_NOT_APPLICABLE: "This coupon is not valid for these tickets.", CAMPAIGN_OUT_OF_STOCK: "This coupon is no longer available.",
    REFUND_DEADLINE_PASSED: "The refund deadline has passed.", REFUND_NOT_ALLOWED: "These tickets are non-refundable.", LIMIT_REACHED: "You have reached the limit per customer.",
  },
};

const ko = {
  language: "ko", other: "en", otherName: "English",
  shows: "공연 목록", none: "현재 예매 가능한 공연이 없습니다.", mine: "예매 내역", noOrders: "예매 내역이 없습니다.",
  search: "검색", searchBy: "공연명, 아티스트, 공연장", noMatch: "검색 결과가 없습니다.",
  from: price => `${price}부터`, left: (free, all) => `잔여 ${free}석 / 전체 ${all}석`, soldOut: "매진", opens: time => `${time} 티켓 오픈`,
  paused: "예매 일시 중지", presale: "회원 선예매",
  lasts: minutes => `${minutes}분`, fromAge: years => `${years}세 이상 관람가`,
  seats: count => `${count}석`,
  held: time => `좌석 선점 중입니다. ${time}까지 결제해 주세요.`, offered: time => `예매 대기 좌석이 배정되었습니다. ${time}까지 결제해 주세요.`,
  ticket: "권종", types: { "": "일반", child: "어린이", disabled: "장애인", veteran: "국가유공자", group: "단체" },
  bookingFee: fees => `예매 수수료 총 ${fees} 포함`,
  block: "구역", row: "열", seat: "번호", total: "총 결제 금액", discount: "쿠폰 할인",
  pay: "결제하기", toPay: "이내 결제", payNow: sum => `${sum} 결제하기`, free: "무료 예매하기", back: "좌석 선택으로 돌아가기",
  coupon: "쿠폰", noCoupon: "사용 안 함", apply: "적용", applyFirst: "‘적용’을 누르면 결제 금액에 반영됩니다.", order: number => `예매 번호 ${number}`,
  bank: "테스트 결제", bankNote: "테스트 결제이므로 실제로 청구되지 않습니다.",
  banks: { yes: "카드 승인", no: "카드 승인 거절", late: "카드 승인 후 응답 유실", transfer: "무통장 입금(가상계좌)" },
  states: { PAYING: "결제 확인 중", PAID: "예매 완료", DECLINED: "결제 실패",
    REFUNDING: "환불 처리 중", PARTIALLY_REFUNDED: "부분 환불 완료", REFUNDED: "환불 완료", AWAITING_DEPOSIT: "입금 대기 중",
    CANCELLED: "예매 취소 완료" },
  cancel: "예매 취소", askCancel: "예매를 취소하시겠습니까?", keepOrder: "예매 유지",
  cancelNote: "가상계좌가 해지되고 좌석 선점이 해제됩니다. 취소 후에는 입금하지 마세요.",
  reserve: sum => `${sum} 예약하기`, paidLater: currency => `${currency} 온라인 결제는 지원하지 않습니다. 좌석을 예약한 뒤 주최 측에 결제해 주세요.`,
  payBy: time => `${time}까지 주최 측에 결제해 주세요.`,
  account: "입금 계좌", receipt: "영수증", returned: "환불 완료", giveBack: "이 티켓 환불", next: "환불 신청", tickFirst: "환불할 티켓을 선택해 주세요.",
  refunds: "취소 수수료", noRefunds: "취소 및 환불이 불가한 티켓입니다.", closes: time => `${time}부터는 취소할 수 없습니다.`,
  days: (afterPayment, beforeStart) => {
    const limits = [afterPayment !== undefined && (afterPayment ? `결제 후 ${afterPayment}일 이내` : "결제 당일"), beforeStart > 0 && `관람일 ${beforeStart}일 전까지`];
    return limits.filter(Boolean).join(", ") || ko.otherDays;
  },
  allDays: "전체 기간", otherDays: "그 외 기간",
  nothing: "없음", kept: (sum, share) => (sum && share ? `장당 ${sum}, 최대 ${share}` : sum ? `장당 ${sum}` : share || ko.nothing),
  keptWithFee: kept => (kept === ko.nothing ? "예매 수수료" : `${kept} + 예매 수수료`),
  getBack: sum => `환불 예정 금액 ${sum}`, fee: fee => `수수료 ${fee} 차감 후 금액입니다.`, confirm: () => "환불하기", keep: () => "예매 유지",
  accountBank: "은행 코드", accountNumber: "계좌번호", accountHolder: "예금주",
  failed: "오류가 발생했습니다. 잠시 후 다시 시도해 주세요.", notFound: "페이지를 찾을 수 없습니다",
  foreign: "이 사이트에서 보낸 요청이 아니므로 차단되었습니다.",
  failures: {
    PAY_PROCESS_CANCELED: "결제가 취소되었습니다. 선택하신 좌석은 유지됩니다.",
    PAYMENT_DECLINED: "결제 승인이 거절되었습니다. 선택하신 좌석은 유지됩니다. 다시 시도하거나 다른 결제 수단을 이용해 주세요.",
    HOLD_EXPIRED: "결제 가능 시간이 지나 좌석 선점이 해제되었습니다.", HOLD_NOT_FOUND: "결제 가능 시간이 지나 좌석 선점이 해제되었습니다.",
    PAYMENT_IN_PROGRESS: "이미 결제가 진행 중인 좌석입니다.", AMOUNT_MISMATCH: "가격이 변경되었습니다. 결제 금액을 다시 확인해 주세요.",
    TICKET_TYPE_UNKNOWN: "이 좌석에 적용할 수 없는 권종입니다. 다시 선택해 주세요.",
    COUPON_RESERVED: "다른 결제에 사용 중인 쿠폰입니다.", COUPON_NOT_APPLICABLE: "이 티켓에 적용할 수 없는 쿠폰입니다.", CAMPAIGN_OUT_OF_STOCK: "쿠폰이 모두 소진되었습니다.",
    REFUND_DEADLINE_PASSED: "취소 기한이 지났습니다.", REFUND_NOT_ALLOWED: "취소 및 환불이 불가한 티켓입니다.", LIMIT_REACHED: "1인당 한도를 초과했습니다.",
  },
};

export const WORDS = { en, ko };

/** A time of the API, as the clocks of the venue show it: "Saturday 14 November 2026 at 19:00". If it has no time zone, that of the shop counts. Empty when there is no time. */
export const formatTime = (time, { language, timeZone }, venue, dateStyle = "full") =>
  time ? new Date(Number(time.seconds) * 1000).toLocaleString(language === "en" ? "en-GB" : language, { dateStyle, timeStyle: "short", timeZone: venue?.timeZone || timeZone }) : "";

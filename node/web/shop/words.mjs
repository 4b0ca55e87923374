// What the shop says, in English and Korean.

const en = {
  language: "en", other: "ko", otherName: "한국어",
  shows: "On sale now", none: "Nothing is on sale at the moment.", mine: "My seats", noOrders: "You have no seats yet.",
  from: price => `from ${price}`, left: (free, all) => `${free} of ${all} places left`, soldOut: "Sold out", opens: time => `Opens ${time}`,
  lasts: minutes => `${minutes} minutes`, fromAge: years => `from ${years} years on`,
  seats: count => (count === 1 ? "1 seat" : `${count} seats`),
  ticket: "Ticket", types: { "": "Standard", child: "Child", disabled: "Disabled", veteran: "Veteran", group: "Group" }, bookingFee: "Booking fees",
  block: "Block", row: "Row", seat: "Seat", total: "Total", discount: "Coupon",
  pay: "Pay for your seats", toPay: "to pay", payNow: sum => `Pay ${sum}`, free: "Take them for nothing", back: "Back to the hall",
  coupon: "Coupon", noCoupon: "None", apply: "Apply", applyFirst: "Press “Apply” to see the new price.", order: number => `Order ${number}`,
  bank: "What should the bank say?", bankNote: "Payments are simulated here. No money moves.",
  banks: { yes: "Yes", no: "No: the card is declined", late: "Yes, but its answer is lost", transfer: "Later: pay by bank transfer" },
  states: { PAYING: "The payment is being checked. This takes a moment.", PAID: "These seats are yours.", DECLINED: "The payment was declined.",
    REFUNDING: "Your money is on its way back.", PARTIALLY_REFUNDED: "Some of these seats are still yours.", REFUNDED: "These seats were given back.", AWAITING_DEPOSIT: "We wait for your transfer.",
    CANCELLED: "This order was cancelled." },
  cancel: "Cancel the order", askCancel: "Cancel this order?", keepOrder: "Keep the order",
  cancelNote: "The account is closed and the seats are released. Do not transfer any money afterwards.",
  reserve: sum => `Reserve for ${sum}`, paidLater: currency => `Online payment is not available in ${currency}. Reserve the seats, then pay the organiser.`,
  payBy: time => `Pay the organiser by ${time}.`,
  account: "Transfer to", receipt: "Receipt", returned: "Given back", giveBack: "Give this seat back", next: "What do I get back?", tickFirst: "Tick the seats that you want to give back.",
  refunds: "What is kept if you give tickets back", noRefunds: "These tickets cannot be given back.", closes: time => `None can be given back from ${time} on.`,
  days: (afterPayment, beforeStart) => {
    const limits = [afterPayment !== undefined && (afterPayment ? `within ${afterPayment} days after payment` : "on the day of payment"), beforeStart > 0 && `until ${beforeStart === 1 ? "the day" : `${beforeStart} days`} before`];
    const text = limits.filter(Boolean).join(", ") || en.otherDays;
    return text[0].toUpperCase() + text.slice(1);
  },
  allDays: "On all days", otherDays: "On all other days",
  nothing: "Nothing", kept: (sum, share) => (sum && share ? `${sum} a ticket, at most ${share}` : sum ? `${sum} a ticket` : share || en.nothing),
  keptWithFee: kept => (kept === en.nothing ? "The booking fee" : `${kept}, and the booking fee`),
  getBack: sum => `You get ${sum} back.`, fee: fee => `${fee} is kept as a fee.`, confirm: count => (count === 1 ? "Give it back" : "Give them back"), keep: count => (count === 1 ? "Keep it" : "Keep them"),
  accountBank: "Bank code", accountNumber: "Account", accountHolder: "Name of its holder",
  failed: "That did not work. Try again in a moment.", notFound: "There is no such page.",
  foreign: "This did not come from a page of this shop, so nothing was done.",
  failures: {
    PAY_PROCESS_CANCELED: "You have not paid yet. Your seats are still held.",
    PAYMENT_DECLINED: "The bank has declined the payment. Your seats are still held: try again, or pay otherwise.",
    HOLD_EXPIRED: "Your time was up, and the seats went back.", HOLD_NOT_FOUND: "Your time was up, and the seats went back.",
    PAYMENT_IN_PROGRESS: "These seats are being paid for already.", AMOUNT_MISMATCH: "The price has changed. Look at it again, please.",
    TICKET_TYPE_UNKNOWN: "There are no such tickets for these seats. Choose again, please.",
    COUPON_RESERVED: "Another payment has this coupon.", COUPON_NOT_APPLICABLE: "This coupon is not for these seats.", CAMPAIGN_OUT_OF_STOCK: "These coupons are all taken.",
    REFUND_DEADLINE_PASSED: "It is too late to give seats back.", REFUND_NOT_ALLOWED: "These seats cannot be given back.", LIMIT_REACHED: "That was too often.",
  },
};

const ko = {
  language: "ko", other: "en", otherName: "English",
  shows: "예매 중인 공연", none: "지금은 예매 중인 공연이 없습니다.", mine: "내 좌석", noOrders: "아직 예매한 좌석이 없습니다.",
  from: price => `${price}부터`, left: (free, all) => `${all}석 중 ${free}석 남음`, soldOut: "매진", opens: time => `${time} 오픈`,
  lasts: minutes => `${minutes}분`, fromAge: years => `${years}세 이상`,
  seats: count => `${count}석`,
  ticket: "권종", types: { "": "일반", child: "어린이", disabled: "장애인", veteran: "국가유공자", group: "단체" }, bookingFee: "예매 수수료",
  block: "구역", row: "열", seat: "번호", total: "합계", discount: "쿠폰",
  pay: "좌석 결제", toPay: "안에 결제", payNow: sum => `${sum} 결제`, free: "무료로 받기", back: "좌석표로 돌아가기",
  coupon: "쿠폰", noCoupon: "사용 안 함", apply: "적용", applyFirst: "‘적용’을 누르면 바뀐 금액이 표시됩니다.", order: number => `주문 번호 ${number}`,
  bank: "은행이 어떻게 답할까요?", bankNote: "모의 결제입니다. 실제로 돈이 나가지 않습니다.",
  banks: { yes: "승인", no: "거절: 사용할 수 없는 카드", late: "승인하지만 응답이 사라짐", transfer: "나중에: 가상계좌로 입금" },
  states: { PAYING: "결제를 확인하고 있습니다. 잠시만 기다려 주세요.", PAID: "예매가 완료되었습니다.", DECLINED: "결제가 거절되었습니다.",
    REFUNDING: "환불을 처리하고 있습니다.", PARTIALLY_REFUNDED: "일부 좌석은 그대로 있습니다.", REFUNDED: "좌석을 모두 반환했습니다.", AWAITING_DEPOSIT: "입금을 기다리고 있습니다.",
    CANCELLED: "주문이 취소되었습니다." },
  cancel: "주문 취소", askCancel: "주문을 취소할까요?", keepOrder: "주문 유지",
  cancelNote: "입금 계좌가 닫히고 좌석이 반환됩니다. 취소한 뒤에는 입금하지 마세요.",
  reserve: sum => `${sum} 예약`, paidLater: currency => `${currency} 온라인 결제는 지원하지 않습니다. 좌석을 예약한 뒤 주최 측에 결제하세요.`,
  payBy: time => `${time}까지 주최 측에 결제하세요.`,
  account: "입금 계좌", receipt: "영수증", returned: "반환함", giveBack: "이 좌석 반환", next: "환불 금액 보기", tickFirst: "반환할 좌석을 선택하세요.",
  refunds: "취소 수수료", noRefunds: "취소할 수 없는 티켓입니다.", closes: time => `${time}부터는 취소할 수 없습니다.`,
  days: (afterPayment, beforeStart) => {
    const limits = [afterPayment !== undefined && (afterPayment ? `결제 후 ${afterPayment}일까지` : "결제 당일"), beforeStart > 0 && `공연 ${beforeStart}일 전까지`];
    return limits.filter(Boolean).join(", ") || ko.otherDays;
  },
  allDays: "모든 날", otherDays: "그 밖의 날",
  nothing: "없음", kept: (sum, share) => (sum && share ? `장당 ${sum}, 최대 ${share}` : sum ? `장당 ${sum}` : share || ko.nothing),
  keptWithFee: kept => (kept === ko.nothing ? "예매 수수료" : `${kept}, 예매 수수료`),
  getBack: sum => `${sum}을 돌려받습니다.`, fee: fee => `수수료는 ${fee}입니다.`, confirm: () => "반환하기", keep: () => "그대로 두기",
  accountBank: "은행 코드", accountNumber: "계좌번호", accountHolder: "예금주",
  failed: "처리하지 못했습니다. 잠시 후 다시 시도하세요.", notFound: "그런 페이지가 없습니다.",
  foreign: "이 상점의 페이지에서 보낸 요청이 아니어서 처리하지 않았습니다.",
  failures: {
    PAY_PROCESS_CANCELED: "결제를 취소했습니다. 좌석은 그대로 있습니다.",
    PAYMENT_DECLINED: "은행에서 결제를 거절했습니다. 좌석은 그대로 있으니 다시 시도하거나 다른 방법으로 결제하세요.",
    HOLD_EXPIRED: "시간이 지나 좌석이 반환되었습니다.", HOLD_NOT_FOUND: "시간이 지나 좌석이 반환되었습니다.",
    PAYMENT_IN_PROGRESS: "이미 결제 중인 좌석입니다.", AMOUNT_MISMATCH: "가격이 바뀌었습니다. 다시 확인하세요.",
    TICKET_TYPE_UNKNOWN: "이 좌석에는 없는 권종입니다. 다시 선택하세요.",
    COUPON_RESERVED: "다른 결제에서 사용 중인 쿠폰입니다.", COUPON_NOT_APPLICABLE: "이 좌석에는 쓸 수 없는 쿠폰입니다.", CAMPAIGN_OUT_OF_STOCK: "쿠폰이 모두 소진되었습니다.",
    REFUND_DEADLINE_PASSED: "반환 기한이 지났습니다.", REFUND_NOT_ALLOWED: "반환할 수 없는 좌석입니다.", LIMIT_REACHED: "너무 여러 번 시도했습니다.",
  },
};

export const WORDS = { en, ko };

/** A time of the API, as the clocks of the venue show it: "Saturday 14 November 2026 at 19:00". If it has no time zone, that of the shop counts. Empty when there is no time. */
export const formatTime = (time, { language, timeZone }, venue) =>
  time ? new Date(Number(time.seconds) * 1000).toLocaleString(language === "en" ? "en-GB" : language, { dateStyle: "full", timeStyle: "short", timeZone: venue?.timeZone || timeZone }) : "";

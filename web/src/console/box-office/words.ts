// The words of the box office.

import { t } from "../text/language";
import { words as shared } from "../text/words";

const seats = (count: number): string => (count === 1 ? "1 seat" : `${count} seats`);

export const words = {
  ...shared,
  isDraft: t(
    "This date is a draft. Tickets can be sold once it is published.",
    "초안 회차입니다. 공개한 뒤에 판매할 수 있습니다.",
  ),
  isCancelled: t("This date is cancelled, so no tickets can be sold.", "취소된 회차이므로 판매할 수 없습니다."),
  isPaused: t(
    "Online sales are paused. The box office can still sell.",
    "온라인 판매가 일시 중지되었습니다. 매표소에서는 판매할 수 있습니다.",
  ),

  newSale: t("New sale", "현장 판매"),
  askPastDate: (start: string): string =>
    t(
      `This date began on ${start}, and may be over. Is it the right one?`,
      `이 회차는 ${start}에 시작하여 이미 끝났을 수 있습니다. 이 회차가 맞습니까?`,
    ),
  chooseHint: t(
    "Select seats on the hall, enter their names, or take the best available.",
    "배치도에서 좌석을 선택하거나, 좌석 이름을 입력하거나, 자동 배정을 이용하세요.",
  ),
  quantity: t("Quantity", "매수"),
  where: t("Category or area", "좌석 등급 또는 구역"),
  anySeat: t("Any seats", "전체 좌석"),
  standingArea: (name: string): string => t(`${name} (standing)`, `${name} (스탠딩)`),
  sourceWith: (name: string, free: string): string => t(`${name} (${free} available)`, `${name} (잔여 ${free}석)`),
  seatNames: t("Add seats by name", "좌석 이름으로 추가"),
  add: t("Add", "추가"),
  remove: (seat: string): string => t(`Remove ${seat}`, `${seat} 삭제`),
  hold: (count: number): string => t(`Hold ${seats(count)}`, `${count}석 선점`),
  holdBest: t("Hold best available", "자동 배정"),
  notFree: (seat: string): string => t(`Not available: ${seat}.`, `${seat} 좌석은 선택할 수 없습니다.`),
  tooMany: (max: number): string => t(`One order has at most ${max} tickets.`, `한 주문은 최대 ${max}매입니다.`),
  noSuchSeat: (example: string): string =>
    t(
      `No seat has this name. Enter its block, row and number, such as “${example}”.`,
      `일치하는 좌석이 없습니다. ‘${example}’처럼 구역, 열, 번호를 입력하세요.`,
    ),
  notAdded: t("Add these seats first, or empty the field.", "이 좌석을 먼저 추가하거나 입력을 지우세요."),
  areaFull: t("No places are available in this area.", "이 구역은 잔여 수량이 없습니다."),
  mixed: t(
    "One order takes its seats from one allotment, or from the public sale. Sell the others separately.",
    "한 주문에는 같은 할당분 또는 일반 판매 좌석만 담을 수 있습니다. 나머지는 따로 판매하세요.",
  ),
  finishFirst: t("Finish this sale or release its seats first.", "진행 중인 판매를 마치거나 선점을 해제하세요."),

  knownCustomer: t("Known customer (optional)", "기존 고객(선택)"),
  knownHint: t("Name, e-mail or phone", "이름, 이메일, 전화번호"),
  noCustomers: t("No customer matches.", "일치하는 고객이 없습니다."),
  otherCustomer: t("Another customer", "다른 고객"),
  member: (id: string): string => t(`Member ${id}`, `회원 ${id}`),
  phone: t("Phone (optional)", "전화번호(선택)"),
  email: t("E-mail for the tickets (optional)", "티켓을 받을 이메일(선택)"),

  payment: t("Payment", "결제"),
  ticketsGoTo: (address: string) => t(`The tickets go to ${address}.`, `티켓은 ${address} 주소로 발송됩니다.`),
  heldUntil: (time: string): string => t(`Held until ${time}`, `${time}까지 선점`),
  apart: t("The seats are not side by side.", "좌석이 붙어 있지 않습니다."),
  holdOver: t(
    "The hold has ended, and nothing was sold. Hold the seats again.",
    "선점이 끝나 판매되지 않았습니다. 좌석을 다시 선점하세요.",
  ),
  alreadyPaid: t("These seats are already paid.", "이미 결제된 좌석입니다."),
  lostChoices: t(
    "Ticket types and promo codes ended with the earlier hold. Choose them again.",
    "이전 선점이 끝나 권종과 할인 코드가 초기화되었습니다. 다시 선택하세요.",
  ),
  ticketType: (seat: string): string => t(`Ticket type of ${seat}`, `${seat} 권종`),
  allTypes: t("Ticket type for all", "전체 권종"),
  variousTypes: t("Various", "개별 선택"),
  fees: t("Booking fees", "예매 수수료"),
  discount: t("Discount", "할인"),
  noTotal: t("The total is not known yet.", "합계가 아직 계산되지 않았습니다."),
  addCode: t("Use a promo code", "할인 코드 사용"),
  applyCode: t("Apply code", "코드 적용"),
  noSuchCode: t(
    "This code is not valid for this date. Check its spelling.",
    "이 회차에 사용할 수 없는 코드입니다. 철자를 확인하세요.",
  ),
  notApplied: t("Apply this code first, or empty the field.", "이 코드를 먼저 적용하거나 입력을 지우세요."),
  removeCode: (code: string): string => t(`Remove the code ${code}`, `${code} 코드 삭제`),
  reference: t("Receipt number (optional)", "영수증 번호(선택)"),
  cash: t("Paid in cash", "현금 결제 완료"),
  card: t("Paid by card terminal", "카드 단말기 결제 완료"),
  release: t("Release seats", "선점 해제"),
  sold: (order: string): string => t(`Order ${order} is complete`, `주문 ${order} 발권 완료`),
  bookedAs: (reference: string): string => t(`Booking reference ${reference}`, `예매번호 ${reference}`),
  openOrder: t("Open the order", "주문 열기"),

  note: t("Reason, such as press (no personal data)", "사유(예: 언론, 개인정보 입력 금지)"),
  issue: (count: number): string =>
    t(`Issue ${count} complimentary ${count === 1 ? "ticket" : "tickets"}`, `초대권 ${count}매 발권`),

  reserve: t("Reserve by phone", "전화 예약"),
  reserveUntil: t("Keep until (at most 14 days)", "보관 기한(최대 14일)"),
  noDeadline: t("Choose a time within the next 14 days.", "14일 이내의 시각을 선택하세요."),
  reserveNow: t("Reserve seats", "좌석 예약"),
  reserved: (time: string): string => t(`Reserved until ${time}`, `${time}까지 예약됨`),
  endsEarlier: t(
    "The reservation ends earlier than you entered: it cannot outlast the start, or the end of resale if one of its seats is being resold. Tell the customer.",
    "입력한 기한보다 예약이 일찍 끝납니다. 예약은 공연 시작까지만, 재판매 중인 좌석이 있으면 재판매 마감까지만 유지됩니다. 고객에게 안내하세요.",
  ),
  reservations: (count: string): string => t(`Reservations (${count})`, `전화 예약 내역 (${count})`),
  findReservation: t("Name or phone number", "이름 또는 전화번호"),
  andMore: (count: string): string => t(`And ${count} more`, `외 ${count}건`),
  takePayment: t("Take payment", "결제하기"),
  keepReservation: t("Keep the reservation", "예약 유지"),
  endReservation: t("Release reservation", "예약 해제"),
  askEndReservation: (name: string): string =>
    t(`Release the seats of ${name}?`, `${name} 님의 좌석을 해제하시겠습니까?`),
  onSaleAtOnce: t("They go on sale again at once.", "바로 다시 판매됩니다."),
  noName: t("No name", "이름 없음"),

  exchange: t("Exchange seats", "좌석 변경"),
  exchangeOf: (order: string): string => t(`Exchange seats of order ${order}`, `주문 ${order} 좌석 변경`),
  exchangeHint: t(
    "Select one new seat for each seat that is given back; it may be one of these. No money moves, even if the prices differ.",
    "반납할 좌석마다 새 좌석을 하나씩 선택하세요. 반납할 좌석을 다시 선택해도 됩니다. 가격이 달라도 차액은 정산하지 않습니다.",
  ),
  giveBack: t("Seats to give back", "반납할 좌석"),
  exchangeNow: (count: number): string => t(`Exchange ${seats(count)}`, `${count}석 변경`),
  sameCount: (old: number, chosen: number): string =>
    t(
      `Seats to give back: ${old}. New seats: ${chosen}. Select the same number of each.`,
      `반납할 좌석은 ${old}석, 새 좌석은 ${chosen}석입니다. 같은 수로 선택하세요.`,
    ),
  exchanged: (order: string): string => t(`Order ${order} has new seats`, `주문 ${order} 좌석 변경 완료`),

  unanswered: t("Waiting for an answer", "응답 대기 중"),
  requests: {
    hold: t("A hold of seats", "좌석 선점"),
    reserve: t("A reservation", "전화 예약"),
    give: t("Complimentary tickets", "초대권 발권"),
    release: t("A release of seats", "선점 해제"),
    sell: t("A sale", "판매"),
    exchange: t("An exchange", "좌석 변경"),
  },
  tooOld: t(
    "The server did not answer this request, and it is too late to repeat it safely. Check the orders and reservations before you sell again.",
    "이 요청에 서버가 응답하지 않았고, 안전하게 재시도할 수 있는 시간이 지났습니다. 다시 판매하기 전에 주문과 예약 내역을 확인하세요.",
  ),
  dismiss: t("I have checked", "확인했습니다"),
  begunBy: (person: string): string => t(`This was begun by ${person}.`, `${person} 님이 시작한 요청입니다.`),
  askAdopt: t(
    "It may have arrived. If not, sending it books it in your name, with any money taken.",
    "이미 처리되었을 수 있습니다. 처리되지 않았다면, 전송할 때 받은 금액과 함께 내 이름으로 기록됩니다.",
  ),
  adopt: t("Send it in my name", "내 이름으로 전송"),
  discard: t("Discard it", "요청 버리기"),
  leaveUnanswered: t(
    "The box office still waits for an answer. If you sign out, this is not sent again, and may not be booked:",
    "매표소에 응답을 기다리는 요청이 있습니다. 로그아웃하면 다시 전송하지 않으므로 기록되지 않을 수 있습니다.",
  ),
  leaveHolds: t(
    "Seats are waiting for payment. Signing out releases them; reservations by phone stay.",
    "결제를 기다리는 좌석이 있습니다. 로그아웃하면 선점이 해제되며, 전화 예약은 유지됩니다.",
  ),
  signOutAnyway: t("Sign out anyway", "그래도 로그아웃"),

  order: t("Order", "주문"),
  orders: t("Orders", "주문 목록"),
  allotmentFacts: (free: string, all: string): string => t(`${free} of ${all} available`, `${all}석 중 잔여 ${free}석`),
  releasedAt: (time: string): string => t(`Release: ${time || "by hand"}`, `일반 전환: ${time || "수동"}`),
  released: t("Released", "전환 완료"),
  releaseOne: t("Release", "전환"),
  releaseNow: t("Release to the public", "일반 판매로 전환"),
  askRelease: (name: string, free: string): string =>
    t(
      `Release ${name}? Its available seats (${free}) go on public sale at once. This cannot be undone.`,
      `${name}의 잔여 ${free}석을 지금 일반 판매로 전환하시겠습니까? 이 작업은 되돌릴 수 없습니다.`,
    ),
  nothingSold: t("Nothing has been sold yet.", "아직 판매 내역이 없습니다."),
};

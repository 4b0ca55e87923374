// Everything that the box office says, in English and Korean.

import type { Language } from "../element/words";

const countTickets = (count: number, kind = ""): string => `${count} ${kind}${count === 1 ? "ticket" : "tickets"}`;

const en = {
  title: "Box office", liveSale: "Live sale", newSale: "New sale", noSale: "This date is cancelled",
  contact: { name: "Name", phone: "Phone (optional)", email: "E-mail for the tickets (optional)" }, bookedAs: (reference: string) => `Booking reference ${reference}`,
  customer: "Customer ID", source: "Seats from", publicSale: "Public sale", sourceWith: (name: string, free: string) => `${name} (${free} available)`,
  chooseHint: "Select seats on the hall, enter their names, or take the best available.",
  seatNames: "Add seats by name", add: "Add", remove: (seat: string) => `Remove ${seat}`,
  where: "Category or area", anySeat: "Any seats", standingArea: (name: string) => `${name} (standing)`, quantity: "Quantity",
  hold: (count: number) => `Hold ${count === 1 ? "1 seat" : `${count} seats`}`, holdBest: "Hold best available",
  notFree: (seat: string) => `Not available: ${seat}.`, tooMany: (max: number) => `One order has at most ${max} tickets.`,
  noSuchSeat: "No seat has this name.", areaFull: "No places are available in this area.", finishFirst: "Finish this sale or release its seats first.",
  mixed: "One order takes its seats from one allotment, or from the public sale. Sell the others separately.",
  ticketType: (seat: string) => `Ticket type of ${seat}`, allTypes: "Ticket type for all", standard: "Standard", variousTypes: "Various",
  total: "Total", reference: "Receipt number (optional)", cash: "Paid in cash", card: "Paid by card terminal", release: "Release seats", heldUntil: (time: string) => `Held until ${time}`,
  holdOver: "The hold has ended, and nothing was sold. Hold the seats again.",
  complimentary: "Complimentary", note: "Reason, such as press (no personal data)", issue: (count: number) => `Issue ${countTickets(count, "complimentary ")}`,
  sold: (order: string) => `Order ${order} is complete`, exchanged: (order: string) => `Order ${order} has new seats`, nextCustomer: "Next customer",
  reserve: "Reserve by phone", reserveUntil: "Keep until (at most 14 days)", reserveNow: "Reserve seats", reserved: (time: string) => `Reserved until ${time}`,
  noDeadline: "Choose a time within the next 14 days.", reservations: "Reservations", findReservation: "Name or phone number", takePayment: "Take payment", keepReservation: "Keep the reservation",
  endReservation: "Release reservation", askEndReservation: (name: string) => `Release the seats of ${name}? They go on sale again at once.`,
  exchange: "Exchange seats", exchangeOf: (order: string) => `Exchange seats of order ${order}`, giveBack: "Seats to give back",
  exchangeHint: "Select one new seat for each seat that is given back; it may be one of these. No money moves, even if the prices differ.",
  exchangeNow: (count: number) => `Exchange ${count === 1 ? "1 seat" : `${count} seats`}`, sameCount: (old: number, chosen: number) => `Seats to give back: ${old}. New seats: ${chosen}. Select the same number of each.`,
  sending: "Waiting for the server…", unknown: "The server has not answered, so the result is unknown. Try again: the request cannot take effect twice.", retry: "Try again",
  tooOld: (buyer: string) => `The server did not answer an earlier request, and it is too late to repeat it safely. Check the orders of ${buyer} before you sell again.`, dismiss: "I have checked",

  allotments: "Allotments", allotment: "Allotment", seats: "Seats", available: "Available", releaseTime: "Release", byHand: "By hand", released: "Released",
  releaseOne: "Release", releaseNamed: (name: string) => `Release ${name}`, releaseNow: "Release to the public",
  askRelease: (name: string, free: string) => `Release ${name}? Its available seats (${free}) go on public sale at once. This cannot be undone.`,
  takings: "Takings of this date", tickets: "Tickets", returned: "Returned", channel: "Channel", allChannels: "All channels",
  channels: { ONLINE: "Online", BOX_OFFICE_CASH: "Cash", BOX_OFFICE_CARD: "Card terminal", COMPLIMENTARY: "Complimentary" } as Record<string, string>,
  searchOrders: "Name, phone, e-mail or reference", search: "Search", noMatches: "No matching orders.",
  handBackCash: (sum: string) => `Hand back ${sum} in cash.`, handBackCard: (sum: string) => `Refund ${sum} on the card terminal.`, seatsStaySold: "The seats stay sold until you confirm.",
  handedBack: "Money handed back", notHandedBack: "Cancel refund",
};

const ko: typeof en = {
  title: "현장 매표소", liveSale: "판매 현황", newSale: "현장 판매", noSale: "취소된 공연입니다",
  contact: { name: "이름", phone: "전화번호(선택)", email: "티켓을 받을 이메일(선택)" }, bookedAs: reference => `예매번호 ${reference}`,
  customer: "고객 ID", source: "좌석 구분", publicSale: "일반 판매", sourceWith: (name, free) => `${name} (잔여 ${free}석)`,
  chooseHint: "배치도에서 좌석을 선택하거나, 좌석 이름을 입력하거나, 자동 배정을 이용하세요.",
  seatNames: "좌석 이름으로 추가", add: "추가", remove: seat => `${seat} 삭제`,
  where: "좌석 등급 또는 구역", anySeat: "전체 좌석", standingArea: name => `${name} (스탠딩)`, quantity: "매수",
  hold: count => `${count}석 선점`, holdBest: "자동 배정",
  notFree: seat => `${seat} 좌석은 선택할 수 없습니다.`, tooMany: max => `한 주문은 최대 ${max}매입니다.`,
  noSuchSeat: "일치하는 좌석이 없습니다.", areaFull: "이 구역은 잔여 수량이 없습니다.", finishFirst: "진행 중인 판매를 마치거나 선점을 해제하세요.",
  mixed: "한 주문에는 같은 할당분 또는 일반 판매 좌석만 담을 수 있습니다. 나머지는 따로 판매하세요.",
  ticketType: seat => `${seat} 권종`, allTypes: "전체 권종", standard: "일반", variousTypes: "개별 선택",
  total: "합계", reference: "영수증 번호(선택)", cash: "현금 결제 완료", card: "카드 단말기 결제 완료", release: "선점 해제", heldUntil: time => `${time}까지 선점`,
  holdOver: "선점이 끝나 판매되지 않았습니다. 좌석을 다시 선점하세요.",
  complimentary: "초대권", note: "사유(예: 언론, 개인정보 입력 금지)", issue: count => `초대권 ${count}매 발권`,
  sold: order => `주문 ${order} 발권 완료`, exchanged: order => `주문 ${order} 좌석 변경 완료`, nextCustomer: "다음 고객",
  reserve: "전화 예약", reserveUntil: "보관 기한(최대 14일)", reserveNow: "좌석 예약", reserved: time => `${time}까지 예약됨`,
  noDeadline: "14일 이내의 시각을 선택하세요.", reservations: "전화 예약 내역", findReservation: "이름 또는 전화번호", takePayment: "결제하기", keepReservation: "예약 유지",
  endReservation: "예약 해제", askEndReservation: name => `${name} 님의 좌석을 해제하시겠습니까? 바로 다시 판매됩니다.`,
  exchange: "좌석 변경", exchangeOf: order => `주문 ${order} 좌석 변경`, giveBack: "반납할 좌석",
  exchangeHint: "반납할 좌석마다 새 좌석을 하나씩 선택하세요. 반납할 좌석을 다시 선택해도 됩니다. 가격이 달라도 차액은 정산하지 않습니다.",
  exchangeNow: count => `${count}석 변경`, sameCount: (old, chosen) => `반납할 좌석은 ${old}석, 새 좌석은 ${chosen}석입니다. 같은 수로 선택하세요.`,
  sending: "서버 응답을 기다리는 중…", unknown: "서버가 응답하지 않아 결과를 알 수 없습니다. 다시 시도하세요. 중복 처리되지 않습니다.", retry: "다시 시도",
  tooOld: buyer => `이전 요청에 서버가 응답하지 않았고, 안전하게 재시도할 수 있는 시간이 지났습니다. 다시 판매하기 전에 ${buyer}의 주문을 확인하세요.`, dismiss: "확인했습니다",

  allotments: "할당 좌석", allotment: "할당분", seats: "좌석 수", available: "잔여", releaseTime: "일반 전환", byHand: "수동", released: "전환 완료",
  releaseOne: "전환", releaseNamed: name => `${name} 전환`, releaseNow: "일반 판매로 전환",
  askRelease: (name, free) => `${name}의 잔여 ${free}석을 지금 일반 판매로 전환하시겠습니까? 이 작업은 되돌릴 수 없습니다.`,
  takings: "이 회차의 매출", tickets: "매수", returned: "반환", channel: "판매 경로", allChannels: "전체 경로",
  channels: { ONLINE: "온라인", BOX_OFFICE_CASH: "현금", BOX_OFFICE_CARD: "카드 단말기", COMPLIMENTARY: "초대권" },
  searchOrders: "이름, 전화번호, 이메일, 예매번호", search: "검색", noMatches: "일치하는 주문이 없습니다.",
  handBackCash: sum => `현금 ${sum}을 돌려주세요.`, handBackCard: sum => `카드 단말기에서 ${sum}을 취소하세요.`, seatsStaySold: "확인할 때까지 좌석은 판매 완료 상태로 유지됩니다.",
  handedBack: "환불금 지급 완료", notHandedBack: "환불 철회",
};

export const COUNTER_WORDS: Record<Language, typeof en> = { en, ko };

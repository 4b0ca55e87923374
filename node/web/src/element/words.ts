// Everything that the element says, in English and Korean.

import { groupDigits } from "../money.mjs";

export interface Words {
  map: string;
  loading: string;
  stillLoading: string;
  /** A browser does not tell a page whether the network or CORS made a call fail. */
  unreachable: string;
  choose: string;
  wholeHall: string;
  asMap: string;
  asList: string;
  zoomIn: string;
  zoomOut: string;
  /** Of the sale, while nothing can be bought. */
  opens(time: string): string;
  saleOver: string;
  offline: string;
  left(count: number): string;
  leftOf(count: number, all: number): string;
  block: string;
  row: string;
  seat: string;
  price: string;
  /** Of the prices. */
  withFee(fee: string): string;
  totalWithFees: string;
  wheelchair: string;
  companion: string;
  companionNote: string;
  addCompanion(seat: string): string;
  onlyWith(wheelchairPlace: string): string;
  companionIs(seats: string): string;
  standing: string;
  entryNumber: string;
  entryAt(area: string, number: string): string;
  entryNote: string;
  placesLeft(count: number): string;
  placesLeftOf(count: number, all: number): string;
  standingPlaces(count: number): string;
  fewerPlaces: string;
  morePlaces: string;
  holdPlaces(count: number): string;
  pickPlaces(count: number): string;
  chooseQuantity: string;
  allPrices: string;
  areaFull: string;
  areaWaitNote: string;
  allotted(name: string): string;
  mixed: string;
  picked(count: number, max: number): string;
  enough: string;
  places(count: number): string;
  taken(count: number): string;
  fewer: string;
  more: string;
  findBest(count: number): string;
  /** Of how seats look. */
  legend: { yours: string; held: string; sold: string; waiting: string };
  states: { free: string; held: string; sold: string; blocked: string; chosen: string; yours: string; bought: string; waiting: string };
  hold(count: number): string;
  total: string;
  pay(sum: string): string;
  paying: string;
  toPay: string;
  toDecide: string;
  moreTime: string;
  giveBack: string;
  remove: string;
  lost: string;
  withdrawn: string;
  /** Beside others of its kind. */
  rowSeat(row: string, seat: string): string;
  instead(seats: string): string;
  holdBest(count: number, category: string): string;
  othersFree: string;
  lapsed: string;
  over: string;
  noMoreTime: string;
  wait(count: number): string;
  takenNote: string;
  /** The same where the performance draws. */
  drawnNote: string;
  waitAsGroup(count: number, category: string): string;
  groupOf(count: number, category: string): string;
  youWait: string;
  ahead(position: number): string;
  stopWaiting: string;
  offer: string;
  offerNote: string;
  take(sum: string): string;
  letGo: string;
  bought: string;
  timeLeft(time: string): string;
  rowAt(row: string): string;
  seatAt(block: string, row: string, seat: string): string;
  /** By the reason of the API; the others are `failed`. */
  failures: Record<string, string>;
  failed: string;
  tooOften: string;
  retryIn(time: string): string;
  buyFrom(time: string): string;
}

const countPlaces = (count: number): string => (count === 1 ? "1 standing place" : `${count} standing places`);

const en: Words = {
  map: "Seat map. Use the arrow keys to move, Enter to open a block or select a seat, and Escape to go back.",
  loading: "Loading the seat map…",
  stillLoading: "The seat map is taking longer than usual to load. Still trying…",
  unreachable: "The ticket server cannot be reached, or it does not allow this origin (CORS). Still trying…",
  choose: "Select a block to see its seats",
  wholeHall: "All blocks",
  asMap: "Map",
  asList: "List",
  zoomIn: "Zoom in",
  zoomOut: "Zoom out",
  opens: time => `Tickets go on sale on ${time}.`,
  saleOver: "Ticket sales have ended.",
  offline: "Connection lost. Seat availability may be out of date.",
  left: count => `${groupDigits(count)} left`,
  leftOf: (count, all) => `${groupDigits(count)} of ${groupDigits(all)} seats left`,
  block: "Block",
  row: "Row",
  seat: "Seat",
  price: "Price",
  withFee: fee => `Prices include a booking fee of ${fee} per ticket`,
  totalWithFees: "Total, including fees",
  wheelchair: "wheelchair space",
  companion: "companion seat",
  companionNote: "A companion seat is sold only together with its wheelchair space.",
  addCompanion: seat => `Add companion seat ${seat}`,
  onlyWith: place => `Only with wheelchair space ${place}`,
  companionIs: seats => `Companion seat: ${seats}`,
  standing: "Standing",
  entryNumber: "Entry number",
  entryAt: (area, number) => `${area}, entry number ${number}`,
  entryNote: "You get the lowest available entry numbers.",
  placesLeft: count => (count ? `${groupDigits(count)} left` : "Sold out"),
  placesLeftOf: (count, all) => `${groupDigits(count)} of ${groupDigits(all)} places left`,
  standingPlaces: countPlaces,
  fewerPlaces: "Fewer places",
  morePlaces: "More places",
  holdPlaces: count => `Reserve ${countPlaces(count)}`,
  pickPlaces: count => `Select ${countPlaces(count)}`,
  chooseQuantity: "Choose a quantity of standing places",
  allPrices: "Back to seats",
  areaFull: "No places are available in this area.",
  areaWaitNote: "If a place becomes available, it is offered to a customer on the waitlist, one place each.",
  allotted: name => `The available tickets include those set aside for: ${name}.`,
  mixed: "Seats that are set aside for a group must be reserved separately from other seats.",
  picked: (count, max) => `${count} of ${max} selected`,
  enough: "You cannot select more seats. Remove one first.",
  places: count => (count === 1 ? "1 seat" : `${count} seats`),
  taken: count => `${count} unavailable`,
  fewer: "Fewer seats",
  more: "More seats",
  findBest: count => (count === 1 ? "Find the best seat" : `Find the best ${count} seats`),
  legend: { yours: "Yours", held: "On hold", sold: "Sold", waiting: "Waitlist position" },
  states: {
    free: "available", held: "on hold for another customer", sold: "sold", blocked: "not for sale",
    chosen: "selected", yours: "reserved for you", bought: "booked by you", waiting: "you are on the waitlist",
  },
  hold: count => (count === 1 ? "Reserve 1 seat" : `Reserve ${count} seats`),
  total: "Total",
  pay: sum => `Pay ${sum}`,
  paying: "Your payment is being processed",
  toPay: "left to pay",
  toDecide: "left to accept",
  moreTime: "Extend time",
  giveBack: "Release seats",
  remove: "Remove",
  lost: "Just taken by another customer",
  withdrawn: "No longer for sale",
  rowSeat: (row, seat) => `${row} ${seat}`.trim(),
  instead: seats => `Select ${seats} instead`,
  holdBest: (count, category) => `Get the best ${count === 1 ? "seat" : `${count} seats`} in ${category}`,
  othersFree: "Your other selected seats are still available.",
  lapsed: "Your reservation has expired and the seats were released.",
  over: "Your reservation has ended. If you completed the payment, your booking is confirmed.",
  noMoreTime: "This reservation cannot be extended again.",
  wait: () => "Join the waitlist",
  takenNote: "If this seat becomes available, it is offered to the first customer on the waitlist.",
  drawnNote: "If a seat in this price category becomes available, it is offered to a waitlisted customer chosen at random.",
  waitAsGroup: (count, category) => `Wait for ${count} in ${category}${count > 1 ? ", together" : ""}`,
  groupOf: (count, category) => `${count} in ${category}`,
  youWait: "Your waitlist",
  ahead: position => `Waitlist position #${position}`,
  stopWaiting: "Leave the waitlist",
  offer: "An offer from the waitlist",
  offerNote: "This offer is reserved for you until the timer runs out.",
  take: sum => `Buy for ${sum}`,
  letGo: "Decline offer",
  bought: "Your tickets",
  timeLeft: time => `${time} left`,
  rowAt: row => `Row ${row}`,
  seatAt: (block, row, seat) => `${block}, row ${row}, seat ${seat}`,
  failures: {
    SEAT_TAKEN: "These seats are no longer available.",
    SEAT_BLOCKED: "These seats are not for sale.",
    SEAT_GIVEN_BACK: "You have just released these seats and cannot reserve them again yet.",
    NOT_ENOUGH_SEATS: "Not enough seats are available.",
    LIMIT_REACHED: "This would exceed the limit per customer.",
    SALE_NOT_OPEN: "Tickets are not on sale right now.",
    SALE_PAUSED: "Ticket sales are paused.",
    PRESALE_ONLY: "This presale is for members only.",
    NOT_ADMITTED: "It is not your turn, or your turn has ended. Please join the queue in the waiting room.",
    SEAT_FREE: "This seat is available now. Select it to book.",
    ALREADY_HOLDER: "You already have this seat.",
    ALREADY_WAITING: "You are already on the waitlist for this seat.",
    NOT_WAITING: "You are no longer on the waitlist for this seat.",
    OLDER_NODES: "This is not possible yet. Please try again later.",
    WAITLIST_NOT_OPEN: "The waitlist is closed.",
    HOLD_EXPIRED: "Your reservation has expired and the seats were released.",
    HOLD_NOT_FOUND: "Your reservation has expired and the seats were released.",
    NOT_HOLDER: "These seats are reserved for another customer.",
    PAYMENT_IN_PROGRESS: "Your payment is being processed.",
    ACCESS_CODE_INVALID: "This access code is not valid for this performance.",
    ACCESS_CODE_USED: "This access code has already been used.",
    ALLOTMENT_CLOSED: "These seats are set aside, and are not available to you right now.",
    ALLOTMENT_NOT_FOUND: "These seats are no longer set aside. Please select your seats again.",
    OVERLOADED: "Demand is very high right now. Please try again in a moment.",
    PERFORMANCE_CANCELLED: "This performance has been cancelled.",
    PERFORMANCE_NOT_FOUND: "Performance not found.",
    VENUE_NOT_FOUND: "Venue not found.",
    PERMISSION_DENIED: "Your session is not valid for this booking. Please reload the page.",
    UNAUTHENTICATED: "Your session has expired. Please reload the page.",
    TOKEN_EXPIRED: "Your session has expired. Please reload the page.",
  },
  failed: "Something went wrong. Please try again in a moment.",
  tooOften: "Too many attempts.",
  retryIn: time => `Try again in ${time}.`,
  buyFrom: time => `You can book from ${time}.`,
};

const ko: Words = {
  map: "좌석 배치도. 화살표 키로 이동하고, Enter로 구역을 열거나 좌석을 선택하고, Escape로 돌아갑니다.",
  loading: "좌석 배치도를 불러오는 중…",
  stillLoading: "좌석 배치도를 불러오는 데 시간이 걸리고 있습니다. 다시 시도하는 중…",
  unreachable: "예매 서버에 연결할 수 없거나 서버가 이 출처(origin)를 허용하지 않습니다(CORS). 다시 시도하는 중…",
  choose: "구역을 선택해 주세요",
  wholeHall: "전체 보기",
  asMap: "배치도",
  asList: "목록",
  zoomIn: "확대",
  zoomOut: "축소",
  opens: time => `${time}에 예매가 시작됩니다.`,
  saleOver: "예매가 마감되었습니다.",
  offline: "연결이 끊겼습니다. 잔여석 정보가 실제와 다를 수 있습니다.",
  left: count => `잔여 ${groupDigits(count)}석`,
  leftOf: (count, all) => `잔여 ${groupDigits(count)}석 / 전체 ${groupDigits(all)}석`,
  block: "구역",
  row: "열",
  seat: "번호",
  price: "가격",
  withFee: fee => `예매 수수료 장당 ${fee} 포함`,
  totalWithFees: "총 결제 금액(수수료 포함)",
  wheelchair: "휠체어석",
  companion: "동반석",
  companionNote: "동반석은 해당 휠체어석과 함께만 예매할 수 있습니다.",
  addCompanion: seat => `동반석 ${seat} 추가`,
  onlyWith: place => `휠체어석 ${place}과 함께만 예매 가능`,
  companionIs: seats => `동반석: ${seats}`,
  standing: "스탠딩",
  entryNumber: "입장 번호",
  entryAt: (area, number) => `${area} 입장 번호 ${number}번`,
  entryNote: "남은 입장 번호 중 가장 빠른 번호가 배정됩니다.",
  placesLeft: count => (count ? `잔여 ${groupDigits(count)}매` : "매진"),
  placesLeftOf: (count, all) => `잔여 ${groupDigits(count)}매 / 전체 ${groupDigits(all)}매`,
  standingPlaces: count => `스탠딩 ${count}매`,
  fewerPlaces: "매수 줄이기",
  morePlaces: "매수 늘리기",
  holdPlaces: count => `스탠딩 ${count}매 선택 완료`,
  pickPlaces: count => `스탠딩 ${count}매 선택`,
  chooseQuantity: "스탠딩 매수 선택",
  allPrices: "지정석 보기",
  areaFull: "이 구역은 잔여 수량이 없습니다.",
  areaWaitNote: "취소표가 나오면 대기자에게 1매씩 예매 기회를 드립니다.",
  allotted: name => `${name} 전용 좌석도 예매할 수 있습니다.`,
  mixed: "전용 좌석은 다른 좌석과 따로 예매해야 합니다.",
  picked: (count, max) => `${max}석 중 ${count}석 선택`,
  enough: "더 선택할 수 없습니다. 먼저 선택한 좌석을 삭제해 주세요.",
  places: count => `${count}석`,
  taken: count => `선택 불가 ${count}석`,
  fewer: "매수 줄이기",
  more: "매수 늘리기",
  findBest: count => `${count}석 자동 배정`,
  legend: { yours: "내 좌석", held: "선점됨", sold: "판매 완료", waiting: "대기 순번" },
  states: {
    free: "예매 가능", held: "다른 고객이 선점 중", sold: "판매 완료", blocked: "판매 불가",
    chosen: "선택됨", yours: "내가 선점한 좌석", bought: "예매 완료", waiting: "예매 대기 중",
  },
  hold: count => `${count}석 선택 완료`,
  total: "총 결제 금액",
  pay: sum => `${sum} 결제하기`,
  paying: "결제가 진행 중입니다",
  toPay: "이내 결제",
  toDecide: "이내 예매",
  moreTime: "시간 연장",
  giveBack: "좌석 선택 취소",
  remove: "삭제",
  lost: "이미 선택된 좌석입니다",
  withdrawn: "판매가 중단된 좌석입니다",
  rowSeat: (row, seat) => `${row && `${row}열 `}${seat}번`,
  instead: seats => `대신 ${seats} 선택`,
  holdBest: (count, category) => `${category} 등급 ${count}석 자동 배정`,
  othersFree: "선택하신 나머지 좌석은 아직 예매할 수 있습니다.",
  lapsed: "결제 가능 시간이 지나 좌석 선점이 해제되었습니다.",
  over: "좌석 선점 시간이 끝났습니다. 결제를 마치셨다면 예매가 완료된 상태입니다.",
  noMoreTime: "더 이상 시간을 연장할 수 없습니다.",
  wait: () => "예매 대기 신청",
  takenNote: "취소표가 나오면 대기 순번대로 예매 기회를 드립니다.",
  drawnNote: "같은 등급의 취소표가 나오면 대기자 중 추첨으로 예매 기회를 드립니다.",
  waitAsGroup: (count, category) => `${category} ${count}매 ${count > 1 ? "연석 " : ""}대기 신청`,
  groupOf: (count, category) => `${category} ${count}매`,
  youWait: "예매 대기 내역",
  ahead: position => `대기 순번 #${position}`,
  stopWaiting: "대기 취소",
  offer: "예매 대기 좌석이 배정되었습니다",
  offerNote: "남은 시간 안에 결제하시면 예매가 완료됩니다.",
  take: sum => `${sum} 결제하기`,
  letGo: "배정 포기",
  bought: "예매한 좌석",
  timeLeft: time => `${time} 남음`,
  rowAt: row => `${row}열`,
  seatAt: (block, row, seat) => `${block} ${row}열 ${seat}번`,
  failures: {
    SEAT_TAKEN: "이미 선택된 좌석입니다.",
    SEAT_BLOCKED: "판매하지 않는 좌석입니다.",
    SEAT_GIVEN_BACK: "방금 선택을 취소한 좌석은 바로 다시 선택할 수 없습니다.",
    NOT_ENOUGH_SEATS: "잔여석이 부족합니다.",
    LIMIT_REACHED: "1인당 예매 한도를 초과했습니다.",
    SALE_NOT_OPEN: "예매 기간이 아닙니다.",
    SALE_PAUSED: "예매가 일시 중지되었습니다.",
    PRESALE_ONLY: "회원 선예매 기간입니다.",
    NOT_ADMITTED: "아직 입장 순서가 아니거나 좌석 선택 시간이 끝났습니다. 대기실에서 대기해 주세요.",
    SEAT_FREE: "지금 예매할 수 있는 좌석입니다. 좌석을 선택해 주세요.",
    ALREADY_HOLDER: "이미 선점했거나 예매한 좌석입니다.",
    ALREADY_WAITING: "이미 예매 대기를 신청한 좌석입니다.",
    NOT_WAITING: "이 좌석의 예매 대기 내역이 없습니다.",
    OLDER_NODES: "아직 이용할 수 없습니다. 잠시 후 다시 시도해 주세요.",
    WAITLIST_NOT_OPEN: "예매 대기 신청 기간이 아닙니다.",
    HOLD_EXPIRED: "결제 가능 시간이 지나 좌석 선점이 해제되었습니다.",
    HOLD_NOT_FOUND: "결제 가능 시간이 지나 좌석 선점이 해제되었습니다.",
    NOT_HOLDER: "다른 고객이 선점한 좌석입니다.",
    PAYMENT_IN_PROGRESS: "결제가 진행 중입니다.",
    ACCESS_CODE_INVALID: "이 공연에 사용할 수 없는 인증 코드입니다.",
    ACCESS_CODE_USED: "이미 사용된 인증 코드입니다.",
    ALLOTMENT_CLOSED: "지금은 예매할 수 없는 전용 좌석입니다.",
    ALLOTMENT_NOT_FOUND: "전용 좌석 배정이 변경되었습니다. 좌석을 다시 선택해 주세요.",
    OVERLOADED: "접속자가 많습니다. 잠시 후 다시 시도해 주세요.",
    PERFORMANCE_CANCELLED: "취소된 공연입니다.",
    PERFORMANCE_NOT_FOUND: "공연을 찾을 수 없습니다.",
    VENUE_NOT_FOUND: "공연장을 찾을 수 없습니다.",
    PERMISSION_DENIED: "이 예매에 사용할 수 없는 세션입니다. 페이지를 새로고침해 주세요.",
    UNAUTHENTICATED: "세션이 만료되었습니다. 페이지를 새로고침해 주세요.",
    TOKEN_EXPIRED: "세션이 만료되었습니다. 페이지를 새로고침해 주세요.",
  },
  failed: "오류가 발생했습니다. 잠시 후 다시 시도해 주세요.",
  tooOften: "시도 횟수를 초과했습니다.",
  retryIn: time => `${time} 후에 다시 시도해 주세요.`,
  buyFrom: time => `${time}부터 예매할 수 있습니다.`,
};

export type Language = "en" | "ko";

export const WORDS: Record<Language, Words> = { en, ko };

const formats = new Map<string, unknown>();

/** Makes a format only once: that is slow, and the panel is written four times a second. */
export function cacheFormat<Format>(key: string, make: () => Format): Format {
  if (!formats.has(key)) formats.set(key, make());
  return formats.get(key) as Format;
}

/** A length of time in the largest unit that says enough: "5 minutes", "5분". */
export function formatSpan(seconds: number, language: Language): string {
  const [unit, length] = seconds < 60 ? ["second", 1] : seconds < 5_400 ? ["minute", 60] : ["hour", 3_600];
  return new Intl.NumberFormat(language, { style: "unit", unit: String(unit), unitDisplay: "long" }).format(Math.ceil(seconds / Number(length)));
}

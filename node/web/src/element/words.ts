// Everything that the element says, in English and Korean.

import { groupDigits } from "../money.mjs";

export interface Words {
  map: string;
  loading: string;
  stillLoading: string;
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
  places(count: number): string;
  taken(count: number): string;
  fewer: string;
  more: string;
  findBest(count: number): string;
  /** Of how seats look. */
  legend: { yours: string; held: string; sold: string };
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
  othersFree: string;
  lapsed: string;
  over: string;
  noMoreTime: string;
  wait(count: number): string;
  takenNote: string;
  /** The same where the performance draws. */
  drawnNote: string;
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

const en: Words = {
  map: "Seat map. Arrow keys move, Enter opens a block or chooses a seat, Escape goes back.",
  loading: "Loading the hall",
  stillLoading: "The hall is slow to come. Still trying.",
  choose: "Choose a block to see its seats",
  wholeHall: "Whole hall",
  asMap: "Map",
  asList: "List",
  zoomIn: "Closer",
  zoomOut: "Further away",
  opens: time => `The sale opens on ${time}.`,
  saleOver: "The sale is over.",
  offline: "There is no connection. You see the seats as they were.",
  left: count => `${groupDigits(count)} left`,
  leftOf: (count, all) => `${groupDigits(count)} of ${groupDigits(all)} places left`,
  block: "Block",
  row: "Row",
  seat: "Seat",
  price: "Price",
  withFee: fee => `With the booking fee of ${fee}`,
  totalWithFees: "Total, with booking fees",
  wheelchair: "wheelchair place",
  places: count => (count === 1 ? "1 seat" : `${count} seats`),
  taken: count => `${count} taken`,
  fewer: "One seat fewer",
  more: "One seat more",
  findBest: count => (count === 1 ? "Find the best seat" : `Find the best ${count} together`),
  legend: { yours: "Yours", held: "Held, may come back", sold: "Sold" },
  states: {
    free: "free", held: "held, may come back", sold: "sold", blocked: "not for sale",
    chosen: "chosen", yours: "held for you", bought: "yours", waiting: "you wait for it",
  },
  hold: count => (count === 1 ? "Hold this seat" : `Hold these ${count} seats`),
  total: "Total",
  pay: sum => `Pay ${sum}`,
  paying: "Your payment is under way",
  toPay: "to pay",
  toDecide: "to decide",
  moreTime: "More time",
  giveBack: "Give the seats back",
  remove: "Remove",
  lost: "Somebody else was faster",
  withdrawn: "Not for sale any more",
  rowSeat: (row, seat) => `${row} ${seat}`.trim(),
  instead: seats => `Take ${seats} instead`,
  othersFree: "Your other seats are still free.",
  lapsed: "Your time was up, and the seats went back.",
  over: "The time for your seats is over. If you have paid for them, they are yours.",
  noMoreTime: "There is no more time to give.",
  wait: count => (count === 1 ? "Wait for it" : "Wait for them"),
  takenNote: "If it comes back, it is offered to the first in line.",
  drawnNote: "If a seat at this price comes back, one of all who wait for such a seat is drawn.",
  youWait: "You are waiting for",
  ahead: position => (position === 1 ? "you are next" : `${position - 1} ahead of you`),
  stopWaiting: "Stop waiting",
  offer: "The seat you waited for is free",
  offerNote: "It is held for you until the time is up.",
  take: sum => `Take it for ${sum}`,
  letGo: "Let it go",
  bought: "These seats are yours",
  timeLeft: time => `${time} left`,
  rowAt: row => `Row ${row}`,
  seatAt: (block, row, seat) => `${block}, row ${row}, seat ${seat}`,
  failures: {
    SEAT_TAKEN: "Somebody else has these seats.",
    SEAT_BLOCKED: "These seats are not for sale.",
    SEAT_GIVEN_BACK: "You gave these seats back a moment ago. Others may have them first.",
    NOT_ENOUGH_SEATS: "There are not so many seats left.",
    LIMIT_REACHED: "That is more than one person may have.",
    SALE_NOT_OPEN: "The sale is not open.",
    SALE_PAUSED: "The sale is interrupted for a while.",
    PRESALE_ONLY: "Only members may buy now.",
    SEAT_FREE: "This seat is free now: choose it.",
    ALREADY_HOLDER: "You have this seat already.",
    ALREADY_WAITING: "You are in line for this seat already.",
    NOT_WAITING: "You are not in line for this seat any more.",
    WAITLIST_NOT_OPEN: "There is no line for seats now.",
    HOLD_EXPIRED: "Your time was up, and the seats went back.",
    HOLD_NOT_FOUND: "Your time was up, and the seats went back.",
    NOT_HOLDER: "Somebody else has these seats.",
    PAYMENT_IN_PROGRESS: "Your payment is under way.",
    OVERLOADED: "Very many people want seats right now. Try again in a moment.",
    PERFORMANCE_CANCELLED: "This performance does not take place.",
    PERFORMANCE_NOT_FOUND: "There is no such performance.",
    VENUE_NOT_FOUND: "There is no such hall.",
    PERMISSION_DENIED: "Your session is for something else. Load the page again.",
    UNAUTHENTICATED: "Your session is over. Load the page again.",
    TOKEN_EXPIRED: "Your session is over. Load the page again.",
  },
  failed: "That did not work. Try again in a moment.",
  tooOften: "You have done this too often.",
  retryIn: time => `Try again in ${time}.`,
  buyFrom: time => `You can buy from ${time} on.`,
};

const ko: Words = {
  map: "좌석 배치도. 화살표 키로 이동하고, Enter로 구역을 열거나 좌석을 선택하고, Escape로 돌아갑니다.",
  loading: "공연장을 불러오는 중",
  stillLoading: "공연장을 불러오는 데 시간이 걸리고 있습니다. 계속 시도합니다.",
  choose: "구역을 누르면 좌석이 보입니다",
  wholeHall: "전체 보기",
  asMap: "배치도",
  asList: "목록",
  zoomIn: "확대",
  zoomOut: "축소",
  opens: time => `${time}에 예매가 시작됩니다.`,
  saleOver: "예매가 끝났습니다.",
  offline: "연결이 끊겼습니다. 마지막으로 확인한 좌석 상태입니다.",
  left: count => `${groupDigits(count)}석`,
  leftOf: (count, all) => `전체 ${groupDigits(all)}석 중 ${groupDigits(count)}석 남음`,
  block: "구역",
  row: "열",
  seat: "번호",
  price: "가격",
  withFee: fee => `예매 수수료 ${fee} 포함`,
  totalWithFees: "합계(예매 수수료 포함)",
  wheelchair: "휠체어석",
  places: count => `${count}석`,
  taken: count => `선택 불가 ${count}석`,
  fewer: "한 자리 줄이기",
  more: "한 자리 늘리기",
  findBest: count => (count === 1 ? "가장 좋은 자리 찾기" : `나란히 ${count}석 찾기`),
  legend: { yours: "내 좌석", held: "선택 중, 다시 나올 수 있음", sold: "판매 완료" },
  states: {
    free: "선택 가능", held: "다른 분이 선택 중, 다시 나올 수 있음", sold: "판매 완료", blocked: "판매하지 않음",
    chosen: "선택함", yours: "내가 잡은 자리", bought: "내 좌석", waiting: "대기 중",
  },
  hold: count => `${count}석 선택 완료`,
  total: "합계",
  pay: sum => `${sum} 결제`,
  paying: "결제가 진행 중입니다",
  toPay: "안에 결제",
  toDecide: "안에 결정",
  moreTime: "시간 연장",
  giveBack: "좌석 돌려주기",
  remove: "빼기",
  lost: "방금 다른 분이 선택했습니다",
  withdrawn: "판매가 중단된 좌석입니다",
  rowSeat: (row, seat) => `${row && `${row}열 `}${seat}번`,
  instead: seats => `대신 ${seats} 선택`,
  othersFree: "나머지 좌석은 아직 비어 있습니다.",
  lapsed: "시간이 지나 좌석이 반환되었습니다.",
  over: "좌석을 잡아 둔 시간이 끝났습니다. 이미 결제했다면 내 좌석입니다.",
  noMoreTime: "시간을 더 연장할 수 없습니다.",
  wait: () => "기다리기",
  takenNote: "자리가 다시 나오면 맨 앞의 분에게 제안됩니다.",
  drawnNote: "같은 등급의 자리가 다시 나오면 기다리는 모든 분 중에서 추첨합니다.",
  youWait: "기다리는 좌석",
  ahead: position => (position === 1 ? "바로 다음 차례" : `앞에 ${position - 1}명`),
  stopWaiting: "그만 기다리기",
  offer: "기다리던 자리가 나왔습니다",
  offerNote: "시간이 끝날 때까지 자리를 잡아 두었습니다.",
  take: sum => `${sum}에 받기`,
  letGo: "받지 않기",
  bought: "내 좌석입니다",
  timeLeft: time => `${time} 남음`,
  rowAt: row => `${row}열`,
  seatAt: (block, row, seat) => `${block} ${row}열 ${seat}번`,
  failures: {
    SEAT_TAKEN: "다른 분이 선택한 좌석입니다.",
    SEAT_BLOCKED: "판매하지 않는 좌석입니다.",
    SEAT_GIVEN_BACK: "방금 돌려준 좌석입니다. 다른 분에게 먼저 기회가 있습니다.",
    NOT_ENOUGH_SEATS: "남은 좌석이 부족합니다.",
    LIMIT_REACHED: "한 사람이 가질 수 있는 수를 넘었습니다.",
    SALE_NOT_OPEN: "지금은 판매하지 않습니다.",
    SALE_PAUSED: "판매가 잠시 중단되었습니다.",
    PRESALE_ONLY: "지금은 회원만 구매할 수 있습니다.",
    SEAT_FREE: "지금 비어 있는 좌석입니다. 선택하세요.",
    ALREADY_HOLDER: "이미 내 좌석입니다.",
    ALREADY_WAITING: "이미 대기 중인 좌석입니다.",
    NOT_WAITING: "더 이상 대기 중이 아닙니다.",
    WAITLIST_NOT_OPEN: "지금은 대기할 수 없습니다.",
    HOLD_EXPIRED: "시간이 지나 좌석이 반환되었습니다.",
    HOLD_NOT_FOUND: "시간이 지나 좌석이 반환되었습니다.",
    NOT_HOLDER: "다른 분이 선택한 좌석입니다.",
    PAYMENT_IN_PROGRESS: "결제가 진행 중입니다.",
    OVERLOADED: "지금 이용자가 매우 많습니다. 잠시 후 다시 시도하세요.",
    PERFORMANCE_CANCELLED: "취소된 공연입니다.",
    PERFORMANCE_NOT_FOUND: "그런 공연이 없습니다.",
    VENUE_NOT_FOUND: "그런 공연장이 없습니다.",
    PERMISSION_DENIED: "이 세션으로는 할 수 없습니다. 페이지를 다시 불러오세요.",
    UNAUTHENTICATED: "세션이 끝났습니다. 페이지를 다시 불러오세요.",
    TOKEN_EXPIRED: "세션이 끝났습니다. 페이지를 다시 불러오세요.",
  },
  failed: "처리하지 못했습니다. 잠시 후 다시 시도하세요.",
  tooOften: "너무 여러 번 시도했습니다.",
  retryIn: time => `${time} 후에 다시 시도하세요.`,
  buyFrom: time => `${time}부터 구매할 수 있습니다.`,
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

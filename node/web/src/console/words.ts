// Everything that the console says, in English and Korean.

import type { Language } from "../element/words";

/** Texts by the names that the API has for something. */
type Named = Record<string, string>;

/** So many of the seats that are looked at. */
const them = (some: number, all: number): string => (all === 1 ? "it" : some === all ? `all ${some.toLocaleString("en")}` : `${some.toLocaleString("en")} of them`);

const en = {
  title: "earlybird: sales", other: "ko", otherName: "한국어",
  whoAreYou: "Who are you?", yourToken: "Your token, with the role admin", openConsole: "Open the console",
  pages: "Pages", sales: "Sales", nodes: "Nodes", allSales: "All sales", noAnswer: (why: string) => `The node does not answer: ${why}`,
  seconds: (count: number) => `${count} s`, secondsAgo: (count: number) => `${count} s ago`, now: "now", aSecond: "a second", close: "Close", keep: "Leave it as it is",
  states: { SOLD: "Sold", PAYING: "Being paid", HELD: "Held", FREE: "Free", BLOCKED: "Blocked" } as Named,
  inState: (count: string, state: string) => `${count} ${state.toLowerCase()}`,

  // All sales.
  nothingOnSale: "Nothing is on sale.", longWork: "Work that takes longer", earlierWork: "Earlier work", over: "Over", earlierPerformances: "Earlier performances",
  byHand: "Done by hand", nothingYet: "Nothing yet.", earlierCalls: "Earlier changes", when: "When", who: "Who", what: "What", about: "About", outcome: "Outcome", done: "done",
  sold: (count: string) => `${count} sold`, left: (count: string) => `${count} left`, soldOut: "Sold out", cancelled: "Cancelled", saleClosed: "Sale closed", paused: "Paused",
  opens: (time: string) => `Opens ${time}`,

  // One sale: its hall and its numbers.
  looks: { state: "State", demand: "Demand", price: "Price" }, wholeHall: "Whole hall",
  askedFor: "Asked for", never: "never", range: (from: string, to: string) => `${from} to ${to}`, times: "times",
  members: "Members", everyone: "Everyone", refused: "Refused", inLine: "In line for a seat", people: (count: number): string => (count === 1 ? "person" : "people"),
  answeredIn: "Answered in", slowest: (ms: string) => `ms, 1 in 100 over ${ms}`, moneyKept: "Money, less refunds",
  price: "Price", seatsLeft: "Left", money: "Money", refusedBecause: "Refused because", nobodyRefused: "nobody is refused", sellsThis: " sells this show",
  node: "Node", commands: "Commands a second", inMemory: "Shows in memory", leaseLeft: "Lease left", silent: "does not answer",

  // What is found.
  find: "Find seats, a buyer or an order", notFound: "There is no such seat or order, and no buyer of this name has any.",
  seatExample: (name: string) => `Seats are found by block, row and number, as “${name}”, and a whole row without the number.`, listPrice: (sum: string) => `list price ${sum}`,
  seat: (number: string) => `seat ${number}`, seatsFrom: (count: string, from: string, to: string) => `${count} seats from ${from} to ${to}`,
  place: (block: string, row: string, seats: string) => `${block}, row ${row}, ${seats}`,
  block: (some: number, all: number) => `Take ${them(some, all)} out of the sale`, unblock: (some: number, all: number) => `Sell ${them(some, all)} again`,
  waits: "Waits", waitsFor: (seat: string, place: string) => ` for ${seat}, as number ${place} in line`,
  holds: "Holds", isOffered: "Is offered", isPayingFor: "Is paying for", until: (time: string) => `until ${time}`,
  order: (number: string) => `Order ${number}`,
  orderOf: (buyer: string, seats: number, sum: string, state: string) => ` of ${buyer}: ${seats === 1 ? "1 seat" : `${seats} seats`}, ${sum}, ${state}`,
  orders: {
    PAYING: "is being paid", PAID: "paid", DECLINED: "declined", REFUNDING: "refund under way", PARTIALLY_REFUNDED: "partly refunded", REFUNDED: "refunded", AWAITING_DEPOSIT: "waits for a deposit",
  } as Named,
  needsAccount: "its refund waits for an account", bankCode: "Bank code", accountNumber: "Account number", accountHolder: "Name of its holder",
  cancelDeposit: "Cancel the order", cancelDepositNow: "Close the account and release the seats",
  nameAccount: "Name the account", sendThere: "Send the money there", refundSeat: "Refund this seat", refundOrder: "Refund the order", giveBack: (sum: string) => `Give ${sum} back`,

  // What has happened.
  historyOf: { seat: "History of this seat", buyer: "History of this buyer", order: "History of this order" }, laterChanges: "What came then",
  countSeats: (count: string) => `${count} seats`, by: (name: string) => `by ${name}`,
  changes: {
    HELD: "Held", OFFERED: "Offered", EXTENDED: "Got more time", RELEASED: "Given back", LAPSED: "Time was up", PAYING: "Payment begun", AWAITING_DEPOSIT: "Waits for a deposit",
    PAID: "Paid", DECLINED: "Payment declined", REFUNDING: "Refund begun", REFUND_ACCOUNT_GIVEN: "Account named for the refund", REFUNDED: "Refunded", REFUND_FAILED: "Refund refused",
    WAITING: "Joined the line", LEFT: "Left the line", BLOCKED: "Taken out of the sale", UNBLOCKED: "Put back into the sale", CANCELLED: "Performance cancelled",
    CANCELLING_DEPOSIT: "Cancellation of the order begun", RESTING: "Came back, and rests", FREED: "Free again",
  } as Named,

  // How a sale is changed.
  pause: "Pause the sale", resume: "Resume the sale", pauseNow: "Pause it", holdsWait: "Holds keep their time until it goes on", pausedFor: (time: string) => `Paused for ${time}`,
  pauseNote: (holdsWait: boolean) => `Nobody can take a seat. ${holdsWait ? "Holds keep their time" : "Holds end as usual"}, and payments go on.`,
  changeTerms: "Change the terms", terms: "Terms", termsNote: (timeZone: string, currency: string) => `They count from the next command on. Times are those of ${timeZone}, and amounts are in ${currency}. A hold keeps its price, and an order its refunds.`, save: "Save the changes",
  noSuchTime: (time: string, timeZone: string) => `${time} does not exist in ${timeZone}. Clocks skip some times when they go forward.`,
  noAmount: (currency: string, decimals: number, example: string) =>
    `write an amount in ${currency} without grouping, with ${decimals ? `a point and at most ${decimals}` : "no"} decimals, such as ${example}.`,
  displayName: "Name", begins: "Begins", generalSale: "The sale", presaleFor: (grades: string) => `The presale for ${grades}`,
  phaseOpens: (phase: string) => `${phase} opens`, phaseCloses: (phase: string) => `${phase} closes`, priceOf: (category: string, ticketType: string) => `Price of ${category}${ticketType && `, ${ticketType}`}`, bookingFee: "Booking fee",

  // The end of a sale.
  cancelledAt: (time: string, who: string) => `Cancelled ${time}${who && ` by ${who}`}`, cancel: "Cancel this performance", askCancel: (name: string) => `Cancel ${name}?`,
  loss: (seats: number, sum: string) =>
    `Its sale ends at once, for good. ${seats === 1 ? "1 sold seat is" : `${seats.toLocaleString("en")} sold seats are`} refunded in full${sum && `, about ${sum}`}. This cannot be undone.`,
  why: "Why, in words that buyers may read", cancelNow: "Cancel it, and refund everybody",

  // Work that takes long.
  jobs: {
    "performance-cancellation": about => `Refund the orders of ${about.performance}`, birthday: about => `Give birthday coupons of ${about.date}`,
    reconcile: () => "Compare the orders with the payment provider's books", "coupon-expiry": () => "End coupons whose date has passed",
    "issue-coupons": about => `Give coupons of ${about.campaign}`, "buyer-erasure": () => "Forget a buyer",
  } as Record<string, (about: Named) => string>,
  jobStates: { PENDING: "waits", SUCCEEDED: "done", FAILED: "failed", CANCELLED: "stopped" } as Named,
  soFar: (count: string) => `${count} so far`, countOf: (count: string, all: string) => `${count} of ${all}`, doneBy: (done: string, node: string) => `${done} by ${node}`,
  stateAfter: (state: string, done: string) => `${state} after ${done}`, stopping: "is being stopped", stop: "Stop", retry: "Try again", stopNow: "Stop it", goOn: "Let it go on",
  askStopRefunds: "Stop it? Whoever has no refund yet gets none until somebody tries again.", askStop: "Stop it? What it did stays done.",

  // The nodes.
  nodeStates: { ACTIVE: "sells", DRAINING: "gives its shows away", DEAD: "gone" } as Named,
  countNodes: (count: number) => (count === 1 ? "One node" : `${count} nodes`), shareOfShows: "Share of shows", whoSellsWhat: "Who sells what", performance: "Performance", waiters: "In line",
  moveIt: "Move it", morePerformances: "Further performances", nobody: "nobody", staysThere: " (stays there)", move: "Move", anotherNode: (performance: string) => `Another node for ${performance}`,
  drain: "Empty it", undrain: "Take it back", drainNow: (node: string) => `Empty ${node}`, draining: (node: string) => `${node} is being emptied.`,
  askDrain: (node: string) => `${node} gives all its shows to the others, and gets no more until you take it back or it starts again. Sales go on.`,
  undrained: (node: string) => `${node} may sell again. It gets its share with the next sharing out.`,
  balance: "Share the work out anew", isBalanced: "The work is shared out evenly already.", moveThem: "Move them", moving: "Shows are being moved.",
  askBalance: (count: string, nodes: string) => `${count} groups of shows would move: ${nodes}.`, nodeShare: (node: string, from: string, to: string) => `${node} from ${from} to ${to}`,
  movesTo: (performance: string, node: string) => `${performance} moves to ${node}.`, sellsNow: (performance: string, node: string) => `${node} sells ${performance} now.`,
  moved: (moved: string, failed: string, why: string) => `${moved} groups of shows have moved${failed && `, ${failed} could not: ${why}`}.`,

  /** Why something was refused. */
  reasons: {
    SEAT_TAKEN: "the seat was taken", NOT_ENOUGH_SEATS: "too few together", LIMIT_REACHED: "over the limit", OVERLOADED: "too busy, try again",
    SALE_NOT_OPEN: "the sale was not open", PRESALE_ONLY: "for members only", SEAT_GIVEN_BACK: "given back a moment ago", PAYMENT_DECLINED: "the payment was declined",
    PERFORMANCE_CANCELLED: "it is cancelled", SALE_PAUSED: "the sale was paused", SEAT_BLOCKED: "the seat is not for sale", SEAT_NOT_FREE: "a seat is not free",
    SEAT_NOT_BLOCKED: "a seat is for sale already", PERFORMANCE_NOT_FOUND: "there is no such performance", SHOW_NOT_FOUND: "there is no such show",
    ORDER_NOT_FOUND: "there is no such order", ORDER_STATE: "the order is not paid", NOT_HOLDER: "it is somebody else's", PERMISSION_DENIED: "the token is not for that",
    REFUND_ACCOUNT_REQUIRED: "an account is needed", REFUND_NOT_ALLOWED: "refunds are not allowed", REFUND_DEADLINE_PASSED: "too late for a refund", REFUND_FAILED: "the refund failed",
    INVALID_FEE: "the fee is wrong", JOB_NOT_FOUND: "there is no such work", NODE_NOT_FOUND: "there is no such node", NODE_NOT_ACTIVE: "the node takes no shows",
    LAST_NODE: "it is the last node", REBALANCE_IN_PROGRESS: "shows are being moved already", COORDINATOR_CHANGED: "another node leads now, try again", SALE_NOT_PAUSED: "the sale is not paused",
    ETAG_MISMATCH: "somebody else has changed it, open it again", OLDER_NODES: "some nodes are of an older release",
  } as Named,
};

export type Words = typeof en;

const ko: Words = {
  title: "earlybird: 판매 현황", other: "en", otherName: "English",
  whoAreYou: "누구신가요?", yourToken: "admin 역할이 있는 토큰", openConsole: "콘솔 열기",
  pages: "페이지", sales: "판매", nodes: "노드", allSales: "모든 판매", noAnswer: why => `노드가 응답하지 않습니다: ${why}`,
  seconds: count => `${count}초`, secondsAgo: count => `${count}초 전`, now: "지금", aSecond: "/초", close: "닫기", keep: "그대로 두기",
  states: { SOLD: "판매", PAYING: "결제 중", HELD: "선택 중", FREE: "남음", BLOCKED: "판매 제외" },
  inState: (count, state) => `${state} ${count}석`,

  nothingOnSale: "판매 중인 공연이 없습니다.", longWork: "오래 걸리는 작업", earlierWork: "이전 작업", over: "끝난 공연", earlierPerformances: "이전 공연",
  byHand: "직접 한 작업", nothingYet: "아직 없습니다.", earlierCalls: "이전 변경", when: "시각", who: "누가", what: "작업", about: "대상", outcome: "결과", done: "완료",
  sold: count => `${count}석 판매`, left: count => `${count}석 남음`, soldOut: "매진", cancelled: "취소됨", saleClosed: "판매 종료", paused: "일시 중지",
  opens: time => `${time} 오픈`,

  looks: { state: "상태", demand: "수요", price: "가격" }, wholeHall: "전체 보기",
  askedFor: "요청", never: "없음", range: (from, to) => `${from}~${to}`, times: "회",
  members: "회원", everyone: "전체", refused: "거절", inLine: "좌석 대기", people: () => "명",
  answeredIn: "응답 시간", slowest: ms => `ms, 100건 중 1건은 ${ms} 초과`, moneyKept: "매출(환불 제외)",
  price: "등급", seatsLeft: "남음", money: "금액", refusedBecause: "거절 이유", nobodyRefused: "거절 없음", sellsThis: " 이 공연을 판매",
  node: "노드", commands: "초당 명령", inMemory: "메모리의 공연", leaseLeft: "남은 임대", silent: "응답 없음",

  find: "좌석, 구매자, 주문 찾기", notFound: "그런 좌석이나 주문이 없고, 그 이름의 구매자가 가진 것도 없습니다.",
  seatExample: name => `좌석은 ‘${name}’처럼 구역, 열, 번호로 찾고, 번호를 빼면 열 전체를 찾습니다.`, listPrice: sum => `정가 ${sum}`,
  seat: number => `${number}번`, seatsFrom: (count, from, to) => `${from}번부터 ${to}번까지 ${count}석`,
  place: (block, row, seats) => `${block} ${row}열 ${seats}`,
  block: (some, all) => (all === 1 ? "판매에서 제외" : `${some}석을 판매에서 제외`), unblock: (some, all) => (all === 1 ? "다시 판매" : `${some}석을 다시 판매`),
  waits: "대기", waitsFor: (seat, place) => `: ${seat}, ${place}번째`,
  holds: "선택 중", isOffered: "제안받음", isPayingFor: "결제 중", until: time => `${time}까지`,
  order: number => `주문 ${number}`,
  orderOf: (buyer, seats, sum, state) => `, ${buyer}: ${seats}석, ${sum}, ${state}`,
  orders: { PAYING: "결제 중", PAID: "결제 완료", DECLINED: "결제 거절", REFUNDING: "환불 중", PARTIALLY_REFUNDED: "일부 환불", REFUNDED: "환불 완료", AWAITING_DEPOSIT: "입금 대기" },
  needsAccount: "환불 계좌 대기", bankCode: "은행 코드", accountNumber: "계좌번호", accountHolder: "예금주",
  cancelDeposit: "주문 취소", cancelDepositNow: "입금 계좌를 닫고 좌석 반환",
  nameAccount: "계좌 입력", sendThere: "이 계좌로 보내기", refundSeat: "이 좌석 환불", refundOrder: "주문 환불", giveBack: sum => `${sum} 환불`,

  historyOf: { seat: "이 좌석의 기록", buyer: "이 구매자의 기록", order: "이 주문의 기록" }, laterChanges: "이후 기록",
  countSeats: count => `${count}석`, by: name => `처리: ${name}`,
  changes: {
    HELD: "선택", OFFERED: "제안", EXTENDED: "시간 연장", RELEASED: "반환", LAPSED: "시간 초과", PAYING: "결제 시작", AWAITING_DEPOSIT: "입금 대기",
    PAID: "결제 완료", DECLINED: "결제 거절", REFUNDING: "환불 시작", REFUND_ACCOUNT_GIVEN: "환불 계좌 입력", REFUNDED: "환불 완료", REFUND_FAILED: "환불 거절",
    WAITING: "대기 시작", LEFT: "대기 취소", BLOCKED: "판매에서 제외", UNBLOCKED: "다시 판매", CANCELLED: "공연 취소",
    CANCELLING_DEPOSIT: "주문 취소 시작", RESTING: "돌아와 잠시 쉼", FREED: "다시 판매 가능",
  },

  pause: "판매 일시 중지", resume: "판매 재개", pauseNow: "중지하기", holdsWait: "재개할 때까지 선택한 좌석의 시간을 멈춤", pausedFor: time => `${time}째 일시 중지`,
  pauseNote: holdsWait => `아무도 좌석을 선택할 수 없습니다. 선택한 좌석의 시간은 ${holdsWait ? "멈추고" : "그대로 흐르고"}, 결제는 계속됩니다.`,
  changeTerms: "조건 변경", terms: "조건", termsNote: (timeZone, currency) => `다음 명령부터 적용됩니다. 시각은 ${timeZone}, 금액은 ${currency} 기준입니다. 이미 선택한 좌석의 가격과 주문의 환불 조건은 그대로입니다.`, save: "변경 저장",
  noSuchTime: (time, timeZone) => `${timeZone}에는 ${time} 시각이 없습니다. 서머타임이 시작될 때는 일부 시각을 건너뜁니다.`,
  noAmount: (currency, decimals, example) => `${currency} 금액을 쉼표 없이 ${decimals ? `소수점 아래 ${decimals}자리까지` : "정수로"} 입력하세요. 예: ${example}`,
  displayName: "이름", begins: "시작", generalSale: "일반 판매", presaleFor: grades => `${grades} 선예매`,
  phaseOpens: phase => `${phase} 시작`, phaseCloses: phase => `${phase} 종료`, priceOf: (category, ticketType) => `${category}${ticketType && `, ${ticketType}`} 가격`, bookingFee: "예매 수수료",

  cancelledAt: (time, who) => `${time} 취소됨${who && ` (${who})`}`, cancel: "이 공연 취소", askCancel: name => `${name} 공연을 취소할까요?`,
  loss: (seats, sum) => `판매가 곧바로 완전히 끝납니다. 판매된 ${seats.toLocaleString("ko")}석을 전액 환불합니다${sum && `(약 ${sum})`}. 되돌릴 수 없습니다.`,
  why: "이유(구매자에게 보입니다)", cancelNow: "취소하고 모두 환불",

  jobs: {
    "performance-cancellation": about => `${about.performance} 주문 환불`, birthday: about => `${about.date} 생일 쿠폰 지급`,
    reconcile: () => "주문과 결제사 장부 비교", "coupon-expiry": () => "기한이 지난 쿠폰 종료",
    "issue-coupons": about => `${about.campaign} 쿠폰 지급`, "buyer-erasure": () => "구매자 정보 삭제",
  },
  jobStates: { PENDING: "대기 중", SUCCEEDED: "완료", FAILED: "실패", CANCELLED: "중단됨" },
  soFar: count => `지금까지 ${count}건`, countOf: (count, all) => `${all}건 중 ${count}건`, doneBy: (done, node) => `${done}, ${node}`,
  stateAfter: (state, done) => `${state}: ${done}`, stopping: "중단하는 중", stop: "중단", retry: "다시 시도", stopNow: "중단하기", goOn: "계속하기",
  askStopRefunds: "중단할까요? 아직 환불받지 못한 분은 누군가 다시 시도할 때까지 받지 못합니다.", askStop: "중단할까요? 이미 한 일은 그대로 남습니다.",

  nodeStates: { ACTIVE: "판매 중", DRAINING: "공연을 넘기는 중", DEAD: "없음" },
  countNodes: count => `노드 ${count}개`, shareOfShows: "공연 비율", whoSellsWhat: "공연별 노드", performance: "공연", waiters: "대기",
  moveIt: "옮기기", morePerformances: "공연 더 보기", nobody: "없음", staysThere: " (고정)", move: "이동", anotherNode: performance => `${performance}: 다른 노드`,
  drain: "비우기", undrain: "다시 쓰기", drainNow: node => `${node} 비우기`, draining: node => `${node}: 비우는 중입니다.`,
  askDrain: node => `${node}의 공연을 모두 다른 노드로 넘깁니다. 다시 쓰거나 다시 시작할 때까지 공연을 받지 않습니다. 판매는 계속됩니다.`,
  undrained: node => `${node}: 다시 판매할 수 있습니다. 다음에 작업을 나눌 때 제 몫을 받습니다.`,
  balance: "작업 다시 나누기", isBalanced: "작업이 이미 고르게 나뉘어 있습니다.", moveThem: "옮기기", moving: "공연을 옮기는 중입니다.",
  askBalance: (count, nodes) => `공연 묶음 ${count}개를 옮깁니다: ${nodes}.`, nodeShare: (node, from, to) => `${node} ${from} → ${to}`,
  movesTo: (performance, node) => `${performance}: ${node} 노드로 옮기는 중입니다.`, sellsNow: (performance, node) => `${performance}: 이제 ${node} 노드가 판매합니다.`,
  moved: (moved, failed, why) => `공연 묶음 ${moved}개를 옮겼습니다${failed && `. ${failed}개는 옮기지 못했습니다: ${why}`}.`,

  reasons: {
    SEAT_TAKEN: "이미 선택된 좌석", NOT_ENOUGH_SEATS: "나란한 좌석 부족", LIMIT_REACHED: "한도 초과", OVERLOADED: "이용자가 많음, 다시 시도",
    SALE_NOT_OPEN: "판매 시간이 아님", PRESALE_ONLY: "회원 전용", SEAT_GIVEN_BACK: "방금 돌려준 좌석", PAYMENT_DECLINED: "결제 거절",
    PERFORMANCE_CANCELLED: "취소된 공연", SALE_PAUSED: "판매 일시 중지", SEAT_BLOCKED: "판매하지 않는 좌석", SEAT_NOT_FREE: "비어 있지 않은 좌석이 있음",
    SEAT_NOT_BLOCKED: "이미 판매 중인 좌석이 있음", PERFORMANCE_NOT_FOUND: "그런 공연이 없음", SHOW_NOT_FOUND: "그런 작품이 없음",
    ORDER_NOT_FOUND: "그런 주문이 없음", ORDER_STATE: "결제 완료된 주문이 아님", NOT_HOLDER: "다른 분의 것", PERMISSION_DENIED: "이 토큰으로는 할 수 없음",
    REFUND_ACCOUNT_REQUIRED: "환불 계좌가 필요함", REFUND_NOT_ALLOWED: "환불할 수 없음", REFUND_DEADLINE_PASSED: "환불 기한이 지남", REFUND_FAILED: "환불 실패",
    INVALID_FEE: "잘못된 수수료", JOB_NOT_FOUND: "그런 작업이 없음", NODE_NOT_FOUND: "그런 노드가 없음", NODE_NOT_ACTIVE: "공연을 받지 않는 노드",
    LAST_NODE: "마지막 노드", REBALANCE_IN_PROGRESS: "이미 공연을 옮기는 중", COORDINATOR_CHANGED: "이끄는 노드가 바뀜, 다시 시도", SALE_NOT_PAUSED: "중지되지 않은 판매",
    ETAG_MISMATCH: "다른 분이 변경함, 다시 열어 보세요", OLDER_NODES: "이전 버전의 노드가 있음",
  },
};

export const WORDS: Record<Language, Words> = { en, ko };

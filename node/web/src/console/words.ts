// Everything that the console says, in English and Korean.

import type { Language } from "../element/words";

/** Texts by the names that the API has for something. */
type Named = Record<string, string>;

/** Names `some` of the `all` selected seats. */
const nameSeats = (some: number, all: number): string => (all === 1 ? "seat" : some === 1 ? "1 seat" : `${some.toLocaleString("en")} seats`);

const en = {
  title: "earlybird console", other: "ko", otherName: "한국어",
  whoAreYou: "Sign in", yourToken: "Access token or API key", openConsole: "Sign in",
  pages: "Pages", sales: "Performances", waitingRooms: "Waiting rooms", nodes: "Nodes", allSales: "All performances", noAnswer: (why: string) => `Could not load this page: ${why}`,
  seconds: (count: number) => `${count} s`, secondsAgo: (count: number) => `${count} s ago`, now: "now", aSecond: "per second", close: "Close", keep: "Go back",
  states: { SOLD: "Sold", PAYING: "In payment", HELD: "Held", FREE: "Available", ALLOTTED: "In allotments", BLOCKED: "Blocked" } as Named,
  inState: (count: string, state: string) => `${count} ${state.toLowerCase()}`,

  // All sales.
  searchPerformances: "Search performances by name, ID or venue", noMatches: "No performances match your search.",
  nothingOnSale: "No upcoming performances.", longWork: "Background jobs", earlierWork: "Show older jobs", over: "Past performances", earlierPerformances: "Show older performances",
  byHand: "Admin log", nothingYet: "No entries yet.", earlierCalls: "Show older entries", when: "Time", who: "User", what: "Action", about: "Details", outcome: "Result", done: "Succeeded",
  sold: (count: string) => `${count} sold`, left: (count: string) => `${count} available`, soldOut: "Sold out", cancelled: "Cancelled", saleClosed: "Sales closed", paused: "Sales paused",
  opens: (time: string) => `On sale from ${time}`,

  // One sale: its hall and its numbers.
  looks: { state: "Status", demand: "Demand", price: "Price" }, wholeHall: "Whole venue",
  askedFor: "Requests per seat", never: "0", range: (from: string, to: string) => `${from} to ${to}`,
  members: "Presale", everyone: "General sale", refused: "Rejected requests", inLine: "Waitlist", people: (count: number): string => (count === 1 ? "person" : "people"),
  answeredIn: "Median latency", slowest: (ms: string) => `ms, p99 ${ms} ms`, moneyKept: "Sales after refunds",
  price: "Category", seatsLeft: "Available", money: "Net sales", refusedBecause: "Rejection reason", nobodyRefused: "No rejections", sellsThis: " (owner)",
  node: "Node", commands: "Commands/s", inMemory: "Loaded performances", leaseLeft: "Lease remaining", silent: "Not responding",

  // What is found.
  find: "Search by name, reference, seat or order", moreMatches: "More orders may match. Narrow the search to see them.", notFound: "No matching seat, order or buyer.",
  seatExample: (name: string) => `To find a seat, enter its block, row and number, such as “${name}”. Omit the number to select the whole row.`, listPrice: (sum: string) => `list price ${sum}`,
  seat: (number: string) => `seat ${number}`, seatsFrom: (count: string, from: string, to: string) => `${count} seats from ${from} to ${to}`,
  place: (block: string, row: string, seats: string) => `${block}, row ${row}, ${seats}`,
  entries: (area: string, numbers: string) => `${area}, entry number ${numbers}`, ofAll: (count: string) => `of ${count} places`,
  block: (some: number, all: number) => `Block ${nameSeats(some, all)}`, unblock: (some: number, all: number) => `Unblock ${nameSeats(some, all)}`,
  waits: "On the waitlist", waitsFor: (seat: string, place: string) => ` for ${seat}, position ${place}`,
  holds: "Holding", isOffered: "Waitlist offer for", isPayingFor: "Paying for", until: (time: string) => `until ${time}`,
  order: (number: string) => `Order ${number}`,
  orderOf: (buyer: string, seats: number, sum: string, state: string) => ` by ${buyer}: ${seats === 1 ? "1 seat" : `${seats} seats`}, ${sum}, ${state}`,
  orders: {
    PAYING: "payment pending", PAID: "paid", DECLINED: "declined", REFUNDING: "refund pending", PARTIALLY_REFUNDED: "partially refunded", REFUNDED: "refunded", AWAITING_DEPOSIT: "awaiting bank transfer",
  } as Named,
  orderList: "Orders", noOrders: "No orders yet.", olderOrders: "Show older orders",
  orderColumns: { order: "Order", buyer: "Buyer", time: "Time and channel", seats: "Seats", amount: "Amount", state: "Status" },
  needsAccount: "refund account required", bankCode: "Bank code", accountNumber: "Account number", accountHolder: "Account holder",
  withdraw: "Withdraw from resale", withdrawNow: "Return the seats to the seller",
  cancelDeposit: "Cancel order", cancelDepositNow: "Cancel order and release seats",
  nameAccount: "Enter refund account", sendThere: "Refund to this account", refundSeat: "Refund seat", refundOrder: "Refund order", giveBack: (sum: string) => `Refund ${sum}`,

  // What has happened.
  historyOf: { seat: "Seat history", buyer: "Buyer history", order: "Order history" }, laterChanges: "Show newer entries",
  countSeats: (count: string) => (count === "1" ? "1 seat" : `${count} seats`), by: (name: string) => `by ${name}`,
  changes: {
    HELD: "Held", OFFERED: "Waitlist offer made", EXTENDED: "Hold extended", RELEASED: "Released", LAPSED: "Expired", PAYING: "Payment started", AWAITING_DEPOSIT: "Awaiting bank transfer",
    PAID: "Paid", DECLINED: "Payment declined", REFUNDING: "Refund started", REFUND_ACCOUNT_GIVEN: "Refund account entered", REFUNDED: "Refunded", REFUND_FAILED: "Refund failed",
    WAITING: "Joined the waitlist", LEFT: "Left the waitlist", BLOCKED: "Blocked", UNBLOCKED: "Unblocked", CANCELLED: "Performance cancelled",
    CANCELLING_DEPOSIT: "Order cancellation started", RESTING: "Resale delay started", FREED: "Available again", EXCHANGED: "Seats exchanged", ALLOTMENT_RELEASED: "Allotment released",
    TICKET_REISSUED: "Ticket reissued", CHECKED_IN: "Checked in", CHECKED_OUT: "Checked out", SCAN_REFUSED: "Scan refused", CHECK_IN_UNDONE: "Scan undone", SCAN_CONFLICT: "Scan conflict",
    TRANSFER_OFFERED: "Transfer link created", TRANSFER_CANCELLED: "Transfer cancelled", TRANSFERRED: "Transferred", TRANSFER_RETURNED: "Transfer ended",
    LISTED: "Listed for resale", LISTING_ENDED: "Returned to the seller", RESOLD: "Resold",
  } as Named,

  // How a sale is changed.
  pause: "Pause sales", resume: "Resume sales", pauseNow: "Pause now", holdsWait: "Freeze hold timers until sales resume", pausedFor: (time: string) => `Paused for ${time}`,
  pauseNote: (holdsWait: boolean) => `Buyers cannot hold new seats. ${holdsWait ? "Hold timers are frozen" : "Existing holds expire as usual"}, and payments continue.`,
  changeTerms: "Edit performance", terms: "Performance details", save: "Save changes",
  termsNote: (timeZone: string, currency: string) =>
    `Changes apply immediately. Existing holds keep their prices, and existing orders keep their refund terms. Times are in ${timeZone}, and amounts are in ${currency}.`,
  noSuchTime: (time: string, timeZone: string) => `${time} does not exist in ${timeZone}. The clocks go forward at that time, so choose another.`,
  noAmount: (currency: string, decimals: number, example: string) =>
    `enter an amount in ${currency} with ${decimals ? `at most ${decimals} digits after the decimal point` : "no decimals"}, such as ${example}.`,
  displayName: "Name", begins: "Start time", generalSale: "General sale", presaleFor: (grades: string) => `Presale for ${grades}`,
  phaseOpens: (phase: string) => `${phase} opens`, phaseCloses: (phase: string) => `${phase} closes`, priceOf: (category: string, ticketType: string) => `${category} price${ticketType && ` (${ticketType})`}`, bookingFee: "Booking fee",

  // The end of a sale.
  cancelledAt: (time: string, who: string) => `Cancelled ${time}${who && ` by ${who}`}`, cancel: "Cancel performance", askCancel: (name: string) => `Cancel ${name}?`,
  loss: (seats: number, sum: string) =>
    `Sales end immediately. ${seats === 1 ? "1 sold seat" : `${seats.toLocaleString("en")} sold seats`} will be refunded in full${sum && ` (about ${sum})`}. This cannot be undone.`,
  why: "Reason (visible to buyers)", cancelNow: "Cancel and refund all orders",

  // Work that takes long.
  jobs: {
    "performance-cancellation": about => `Refund orders for ${about.performance}`, birthday: about => `Issue birthday coupons for ${about.date}`,
    reconcile: () => "Reconcile orders with the payment provider", "coupon-expiry": () => "Expire coupons",
    "issue-coupons": about => `Issue coupons for campaign ${about.campaign}`, "buyer-erasure": () => "Erase a buyer's data",
  } as Record<string, (about: Named) => string>,
  jobStates: { PENDING: "Queued", SUCCEEDED: "Completed", FAILED: "Failed", CANCELLED: "Stopped" } as Named,
  soFar: (count: string) => `${count} processed`, countOf: (count: string, all: string) => `${count} of ${all}`, doneBy: (done: string, node: string) => `${done} on ${node}`,
  stateAfter: (state: string, done: string) => `${state} after ${done}`, stopping: "Stopping", stop: "Stop", retry: "Retry", stopNow: "Stop job", goOn: "Keep running",
  askStopRefunds: "Stop this job? The remaining orders will not be refunded until you retry it.", askStop: "Stop this job? Completed work will not be undone.",

  // The nodes.
  nodeStates: { ACTIVE: "Active", DRAINING: "Draining", DEAD: "Down" } as Named,
  countNodes: (count: number) => (count === 1 ? "1 node" : `${count} nodes`), shareOfShows: "Bucket share", whoSellsWhat: "Performances by node", performance: "Performance", waiters: "Waitlist",
  moveIt: "Move to", morePerformances: "Show more performances", nobody: "No owner", staysThere: " (pinned)", move: "Move", anotherNode: (performance: string) => `Target node for ${performance}`,
  drain: "Drain", undrain: "Undrain", drainNow: (node: string) => `Drain ${node}`, draining: (node: string) => `Draining ${node}.`,
  askDrain: (node: string) => `All performances on ${node} will move to other nodes. It receives no new ones until you undrain or restart it. Sales continue.`,
  undrained: (node: string) => `${node} is active again. It receives performances at the next rebalance.`,
  balance: "Rebalance", isBalanced: "The cluster is already balanced.", moveThem: "Start rebalance", moving: "Rebalancing.",
  askBalance: (count: string, nodes: string) => `Buckets (groups of performances) to move: ${count}. Buckets per node: ${nodes}.`, nodeShare: (node: string, from: string, to: string) => `${node} from ${from} to ${to}`,
  movesTo: (performance: string, node: string) => `Moving ${performance} to ${node}.`, sellsNow: (performance: string, node: string) => `Moved ${performance} to ${node}.`,
  moved: (moved: string, failed: string, why: string) => `Buckets moved: ${moved}${failed && `. Failed: ${failed} (${why})`}.`,

  /** Why something was refused. */
  reasons: {
    SEAT_TAKEN: "Seat already taken", NOT_ENOUGH_SEATS: "Not enough seats together", LIMIT_REACHED: "Limit reached", OVERLOADED: "Server busy, try again",
    SALE_NOT_OPEN: "Not on sale", PRESALE_ONLY: "Members-only presale", SEAT_GIVEN_BACK: "Seat just released by this buyer", PAYMENT_DECLINED: "Payment declined",
    PERFORMANCE_CANCELLED: "Performance cancelled", SALE_PAUSED: "Sales paused", SEAT_BLOCKED: "Seat blocked", SEAT_NOT_FREE: "Seat not available",
    SEAT_NOT_BLOCKED: "Seat not blocked", PERFORMANCE_NOT_FOUND: "Performance not found", SHOW_NOT_FOUND: "Show not found",
    ORDER_NOT_FOUND: "Order not found", ORDER_STATE: "Not allowed in this order status", NOT_HOLDER: "Belongs to another buyer", PERMISSION_DENIED: "Permission denied",
    REFUND_ACCOUNT_REQUIRED: "Refund account required", REFUND_NOT_ALLOWED: "Not refundable", REFUND_DEADLINE_PASSED: "Refund deadline passed", REFUND_FAILED: "Refund failed",
    INVALID_FEE: "Invalid fee", JOB_NOT_FOUND: "Job not found", NODE_NOT_FOUND: "Node not found", NODE_NOT_ACTIVE: "Node not active",
    LAST_NODE: "Last active node", REBALANCE_IN_PROGRESS: "Rebalance already running", COORDINATOR_CHANGED: "Coordinator changed, try again", SALE_NOT_PAUSED: "Sales not paused",
    PERFORMANCE_IN_USE: "Seats have been held",
    ETAG_MISMATCH: "Changed by another user, reload and try again", OLDER_NODES: "Some nodes run an older release",
    ALLOTMENT_NOT_FOUND: "Allotment not found", ALLOTMENT_CLOSED: "Allotment closed", ACCESS_CODE_INVALID: "Invalid access code", ACCESS_CODE_USED: "Access code already used",
    TICKET_TRANSFERRED: "Ticket transferred", SEAT_LISTED: "Seat listed for resale", RESALE_NOT_ALLOWED: "Resale not allowed", TRANSFER_NOT_ALLOWED: "Transfer not allowed",
    EXCHANGE_NOT_ALLOWED: "Exchange not allowed", TICKET_TYPE_RESTRICTED: "Ticket type restricted", HOLD_EXPIRED: "Hold expired", HOLD_NOT_FOUND: "Hold not found",
    PAYMENT_IN_PROGRESS: "Payment in progress", AMOUNT_MISMATCH: "Price has changed",
    TICKET_NOT_FOUND: "No valid ticket for this seat", TICKET_USED: "Ticket already used", SCAN_NOT_FOUND: "Scan not found", SCAN_NOT_UNDOABLE: "Only the last entry or exit of a ticket can be undone",
    SCANNER_NOT_FOUND: "Scanner not found", SCANNER_REVOKED: "Scanner revoked or expired",
    NOT_ADMITTED: "Not admitted by the waiting room", WAITING_ROOM_NOT_FOUND: "Waiting room not found", WAITING_ROOM_EXISTS: "A waiting room with this ID exists",
    WAITING_ROOM_IN_USE: "A sale phase still uses this waiting room", DRAW_NOT_DUE: "The draw is not due",
    CAMPAIGN_NOT_FOUND: "Campaign not found", COUPON_NOT_FOUND: "Coupon not found", COUPON_NOT_OWNER: "Coupon of another buyer", COUPON_USED: "Coupon already used", COUPON_RESERVED: "Coupon in another payment",
    COUPON_EXPIRED: "Coupon expired", COUPON_NOT_YET_VALID: "Coupon not yet valid", COUPON_NOT_APPLICABLE: "Coupon not applicable", MINIMUM_SPEND: "Minimum spend not reached",
    CAMPAIGN_OUT_OF_STOCK: "Campaign used up",
    CONTACT_NOT_FOUND: "Contact not found", BALLOT_NOT_FOUND: "Ballot not found", BALLOT_EXISTS: "A ballot has this id already", BALLOT_CLOSED: "The ballot is not open", APPLICATION_NOT_FOUND: "Application not found",
    STAFF_EXISTS: "This address has another account", STAFF_NOT_FOUND: "Account not found", SIGN_IN_CODE_INVALID: "Wrong or expired code", MAIL_OFF: "Mail is not set up",
    API_KEY_EXISTS: "A key of this name exists", API_KEY_NOT_FOUND: "Key not found", CODE_EXISTS: "This code is in use", CAMPAIGN_EXISTS: "A campaign with this ID exists",
    VENUE_EXISTS: "A hall with this ID exists", VENUE_NOT_FOUND: "Hall not found", PERFORMANCE_EXISTS: "This date exists", SHOW_EXISTS: "A show with this ID exists",
  } as Named,
};

export type Words = typeof en;

const ko: Words = {
  title: "earlybird 관리 콘솔", other: "en", otherName: "English",
  whoAreYou: "로그인", yourToken: "액세스 토큰 또는 API 키", openConsole: "로그인",
  pages: "페이지", sales: "공연", waitingRooms: "대기실 목록", nodes: "노드", allSales: "전체 공연", noAnswer: why => `페이지를 불러오지 못했습니다: ${why}`,
  seconds: count => `${count}초`, secondsAgo: count => `${count}초 전`, now: "현재", aSecond: "/초", close: "닫기", keep: "돌아가기",
  states: { SOLD: "판매 완료", PAYING: "결제 중", HELD: "선점", FREE: "잔여", ALLOTTED: "할당 좌석", BLOCKED: "판매 보류" },
  inState: (count, state) => `${state} ${count}석`,

  searchPerformances: "공연명, 공연 ID, 공연장 검색", noMatches: "검색 결과가 없습니다.",
  nothingOnSale: "예정된 공연이 없습니다.", longWork: "백그라운드 작업", earlierWork: "이전 작업 더 보기", over: "지난 공연", earlierPerformances: "지난 공연 더 보기",
  byHand: "관리자 작업 이력", nothingYet: "이력이 없습니다.", earlierCalls: "이전 이력 더 보기", when: "일시", who: "작업자", what: "작업", about: "상세", outcome: "결과", done: "성공",
  sold: count => `${count}석 판매`, left: count => `잔여 ${count}석`, soldOut: "매진", cancelled: "공연 취소", saleClosed: "판매 종료", paused: "판매 일시 중지",
  opens: time => `${time} 티켓 오픈`,

  looks: { state: "상태", demand: "수요", price: "가격" }, wholeHall: "전체 보기",
  askedFor: "좌석별 요청 수", never: "0", range: (from, to) => `${from}~${to}`,
  members: "선예매", everyone: "일반 예매", refused: "거절된 요청", inLine: "예매 대기", people: () => "명",
  answeredIn: "응답 시간(중앙값)", slowest: ms => `ms, p99 ${ms} ms`, moneyKept: "순매출(환불 차감)",
  price: "좌석 등급", seatsLeft: "잔여", money: "순매출", refusedBecause: "거절 사유", nobodyRefused: "거절 없음", sellsThis: " (담당 노드)",
  node: "노드", commands: "초당 명령 수", inMemory: "로드된 공연", leaseLeft: "리스 잔여 시간", silent: "응답 없음",

  find: "이름, 예매번호, 좌석, 주문 번호 검색", moreMatches: "일치하는 주문이 더 있을 수 있습니다. 검색어를 더 자세히 입력하세요.", notFound: "일치하는 좌석, 주문, 구매자가 없습니다.",
  seatExample: name => `좌석은 ‘${name}’처럼 구역, 열, 번호를 입력하세요. 번호를 생략하면 열 전체가 선택됩니다.`, listPrice: sum => `정가 ${sum}`,
  seat: number => `${number}번`, seatsFrom: (count, from, to) => `${from}~${to}번 ${count}석`,
  place: (block, row, seats) => `${block} ${row}열 ${seats}`,
  entries: (area, numbers) => `${area} 입장 번호 ${numbers}`, ofAll: count => `전체 ${count}매`,
  block: (some, all) => (all === 1 ? "판매 보류" : `${some}석 판매 보류`), unblock: (some, all) => (all === 1 ? "보류 해제" : `${some}석 보류 해제`),
  waits: "예매 대기", waitsFor: (seat, place) => `: ${seat}, 대기 순번 ${place}번`,
  holds: "선점 중", isOffered: "대기 좌석 배정", isPayingFor: "결제 중", until: time => `${time}까지`,
  order: number => `주문 ${number}`,
  orderOf: (buyer, seats, sum, state) => `, ${buyer}: ${seats}석, ${sum}, ${state}`,
  orders: { PAYING: "결제 중", PAID: "결제 완료", DECLINED: "결제 실패", REFUNDING: "환불 처리 중", PARTIALLY_REFUNDED: "부분 환불", REFUNDED: "환불 완료", AWAITING_DEPOSIT: "입금 대기" },
  orderList: "주문 내역", noOrders: "주문 내역이 없습니다.", olderOrders: "이전 주문 더 보기",
  orderColumns: { order: "주문 번호", buyer: "구매자", time: "주문 일시·판매 경로", seats: "매수", amount: "금액", state: "상태" },
  needsAccount: "환불 계좌 입력 필요", bankCode: "은행 코드", accountNumber: "계좌번호", accountHolder: "예금주",
  withdraw: "재판매 취소", withdrawNow: "판매자에게 좌석 반환",
  cancelDeposit: "주문 취소", cancelDepositNow: "주문 취소 및 좌석 해제",
  nameAccount: "환불 계좌 입력", sendThere: "이 계좌로 환불", refundSeat: "좌석 환불", refundOrder: "주문 환불", giveBack: sum => `${sum} 환불`,

  historyOf: { seat: "좌석 이력", buyer: "구매자 이력", order: "주문 이력" }, laterChanges: "이후 이력 더 보기",
  countSeats: count => `${count}석`, by: name => `처리자: ${name}`,
  changes: {
    HELD: "선점", OFFERED: "대기 좌석 배정", EXTENDED: "선점 시간 연장", RELEASED: "선점 해제", LAPSED: "시간 만료", PAYING: "결제 시작", AWAITING_DEPOSIT: "입금 대기",
    PAID: "결제 완료", DECLINED: "결제 실패", REFUNDING: "환불 접수", REFUND_ACCOUNT_GIVEN: "환불 계좌 입력", REFUNDED: "환불 완료", REFUND_FAILED: "환불 실패",
    WAITING: "예매 대기 신청", LEFT: "예매 대기 종료", BLOCKED: "판매 보류", UNBLOCKED: "보류 해제", CANCELLED: "공연 취소",
    CANCELLING_DEPOSIT: "주문 취소 접수", RESTING: "재판매 대기", FREED: "재판매 시작", EXCHANGED: "좌석 변경", ALLOTMENT_RELEASED: "할당 좌석 일반 전환",
    TICKET_REISSUED: "티켓 재발급", CHECKED_IN: "입장", CHECKED_OUT: "퇴장", SCAN_REFUSED: "검표 거부", CHECK_IN_UNDONE: "검표 취소", SCAN_CONFLICT: "판정 불일치",
    TRANSFER_OFFERED: "선물 링크 생성", TRANSFER_CANCELLED: "선물 취소", TRANSFERRED: "선물 완료", TRANSFER_RETURNED: "선물 종료",
    LISTED: "재판매 등록", LISTING_ENDED: "판매자에게 반환", RESOLD: "재판매 완료",
  },

  pause: "판매 일시 중지", resume: "판매 재개", pauseNow: "지금 중지", holdsWait: "판매 재개까지 선점 시간 정지", pausedFor: time => `${time}째 일시 중지 중`,
  pauseNote: holdsWait => `새 좌석을 선점할 수 없습니다. ${holdsWait ? "선점 시간은 정지되며" : "기존 선점은 예정대로 만료되며"}, 결제는 계속 진행됩니다.`,
  changeTerms: "공연 정보 수정", terms: "공연 정보", save: "저장",
  termsNote: (timeZone, currency) => `변경 사항은 즉시 적용됩니다. 이미 선점된 좌석의 가격과 기존 주문의 환불 조건은 유지됩니다. 시각은 ${timeZone}, 금액은 ${currency} 기준입니다.`,
  noSuchTime: (time, timeZone) => `${timeZone}에는 서머타임 전환으로 ${time} 시각이 없습니다. 다른 시각을 입력하세요.`,
  noAmount: (currency, decimals, example) => `${currency} 금액을 ${decimals ? `소수점 아래 ${decimals}자리까지` : "정수로"} 입력하세요. 예: ${example}`,
  displayName: "공연명", begins: "공연 일시", generalSale: "일반 예매", presaleFor: grades => `${grades} 선예매`,
  phaseOpens: phase => `${phase} 오픈`, phaseCloses: phase => `${phase} 마감`, priceOf: (category, ticketType) => `${category} 가격${ticketType && `(${ticketType})`}`, bookingFee: "예매 수수료",

  cancelledAt: (time, who) => `${time} 공연 취소${who && ` (처리자: ${who})`}`, cancel: "공연 취소", askCancel: name => `${name} 공연을 취소하시겠습니까?`,
  loss: (seats, sum) => `판매가 즉시 종료되고, 판매된 ${seats.toLocaleString("ko")}석이 전액 환불됩니다${sum && `(약 ${sum})`}. 이 작업은 되돌릴 수 없습니다.`,
  why: "사유(구매자에게 표시)", cancelNow: "공연 취소 및 전체 환불",

  jobs: {
    "performance-cancellation": about => `${about.performance} 주문 일괄 환불`, birthday: about => `${about.date} 생일 쿠폰 발급`,
    reconcile: () => "PG사 결제 내역 대사", "coupon-expiry": () => "쿠폰 만료 처리",
    "issue-coupons": about => `${about.campaign} 쿠폰 발급`, "buyer-erasure": () => "구매자 개인정보 삭제",
  },
  jobStates: { PENDING: "대기 중", SUCCEEDED: "완료", FAILED: "실패", CANCELLED: "중단됨" },
  soFar: count => `${count}건 처리`, countOf: (count, all) => `${all}건 중 ${count}건`, doneBy: (done, node) => `${done} (${node})`,
  stateAfter: (state, done) => `${state}: ${done}`, stopping: "중단 중", stop: "중단", retry: "재시도", stopNow: "작업 중단", goOn: "계속 실행",
  askStopRefunds: "작업을 중단하시겠습니까? 남은 주문은 재시도할 때까지 환불되지 않습니다.", askStop: "작업을 중단하시겠습니까? 이미 처리된 내용은 유지됩니다.",

  nodeStates: { ACTIVE: "활성", DRAINING: "드레인 중", DEAD: "다운" },
  countNodes: count => `노드 ${count}개`, shareOfShows: "버킷 비율", whoSellsWhat: "공연별 담당 노드", performance: "공연", waiters: "예매 대기",
  moveIt: "이동할 노드", morePerformances: "공연 더 보기", nobody: "담당 노드 없음", staysThere: " (고정)", move: "이동", anotherNode: performance => `${performance} 공연을 이동할 노드`,
  drain: "드레인", undrain: "드레인 해제", drainNow: node => `${node} 드레인`, draining: node => `${node} 노드를 드레인하는 중입니다.`,
  askDrain: node => `${node}의 모든 공연을 다른 노드로 이동합니다. 드레인을 해제하거나 재시작할 때까지 새 공연이 배정되지 않습니다. 판매는 계속됩니다.`,
  undrained: node => `${node} 노드가 다시 활성화되었습니다. 다음 리밸런싱 때 공연이 배정됩니다.`,
  balance: "리밸런싱", isBalanced: "클러스터가 이미 균형 상태입니다.", moveThem: "리밸런싱 시작", moving: "리밸런싱 중입니다.",
  askBalance: (count, nodes) => `버킷(공연 묶음) ${count}개를 이동합니다. 노드별 버킷 수: ${nodes}.`, nodeShare: (node, from, to) => `${node} ${from} → ${to}`,
  movesTo: (performance, node) => `${performance} 공연을 ${node} 노드로 이동하는 중입니다.`, sellsNow: (performance, node) => `${performance} 공연을 ${node} 노드로 이동했습니다.`,
  moved: (moved, failed, why) => `이동한 버킷: ${moved}${failed && `. 실패: ${failed} (${why})`}.`,

  reasons: {
    SEAT_TAKEN: "이미 선택된 좌석", NOT_ENOUGH_SEATS: "연석 부족", LIMIT_REACHED: "한도 초과", OVERLOADED: "서버 혼잡, 재시도 필요",
    SALE_NOT_OPEN: "판매 기간 아님", PRESALE_ONLY: "회원 전용 선예매", SEAT_GIVEN_BACK: "본인이 방금 해제한 좌석", PAYMENT_DECLINED: "결제 승인 거절",
    PERFORMANCE_CANCELLED: "취소된 공연", SALE_PAUSED: "판매 일시 중지", SEAT_BLOCKED: "판매 보류 좌석", SEAT_NOT_FREE: "잔여석이 아닌 좌석 포함",
    SEAT_NOT_BLOCKED: "보류되지 않은 좌석 포함", PERFORMANCE_NOT_FOUND: "공연을 찾을 수 없음", SHOW_NOT_FOUND: "작품을 찾을 수 없음",
    ORDER_NOT_FOUND: "주문을 찾을 수 없음", ORDER_STATE: "현재 주문 상태에서는 처리 불가", NOT_HOLDER: "다른 구매자의 예매", PERMISSION_DENIED: "권한 없음",
    REFUND_ACCOUNT_REQUIRED: "환불 계좌 필요", REFUND_NOT_ALLOWED: "환불 불가", REFUND_DEADLINE_PASSED: "환불 기한 경과", REFUND_FAILED: "환불 실패",
    INVALID_FEE: "잘못된 수수료", JOB_NOT_FOUND: "작업을 찾을 수 없음", NODE_NOT_FOUND: "노드를 찾을 수 없음", NODE_NOT_ACTIVE: "비활성 노드",
    LAST_NODE: "마지막 활성 노드", REBALANCE_IN_PROGRESS: "이미 리밸런싱 진행 중", COORDINATOR_CHANGED: "코디네이터 변경됨, 재시도 필요", SALE_NOT_PAUSED: "일시 중지 상태 아님",
    PERFORMANCE_IN_USE: "선점된 적이 있는 공연",
    ETAG_MISMATCH: "다른 사용자가 수정함, 새로고침 필요", OLDER_NODES: "이전 버전의 노드가 있음",
    ALLOTMENT_NOT_FOUND: "할당분을 찾을 수 없음", ALLOTMENT_CLOSED: "이용할 수 없는 할당분", ACCESS_CODE_INVALID: "잘못된 인증 코드", ACCESS_CODE_USED: "이미 사용된 인증 코드",
    TICKET_TRANSFERRED: "선물한 티켓", SEAT_LISTED: "재판매 중인 좌석", RESALE_NOT_ALLOWED: "재판매 불가", TRANSFER_NOT_ALLOWED: "선물 불가",
    EXCHANGE_NOT_ALLOWED: "좌석 변경 불가", TICKET_TYPE_RESTRICTED: "판매가 제한된 권종", HOLD_EXPIRED: "선점 시간 만료", HOLD_NOT_FOUND: "선점 내역을 찾을 수 없음",
    PAYMENT_IN_PROGRESS: "결제 진행 중", AMOUNT_MISMATCH: "금액이 변경됨",
    TICKET_NOT_FOUND: "유효한 티켓이 없는 좌석", TICKET_USED: "이미 사용된 티켓", SCAN_NOT_FOUND: "검표 내역을 찾을 수 없음", SCAN_NOT_UNDOABLE: "티켓의 마지막 입장 또는 퇴장만 취소 가능",
    SCANNER_NOT_FOUND: "스캐너를 찾을 수 없음", SCANNER_REVOKED: "해제되었거나 만료된 스캐너",
    NOT_ADMITTED: "대기실 입장 전", WAITING_ROOM_NOT_FOUND: "대기실을 찾을 수 없음", WAITING_ROOM_EXISTS: "같은 ID의 대기실이 이미 있음",
    WAITING_ROOM_IN_USE: "종료되지 않은 판매 단계에서 사용 중인 대기실", DRAW_NOT_DUE: "추첨 시각이 아님",
    CAMPAIGN_NOT_FOUND: "캠페인을 찾을 수 없음", COUPON_NOT_FOUND: "쿠폰을 찾을 수 없음", COUPON_NOT_OWNER: "다른 구매자의 쿠폰", COUPON_USED: "이미 사용된 쿠폰", COUPON_RESERVED: "다른 결제에 사용 중인 쿠폰",
    COUPON_EXPIRED: "만료된 쿠폰", COUPON_NOT_YET_VALID: "사용 기간 전인 쿠폰", COUPON_NOT_APPLICABLE: "적용할 수 없는 쿠폰", MINIMUM_SPEND: "최소 결제 금액 미달",
    CAMPAIGN_OUT_OF_STOCK: "캠페인 소진",
    CONTACT_NOT_FOUND: "연락처를 찾을 수 없음", BALLOT_NOT_FOUND: "추첨을 찾을 수 없음", BALLOT_EXISTS: "이미 있는 추첨 ID", BALLOT_CLOSED: "응모 기간이 아님", APPLICATION_NOT_FOUND: "응모 내역을 찾을 수 없음",
    STAFF_EXISTS: "이미 다른 계정이 있는 주소", STAFF_NOT_FOUND: "계정을 찾을 수 없음", SIGN_IN_CODE_INVALID: "잘못되었거나 만료된 코드", MAIL_OFF: "메일이 설정되지 않음",
    API_KEY_EXISTS: "같은 이름의 키가 이미 있음", API_KEY_NOT_FOUND: "키를 찾을 수 없음", CODE_EXISTS: "이미 사용 중인 코드", CAMPAIGN_EXISTS: "같은 ID의 캠페인이 이미 있음",
    VENUE_EXISTS: "같은 ID의 공연장이 이미 있음", VENUE_NOT_FOUND: "공연장을 찾을 수 없음", PERFORMANCE_EXISTS: "이미 등록된 회차", SHOW_EXISTS: "같은 ID의 작품이 이미 있음",
  },
};

export const WORDS: Record<Language, Words> = { en, ko };

// The words of the live view, the hall's map and histories.

import { t } from "../text/language";
import { words as shared } from "../text/words";

/** Names `some` of `all` selected seats. */
const nameSome = (some: number, all: number): string =>
  all === 1 ? "seat" : some === 1 ? "1 seat" : `${some.toLocaleString("en")} seats`;

export const text = {
  ...shared,
  place: (block: string, row: string, numbers: string, seats: number): string =>
    t(`${block}, row ${row}, ${seats === 1 ? "seat" : "seats"} ${numbers}`, `${block} ${row}열 ${numbers}번`),
  entries: (area: string, numbers: string, places: number): string =>
    t(`${area}, entry ${places === 1 ? "number" : "numbers"} ${numbers}`, `${area} 입장 번호 ${numbers}`),
  range: (from: string, to: string): string => t(`${from}–${to}`, `${from}~${to}`),
  left: (count: string): string => t(`${count} available`, `잔여 ${count}석`),
  ofAll: (count: string): string => t(`of ${count} places`, `전체 ${count}매`),
  wholeHall: t("Whole hall", "전체 보기"),
  offline: t("No connection: the seats may be out of date.", "연결이 끊어져 좌석 상태가 최신이 아닐 수 있습니다."),
  secondsAgo: (count: number): string => t(`${count} s ago`, `${count}초 전`),
  now: t("now", "현재"),

  unnamed: t("A buyer without a name", "이름 없는 구매자"),
  countSeats: (count: string): string => t(`${count} seats`, `${count}석`),
  openOrder: (number: string): string => t(`Open order ${number}`, `주문 ${number} 열기`),
  by: (name: string): string => t(`by ${name}`, `처리자: ${name}`),
  scannedBy: (scanner: number, isOffline: boolean): string =>
    (scanner ? t(`Scanner ${scanner}`, `스캐너 ${scanner}`) : t("By hand", "수동 처리")) +
    (isOffline ? t(", offline", ", 오프라인") : ""),
  journalEntry: t("Entry of the journal", "저널 항목 번호"),
  otherChange: t("Changed", "변경"),
  olderChanges: t("Show older entries", "이전 이력 더 보기"),
  noChanges: t("No entries yet.", "이력이 없습니다."),

  views: { state: t("Status", "상태"), demand: t("Demand", "수요"), price: t("Price", "가격") },
  askedFor: t("Requests per seat", "좌석별 요청 수"),
  waitingRoom: t("Waiting room", "대기실"),
  pause: t("Pause sales", "판매 일시 중지"),
  pauseNow: t("Pause now", "지금 중지"),
  resume: t("Resume sales", "판매 재개"),
  holdsWait: t("Freeze hold timers until sales resume", "판매 재개까지 선점 시간 정지"),
  pausedFor: (time: string): string => t(`Paused for ${time}`, `${time}째 일시 중지 중`),
  pauseNote: (holdsWait: boolean): string =>
    t(
      `Buyers cannot hold new seats. ${holdsWait ? "Hold timers are frozen" : "Existing holds expire as usual"}, and payments continue.`,
      `새 좌석을 선점할 수 없습니다. ${holdsWait ? "선점 시간은 정지되며" : "기존 선점은 예정대로 만료되며"}, 결제는 계속 진행됩니다.`,
    ),

  sold: t("Sold", "판매 완료"),
  aSecond: t("per second", "/초"),
  refused: t("Rejected requests", "거절된 요청"),
  waitlist: t("Waitlist", "예매 대기"),
  people: (count: number): string => t(count === 1 ? "person" : "people", "명"),
  latency: t("Median latency", "응답 시간(중앙값)"),
  moneyKept: t("Sales after refunds", "순매출(환불 차감)"),
  generalSale: t("General sale", "일반 예매"),
  categories: t("Sales by category", "좌석 등급별 판매"),
  netSales: t("Net sales", "순매출"),
  tickets: t("Tickets", "매수"),
  technical: (isShown: boolean, hasNodes: boolean): string =>
    t(
      `${isShown ? "Hide" : "Show"} ${hasNodes ? "latency, rejections and nodes" : "latency and rejections"}`,
      `응답 시간, 거절${hasNodes ? ", 노드" : ""} ${isShown ? "숨기기" : "보기"}`,
    ),
  refusedBecause: t("Rejection reason", "거절 사유"),
  nobodyRefused: t("No rejections", "거절 없음"),
  owner: t("(owner)", "(담당 노드)"),
  seconds: (count: string): string => t(`${count} s`, `${count}초`),

  find: t("Seat, row, order or buyer of this date", "이 회차의 좌석, 열, 주문, 구매자"),
  results: (typed: string): string => t(`Results for “${typed}”`, `‘${typed}’ 검색 결과`),
  moreMatches: t(
    "More orders may match. Narrow the search to see them.",
    "일치하는 주문이 더 있을 수 있습니다. 검색어를 더 자세히 입력하세요.",
  ),
  notFound: (seat: string): string =>
    t(
      `No matching seat, order or buyer. To find a seat, enter its block, row and number, such as “${seat}”. Omit the number to select the whole row.`,
      `일치하는 좌석, 주문, 구매자가 없습니다. 좌석은 ‘${seat}’처럼 구역, 열, 번호를 입력하세요. 번호를 생략하면 열 전체가 선택됩니다.`,
    ),
  holds: t("Holding", "선점 중"),
  isOffered: t("Waitlist offer", "대기 좌석 배정"),
  isPaying: t("In payment", "결제 중"),
  waits: (position: string): string => t(`On the waitlist, position ${position}`, `예매 대기 ${position}번`),
  moreWaiting: (count: string): string => t(`and ${count} more`, `외 ${count}명`),
  buyerHistory: t("Buyer history", "구매자 이력"),
  seatHistory: t("Seat history", "좌석 이력"),
  status: t("Status", "상태"),
  listPrice: t("List price", "정가"),
  buyer: t("Buyer", "구매자"),
  inState: (count: string, state: string): string => t(`${count} ${state.toLowerCase()}`, `${state} ${count}석`),
  block: (some: number, all: number): string =>
    t(`Block ${nameSome(some, all)}`, all === 1 ? "판매 보류" : `${some}석 판매 보류`),
  unblock: (some: number, all: number): string =>
    t(`Unblock ${nameSome(some, all)}`, all === 1 ? "보류 해제" : `${some}석 보류 해제`),
};

/** By the name of a `Change.Type`. */
export const CHANGES: Record<string, string | undefined> = {
  HELD: t("Held", "선점"),
  OFFERED: t("Waitlist offer made", "대기 좌석 배정"),
  EXTENDED: t("Hold extended", "선점 시간 연장"),
  RELEASED: t("Released", "선점 해제"),
  LAPSED: t("Expired", "시간 만료"),
  PAYING: t("Payment started", "결제 시작"),
  AWAITING_DEPOSIT: t("Awaiting bank transfer", "입금 대기"),
  PAID: t("Paid", "결제 완료"),
  DECLINED: t("Payment declined", "결제 실패"),
  REFUNDING: t("Refund started", "환불 접수"),
  REFUND_ACCOUNT_GIVEN: t("Refund account entered", "환불 계좌 입력"),
  REFUNDED: t("Refunded", "환불 완료"),
  REFUND_FAILED: t("Refund failed", "환불 실패"),
  WAITING: t("Joined the waitlist", "예매 대기 신청"),
  LEFT: t("Left the waitlist", "예매 대기 종료"),
  BLOCKED: t("Blocked", "판매 보류"),
  UNBLOCKED: t("Unblocked", "보류 해제"),
  CANCELLED: t("Date cancelled", "공연 취소"),
  CANCELLING_DEPOSIT: t("Order cancellation started", "주문 취소 접수"),
  RESTING: t("Resale delay started", "재판매 대기"),
  FREED: t("Available again", "재판매 시작"),
  EXCHANGED: t("Seats exchanged", "좌석 변경"),
  ALLOTMENT_RELEASED: t("Allotment released", "할당 좌석 일반 전환"),
  TICKET_REISSUED: t("Ticket reissued", "티켓 재발급"),
  CHECKED_IN: t("Checked in", "입장"),
  CHECKED_OUT: t("Checked out", "퇴장"),
  SCAN_REFUSED: t("Scan refused", "검표 거부"),
  CHECK_IN_UNDONE: t("Scan undone", "검표 취소"),
  SCAN_CONFLICT: t("Scan conflict", "판정 불일치"),
  TRANSFER_OFFERED: t("Transfer link created", "선물 링크 생성"),
  TRANSFER_CANCELLED: t("Transfer cancelled", "선물 취소"),
  TRANSFERRED: t("Transferred", "선물 완료"),
  TRANSFER_RETURNED: t("Transfer ended", "선물 종료"),
  LISTED: t("Listed for resale", "재판매 등록"),
  LISTING_ENDED: t("Returned to the seller", "판매자에게 반환"),
  RESOLD: t("Resold", "재판매 완료"),
  CHANNEL_CORRECTED: t("Payment corrected", "결제 수단 정정"),
};

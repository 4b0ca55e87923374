// The words of the live view, the hall's map and histories.

import { t } from "../text/language";

export const text = {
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
  order: (number: string): string => t(`Order ${number}`, `주문 ${number}`),
  until: (time: string): string => t(`until ${time}`, `${time}까지`),
  by: (name: string): string => t(`by ${name}`, `처리자: ${name}`),
  scannedBy: (scanner: number, isOffline: boolean): string =>
    (scanner ? t(`Scanner ${scanner}`, `스캐너 ${scanner}`) : t("By hand", "수동 처리")) +
    (isOffline ? t(", offline", ", 오프라인") : ""),
  journalEntry: t("Entry of the journal", "저널 항목 번호"),
  otherChange: t("Changed", "변경"),
  olderChanges: t("Show older entries", "이전 이력 더 보기"),
  noChanges: t("No entries yet.", "이력이 없습니다."),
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
};

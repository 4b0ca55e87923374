// The words for background jobs.

import { t } from "../text/language";

export const words = {
  refundsOf: (date: string): string => t(`Refund orders for ${date}`, `${date} 주문 일괄 환불`),
  couponsOf: (campaign: string): string => t(`Issue coupons for ${campaign}`, `${campaign} 쿠폰 발급`),
  erasureOf: (name: string): string => t(`Erase the data of ${name}`, `${name} 개인정보 삭제`),
  birthdayOf: (date: string): string => t(`Issue birthday coupons for ${date}`, `${date} 생일 쿠폰 발급`),
  kinds: {
    "performance-cancellation": t("Refund the orders of a cancelled date", "취소된 회차의 주문 일괄 환불"),
    "apply-show": t("Create or change a show", "작품 등록 또는 변경"),
    "issue-coupons": t("Issue coupons", "쿠폰 발급"),
    "coupon-expiry": t("Expire coupons", "쿠폰 만료 처리"),
    "buyer-erasure": t("Erase a buyer's data", "구매자 개인정보 삭제"),
    "ticket-reissue": t("Void the tickets of a former address", "이전 주소로 보낸 티켓 무효화"),
    reconcile: t("Reconcile orders with the payment provider", "PG사 결제 내역 대사"),
  } as Record<string, string | undefined>,
  states: {
    PENDING: t("Queued", "대기 중"),
    SUCCEEDED: t("Completed", "완료"),
    FAILED: t("Failed", "실패"),
    CANCELLED: t("Stopped", "중단됨"),
  } as Record<string, string>,
  soFar: (count: string): string => t(`${count} processed`, `${count}건 처리`),
  countOf: (count: string, all: string): string => t(`${count} of ${all}`, `${all}건 중 ${count}건`),
  stateAfter: (state: string, done: string): string => t(`${state} after ${done}`, `${state}: ${done}`),
  stopping: t("Stopping", "중단 중"),
  stop: t("Stop", "중단"),
  stopNow: t("Stop job", "작업 중단"),
  retry: t("Retry", "재시도"),
  askStop: t(
    "Stop this job? Completed work will not be undone.",
    "작업을 중단하시겠습니까? 이미 처리된 내용은 유지됩니다.",
  ),
  askStopRefunds: t(
    "Stop this job? The remaining orders will not be refunded until you retry it.",
    "작업을 중단하시겠습니까? 남은 주문은 재시도할 때까지 환불되지 않습니다.",
  ),
  refundsWait: t("Some payments or refunds are still open.", "아직 끝나지 않은 결제나 환불이 있습니다."),
  refundsRefused: (count: number): string =>
    t(`Refunds that the payment provider refused: ${count}.`, `PG사가 거절한 환불이 ${count}건 있습니다.`),
  refundsNeedAccount: (count: number): string =>
    t(`Refunds that need the buyer's bank account: ${count}.`, `환불 계좌가 필요한 주문이 ${count}건 있습니다.`),
  settleFirst: t("Settle these orders, then retry.", "해당 주문을 처리한 뒤 재시도하세요."),
};

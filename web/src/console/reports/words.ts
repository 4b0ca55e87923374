// The words of the reports. Those of columns are also in CSV files, which other programs read.

import { t } from "../text/language";
import { words as shared } from "../text/words";

export const words = {
  ...shared,
  csv: t("Download CSV", "CSV 내려받기"),
  refresh: t("Refresh", "새로고침"),
  nothingSold: t("Nothing was sold.", "판매 내역이 없습니다."),
  damaged: t(
    "The sums lack these orders, whose records are damaged:",
    "기록이 손상된 다음 주문은 합계에서 빠졌습니다:",
  ),

  firstDay: t("First day", "시작일"),
  lastDay: t("Last day", "종료일"),
  period: (first: string, last: string): string => t(`${first} to ${last}`, `${first}~${last}`),
  noPeriod: t(
    "Choose a first day that is not after the last day, and at most a year before it.",
    "시작일은 종료일보다 늦을 수 없으며, 기간은 최대 1년입니다.",
  ),
  yesterday: t("Yesterday", "어제"),
  lastMonth: t("Last month", "지난달"),
  thisMonth: t("This month", "이번 달"),
  lastQuarter: t("Last quarter", "지난 분기"),
  thisQuarter: t("This quarter", "이번 분기"),
  lastYear: t("Last year", "작년"),
  thisYear: t("This year", "올해"),

  cashUpHint: t(
    "All performances count. A refund at the counter counts when the money is handed back.",
    "모든 공연의 합계입니다. 현장 환불은 환불금을 지급한 때에 반영됩니다.",
  ),
  byChannel: t("By channel", "판매 경로별"),
  byCashier: t("By day and cashier", "일자·매표원별"),
  paidOutside: t("Online, refunded by hand", "온라인 예매 직접 환불"),
  day: t("Day", "일자"),
  cashier: t("Cashier", "매표원"),
  ticketsSold: t("Sold", "판매"),
  taken: t("Taken", "수납액"),
  refunded: t("Refunded", "환불액"),
  net: t("Net", "순매출"),

  asOf: (time: string, timeZone: string): string => t(`As of ${time} (${timeZone})`, `${time} 기준 (${timeZone})`),

  salesReport: t("Sales", "매출"),
  salesHint: t(
    "Money counts on the day that it moves. Weeks start on Monday, and have only the days of the period.",
    "금액은 돈이 오간 날에 반영됩니다. 한 주는 월요일에 시작하며, 조회 기간에 속한 날만 포함합니다.",
  ),
  groupBy: t("Group by", "집계 기준"),
  ofShow: t("Show", "작품"),
  everyShow: t("All shows", "전체 작품"),
  week: t("Week", "주"),
  performance: t("Performance", "회차"),
  month: t("Month", "월"),
  owed: t("Owed to buyers", "구매자에게 돌려줄 금액"),
  ofThatOwed: t("Of that owed", "그중 미지급 환불금"),
  owedAmount: t("Included in net", "순매출에 포함된 금액"),

  settlementOf: (title: string): string => t(`Settlement: ${title}`, `정산서: ${title}`),
  settlementHint: t(
    "Net is the face value plus booking fees, less discounts and refunds. It includes the fees kept on refunds.",
    "순매출은 티켓 금액과 예매 수수료에서 할인과 환불을 뺀 금액이며, 취소 수수료를 포함합니다.",
  ),
  chooseShow: t("All dates of a show", "작품의 전체 회차"),
  openSettlement: t("Open its settlement", "정산서 열기"),
  chooseMonth: t("All dates of a month", "한 달의 전체 회차"),
  openMonth: t("Open the month", "월 정산서 열기"),
  orDate: t("Or choose one date.", "또는 회차를 선택하세요."),
  wholeShow: t("All dates of the show", "전체 회차 정산"),
  ordersCsv: t("Download orders", "주문 내역 내려받기"),
  house: t("House", "객석 현황"),
  date: t("Date", "공연 일시"),
  paidTickets: t("Paid tickets", "유료 티켓"),
  attendance: t("Attendance", "입장 인원"),
  blockedSeats: t("Blocked", "판매 보류"),
  sellableSeats: t("Sellable", "판매 가능 좌석"),
  ticketType: t("Ticket type", "권종"),
  price: t("Price", "단가"),
  faceValue: t("Face value", "티켓 금액"),
  bookingFees: t("Booking fees", "예매 수수료"),
  discounts: t("Discounts", "할인"),
  refundFees: t("Kept on refunds", "취소 수수료"),
  orderColumns: t(
    "Performance,Start,Order,Booking reference,Buyer,Ordered,Channel,Status,Seats,Seats left,Amount,Refunded,Currency,Receipt number",
    "공연,공연 일시,주문 번호,예매번호,구매자,주문 일시,판매 경로,상태,매수,남은 매수,금액,환불액,통화,영수증 번호",
  ).split(","),

  taxHint: t(
    "All performances count. A sale or a refund counts on the day that the money moves, not on that of the performance.",
    "모든 공연의 합계입니다. 판매와 환불은 공연일이 아니라 돈이 오간 날에 반영됩니다.",
  ),
  byRate: t("By rate", "세율별"),
  taxRate: t("Rate", "세율"),
  taxInSales: t("Tax in sales", "매출 세액"),
  taxInRefunds: t("Tax in refunds", "환불 세액"),
  withTax: t("Sales after refunds, with tax", "환불 차감 매출(세금 포함)"),
  taxIncluded: t("Tax included", "포함된 세액"),
  noTaxRecorded: t("No tax recorded", "세금 기록 없음"),
};

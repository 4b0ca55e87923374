// The words of the pages about shows and their dates.

import { count } from "../text/format";
import { t } from "../text/language";
import { words as shared } from "../text/words";

const plural = (number: number | bigint, noun: string): string =>
  `${count(number)} ${noun}${Number(number) === 1 ? "" : "s"}`;

export const words = {
  ...shared,
  filter: t("Find a show by title or hall", "제목 또는 공연장으로 작품 찾기"),
  noShows: t("No shows are coming up.", "예정된 작품이 없습니다."),
  noMatches: t("No shows match your search.", "검색 결과가 없습니다."),
  pastShows: t("Past shows", "지난 작품"),
  dateCount: (dates: number): string => t(plural(dates, "date"), `총 ${count(dates)}회`),
  ofDates: (state: string, dates: number): string => `${state}: ${count(dates)}`,
  free: (free: number, all: number): string =>
    t(`${count(free)} of ${count(all)} available`, `${count(all)}석 중 ${count(free)}석 잔여`),
  opens: (time: string): string => t(`On sale from ${time}`, `${time} 오픈`),
  onSale: t("On sale", "판매 중"),
  inPresale: t("Presale", "선예매 중"),
  opensToAll: (time: string): string => t(`General sale from ${time}`, `${time} 일반 예매 오픈`),

  editShow: t("Edit show", "작품 정보 수정"),
  title: t("Title", "제목"),
  titleHint: t("Dates with the old title get the new one.", "이전 제목을 쓰는 회차의 이름도 함께 바뀝니다."),
  age: t("Minimum age (optional)", "관람 연령(선택)"),
  description: t("Description (optional)", "작품 소개(선택)"),
  poster: t("Poster", "포스터"),
  posterUrl: t("Address of the poster (optional)", "포스터 주소(선택)"),
  changedMeanwhile: (value: string): string =>
    t(
      `Another person has changed this${value && ` to “${value}”`}. Save again to replace it with yours.`,
      `그사이 다른 사용자가 변경했습니다${value && `(‘${value}’)`}. 다시 저장하면 입력한 내용으로 바뀝니다.`,
    ),
  runs: (minutes: number): string => t(plural(minutes, "minute"), `${minutes}분`),
  fromAge: (age: number): string => t(`Ages ${age} and up`, `${age}세 이상`),

  editDate: t("Edit this date", "이 회차 수정"),
  state: t("Sale", "판매 상태"),
  sold: t("Sold", "판매"),
  showAll: (dates: number): string => t(`Show all ${dates} dates`, `${dates}개 회차 모두 보기`),
  downloadSaleFile: t("Download the sale file", "판매 파일 내려받기"),
  notInFile: t(
    "The file has no codes, poster or cancelled dates.",
    "코드, 포스터, 취소된 회차는 파일에 포함되지 않습니다.",
  ),

  drafts: t("Drafts", "초안"),
  draftsHint: (dates: number): string =>
    t(`Buyers cannot see ${plural(dates, "date")} yet.`, `${dates}개 회차가 아직 구매자에게 공개되지 않았습니다.`),
  preview: t("Preview", "미리 보기"),
  publish: t("Publish", "공개"),
  publishNow: t("Publish now", "지금 공개"),
  publishIsFinal: t(
    "Buyers can book as soon as the sale is open. A published date cannot become a draft again.",
    "판매 기간이 되면 바로 예매할 수 있으며, 초안으로 되돌릴 수 없습니다.",
  ),
  deleteDrafts: (dates: number): string => t(dates === 1 ? "Delete draft" : "Delete drafts", "초안 삭제"),
  deleteShow: t("Delete show", "작품 삭제"),
  deleteNow: t("Delete for good", "영구 삭제"),
  askDelete: (dates: string): string =>
    t(`Delete ${dates}? This cannot be undone.`, `${dates}: 삭제하시겠습니까? 되돌릴 수 없습니다.`),
  showGoesToo: t("The show has no other date, so it is deleted too.", "다른 회차가 없어 작품도 함께 삭제됩니다."),
  codesStayTaken: (codes: string): string =>
    t(
      `Its access codes stay taken, and no other show can use them: ${codes}. To keep them, edit this show instead.`,
      `이 작품의 인증 코드(${codes})는 삭제 후에도 다른 작품에 쓸 수 없습니다. 계속 쓰려면 삭제하지 말고 작품을 수정하세요.`,
    ),
  publishedMeanwhile: t(
    "Another person has published a date in the meantime.",
    "그사이 다른 사용자가 회차를 공개했습니다.",
  ),
  bookingFee: (amount: string): string =>
    t(`Prices include a booking fee of ${amount}`, `가격에 예매 수수료 ${amount} 포함`),
  counterOnly: t("box office only", "현장 판매 전용"),
  seatNote: (text: string, seats: number): string => `${text}: ${t(plural(seats, "seat"), `${count(seats)}석`)}`,
  presale: (time: string): string => t(`Presale from ${time}`, `${time} 선예매 오픈`),
  noRefunds: t("No refunds", "환불 불가"),
  fullRefunds: t("Refunds in full until the start", "공연 시작까지 전액 환불"),
  limitedRefunds: t("Refunds with a fee or a deadline", "환불 수수료 또는 기한 있음"),
  transfers: t("Tickets can be transferred", "티켓 선물 가능"),
  resale: t("Tickets can be resold", "티켓 재판매 가능"),

  addDates: t("Add dates", "회차 추가"),
  addAnother: t("Add another date", "회차 하나 더 추가"),
  copyDate: t("Copy to a new date", "새 회차로 복사"),
  createDates: (dates: number): string => t(dates > 1 ? "Create dates" : "Create date", "회차 만들기"),
  copyHint: t(
    "A new date gets the prices, ticket types, allotments, sale opening and the show's codes, but no blocked seats.",
    "가격, 권종, 할당 좌석, 티켓 오픈 시각, 작품의 코드가 새 회차에 적용됩니다. 판매 보류 좌석은 복사되지 않습니다.",
  ),
  original: t("Terms", "판매 조건"),
  usualTerms: t("As most dates of this show", "이 작품의 대부분 회차와 동일"),
  termsOf: (start: string): string => t(`As on ${start}`, `${start} 회차와 동일`),
  publishAtOnce: t("Publish at once, without a draft", "초안 없이 바로 공개"),
  notInFuture: t("Choose a time in the future.", "미래 시각을 선택하세요."),
  startsTooEarly: t(
    "A copy keeps the original's opening times, so its sale or an allotment would end before it opens. Choose a later start.",
    "오픈 시각이 그대로 복사되므로 판매나 할당 좌석이 오픈 전에 마감됩니다. 더 늦은 일시를 선택하세요.",
  ),
  dateTwice: t("This date is listed twice.", "같은 회차가 두 번 입력되었습니다."),
  noDates: t("Add at least one date.", "회차를 하나 이상 추가하세요."),
  created: (start: string, isDraft: boolean): string =>
    t(`Created ${start}${isDraft ? ", as a draft" : ""}`, `${start} 회차 ${isDraft ? "초안 " : ""}등록 완료`),

  write: t("Write to ticket holders", "예매자에게 메일 보내기"),
  subject: t("Subject", "메일 제목"),
  usualSubject: (title: string): string => t(`About your tickets: ${title}`, `예매 안내: ${title}`),
  message: t("Message", "내용"),
  send: t("Send", "보내기"),
  sendNow: t("Send now", "지금 보내기"),
  recipients: (dates: string): string =>
    t(
      `This goes to everyone who has a ticket and an e-mail address: ${dates}.`,
      `티켓과 이메일 주소가 있는 모든 예매자에게 발송됩니다: ${dates}.`,
    ),
  mailPerDate: t(
    "A person with tickets for several dates gets one mail for each.",
    "여러 회차를 예매한 사람은 회차마다 한 통씩 받습니다.",
  ),
  askSend: t("Send this message? It cannot be taken back.", "이 메일을 보내시겠습니까? 발송은 취소할 수 없습니다."),
  sent: t("The message is on its way.", "메일 발송을 시작했습니다."),

  sales: t("Sales by day", "일별 판매"),
  tickets: t("Tickets sold", "판매 매수"),
  takings: t("Takings after refunds", "환불 후 매출"),
  ticketsOfDays: (span: string): string =>
    t(`Tickets sold less tickets returned, ${span}`, `판매 매수에서 환불 매수를 뺀 수, ${span}`),
  noTickets: t("None on these days.", "이 기간에는 없습니다."),
  earlier: t("Earlier", "이전"),
  later: t("Later", "다음"),

  thisDate: t("This date", "이 회차"),
  callOff: t("If it cannot take place", "공연을 진행할 수 없을 때"),
  callOffHint: t(
    "A postponement keeps the tickets valid. A cancellation refunds them all. Buyers get a mail in both cases.",
    "연기하면 티켓이 그대로 유효하고, 취소하면 모두 환불됩니다. 두 경우 모두 구매자에게 메일이 발송됩니다.",
  ),
  next: t("Continue", "계속"),
  postpone: t("Postpone", "공연 연기"),
  postponeNow: t("Postpone and tell buyers", "연기하고 구매자에게 알리기"),
  newStart: t("New start", "새 공연 일시"),
  refundsUntil: t("Full refunds until (optional)", "전액 환불 기한(선택)"),
  usualRefunds: t("The default is 14 days from today.", "기본값은 오늘부터 14일입니다."),
  postponeHint: (timeZone: string): string =>
    t(
      `Tickets stay valid. The end of the sale, allotment releases and refund deadlines move with the start. Buyers get a mail, and may ask for a full refund. Times are in ${timeZone}.`,
      `기존 티켓은 그대로 유효합니다. 판매 마감, 할당 좌석 전환, 환불 기한도 함께 옮겨집니다. 구매자는 메일을 받고 전액 환불을 신청할 수 있습니다. 시각은 ${timeZone} 기준입니다.`,
    ),
  askPostpone: (from: string, to: string): string =>
    t(`Move this date from ${from} to ${to}?`, `공연 일시를 변경하시겠습니까? ${from} → ${to}`),
  checkedInAlready: (tickets: number): string =>
    t(
      `Tickets already checked in: ${count(tickets)}. Undo their scans at the door page, or they cannot be refunded and may be refused on the new date.`,
      `이미 입장한 티켓이 ${count(tickets)}매 있습니다. 입장 화면에서 취소하지 않으면 환불할 수 없고, 새 일시에 입장이 거부될 수 있습니다.`,
    ),
  postponed: (start: string, until: string): string =>
    t(
      `Moved to ${start}. Full refunds are open until ${until}.`,
      `새 공연 일시는 ${start}입니다. ${until}까지 전액 환불할 수 있습니다.`,
    ),

  cancel: t("Cancel performance", "공연 취소"),
  cancelNow: t("Cancel and refund all orders", "공연 취소 및 전체 환불"),
  askCancel: (date: string): string => t(`Cancel ${date}?`, `${date} 공연을 취소하시겠습니까?`),
  loss: (seats: bigint, sum: string): string =>
    t(
      `Sales end immediately. ${plural(seats, "sold seat")} will be refunded in full (about ${sum}). This cannot be undone.`,
      `판매가 즉시 종료되고, 판매된 ${count(seats)}석이 전액 환불됩니다(약 ${sum}). 이 작업은 되돌릴 수 없습니다.`,
    ),
  unknownLoss: t(
    "Sales end immediately. All sold seats will be refunded in full. This cannot be undone.",
    "판매가 즉시 종료되고, 판매된 좌석이 모두 전액 환불됩니다. 이 작업은 되돌릴 수 없습니다.",
  ),
  reservationsEnd: t("All telephone reservations end.", "전화 예약은 모두 종료됩니다."),
  withoutAddress: (bookings: number): string =>
    t(
      `Bookings without an e-mail address: ${count(bookings)}. These customers get no mail, so download their list now and call them.`,
      `이메일 주소가 없는 예매가 ${count(bookings)}건 있습니다. 메일이 가지 않으니 지금 명단을 내려받아 전화로 안내하세요.`,
    ),
  reservation: t("Telephone reservation", "전화 예약"),
  downloadCalls: t("Download the list (CSV)", "명단 내려받기(CSV)"),
  cancelledAt: (time: string, who: string): string =>
    t(`Cancelled ${time}${who && ` by ${who}`}`, `${time} 공연 취소${who && ` (처리자: ${who})`}`),
  handBackCash: (sum: string): string => t(`hand back ${sum} in cash`, `현금 ${sum} 반환`),
  handBackCard: (sum: string): string => t(`refund ${sum} on the card terminal`, `카드 단말기에서 ${sum} 환불`),
  owed: (sum: string): string => t(`${sum} is not yet refunded`, `${sum} 미환불`),
};

// Everything that the manager's pages say, in English and Korean.

import type { Language } from "../element/words";

const en = {
  email: "E-mail address", sendCode: "Send me a code", code: "Code", signOut: "Sign out",
  codeSent: (email: string) => `If ${email} has an account, a code is on its way. It works for ten minutes.`,
  signedOut: "The sign-in has ended, or the key is not valid. Sign in again.", noRole: "This token has neither the role admin nor the role cashier.", notForRole: "Your role cannot open this page.",

  today: "Today", nothingToday: "Nothing has been sold today.", upcoming: "Upcoming", attention: "Needs attention", activity: "Activity", andMore: (count: string) => `And ${count} more`,
  handBackCash: (sum: string) => `hand back ${sum} in cash`, handBackCard: (sum: string) => `refund ${sum} on the card terminal`, askForAccount: "ask the buyer for a bank account",
  jobFailed: (job: string) => `Not finished: ${job}`, refundsWait: "Some payments or refunds are still open.",
  refundsLeft: (refused: number, waiting: number) =>
    [refused > 0 && `Refunds that the payment provider refused: ${refused}.`, waiting > 0 && `Refunds that need the buyer's bank account: ${waiting}.`, "Settle these orders, then retry."].filter(Boolean).join(" "),
  differences: (count: string) => `Payments that differ from the provider's records: ${count}. See earlybirdctl differences.`,
  erasures: (count: string) => `Buyers who ask for their data to be erased: ${count}. See earlybirdctl contacts requests.`,
  showTechnical: "Show latency, rejections and nodes", hideTechnical: "Hide latency, rejections and nodes",

  staff: "Staff", name: "Name", role: "Role", organiser: "Organiser", allOrganisers: "All", onlyOrganiser: "Only for this organiser (optional)", noStaff: "No staff accounts yet.",
  roles: { admin: "Administrator", cashier: "Cashier", bff: "Shop" } as Record<string, string>,
  rolesHint: "A cashier sells at the box office, finds orders and runs the door. An administrator also sets up shows, refunds and manages staff.",
  invite: "Invite a person", inviteNow: "Send invitation", invited: (email: string) => `${email} can now sign in.`, remove: "Remove", removeNow: "Remove account",
  askRemove: (name: string, keys: string) => `Remove ${name}? The account stops working within five seconds.${keys && ` Its API keys are revoked too, which stops the programs that use them: ${keys}.`}`,
  remainingAccess: (names: string) => `It granted access that has not ended with it. Check: ${names}`, scannersOf: (date: string) => `the scanners of ${date}`, continueAs: (account: string) => `Continue as ${account}`,
  keys: "API keys", keysHint: "A program, such as the shop, signs in with a key.", createdBy: "Created by", newKey: "New API key", createKey: "Create key", keyId: "Name (a-z, 0-9 and -)",
  secret: "Copy this key now. It is not shown again.", revoke: "Revoke", revokeNow: "Revoke key", askRevoke: (name: string) => `Revoke ${name}? Programs that use it stop working within five seconds.`,

  postpone: "Postpone", postponeNow: "Postpone and tell buyers", newStart: "New start", refundsUntil: "Full refunds until (default: 14 days)",
  postponeHint: (timeZone: string) =>
    `Tickets stay valid. The end of the sale, allotment releases and refund deadlines move with the start. Buyers get a mail, and may ask for a full refund. Times are in ${timeZone}.`,
  checkedInAlready: (count: string) => `Tickets already checked in: ${count}. Undo their scans at the door page, or they cannot be refunded and may be refused on the new date.`,
  notANewStart: "Choose a time in the future that differs from the present start.", notBeforeStart: "Choose a time between now and the new start.",
  postponed: (start: string, until: string) => `Moved to ${start}. Full refunds are open until ${until}.`, usePostpone: "To move a date that has buyers, use Postpone instead.",
  reservationsEnd: (count: string) => `Telephone reservations that end without a mail: ${count}. Note their phone numbers at the box office first.`,

  cashUp: "Cash-up", firstDay: "First day", lastDay: "Last day", timeZone: "Time zone", csv: "Download CSV", refresh: "Refresh", noPeriod: "Choose a first day that is not after the last day.",
  cashUpOf: (from: string, to: string, timeZone: string) => `Cash-up for ${from === to ? from : `${from} to ${to}`} (${timeZone})`,
  cashUpHint: "All performances count. A refund at the counter counts when the money is handed back.", byChannel: "By channel", paidOutside: "Online, refunded by hand", byCashier: "By day and cashier",
  day: "Day", cashier: "Cashier", currency: "Currency", ticketsSold: "Sold", taken: "Taken", refunded: "Refunded", net: "Net", nothingSold: "Nothing was sold.",
  damaged: (orders: string) => `The sums lack these orders, whose records are damaged: ${orders}`,

  settlement: "Settlement", wholeShow: "All dates of the show", ordersCsv: "Download orders", house: "House", date: "Date", capacity: "Capacity", paidTickets: "Paid tickets", attendance: "Attendance",
  settlementHint: "Net is the face value plus booking fees, less discounts and refunds. It includes the fees kept on refunds.",
  ticketType: "Ticket type", each: "Price", faceValue: "Face value", bookingFees: "Booking fees", discounts: "Discounts", refundFees: "Kept on refunds",
  tax: "Tax", taxRate: "Rate", withTax: "Sales after refunds, with tax", taxIncluded: "Tax included", noTaxRecorded: "No tax recorded",
  orderColumns: ["Performance", "Start", "Order", "Booking reference", "Buyer", "Ordered", "Channel", "Status", "Seats", "Seats left", "Amount", "Refunded", "Currency", "Receipt number"],
};

const ko: typeof en = {
  email: "이메일 주소", sendCode: "인증 코드 받기", code: "인증 코드", signOut: "로그아웃",
  codeSent: email => `${email} 계정이 있으면 인증 코드가 발송됩니다. 코드는 10분간 유효합니다.`,
  signedOut: "로그인이 만료되었거나 키가 올바르지 않습니다. 다시 로그인하세요.", noRole: "이 토큰에는 admin 또는 cashier 역할이 없습니다.", notForRole: "현재 역할로는 이 페이지를 열 수 없습니다.",

  today: "오늘", nothingToday: "오늘 판매 내역이 없습니다.", upcoming: "예정된 공연", attention: "처리할 일", activity: "작업 이력", andMore: count => `외 ${count}건`,
  handBackCash: sum => `현금 ${sum} 지급`, handBackCard: sum => `카드 단말기에서 ${sum} 취소`, askForAccount: "구매자에게 환불 계좌 확인",
  jobFailed: job => `완료되지 않음: ${job}`, refundsWait: "아직 끝나지 않은 결제나 환불이 있습니다.",
  refundsLeft: (refused, waiting) =>
    [refused > 0 && `PG사가 거절한 환불이 ${refused}건 있습니다.`, waiting > 0 && `환불 계좌가 필요한 주문이 ${waiting}건 있습니다.`, "해당 주문을 처리한 뒤 재시도하세요."].filter(Boolean).join(" "),
  differences: count => `PG사 내역과 다른 결제가 ${count}건 있습니다. earlybirdctl differences로 확인하세요.`,
  erasures: count => `개인정보 삭제 요청이 ${count}건 있습니다. earlybirdctl contacts requests로 확인하세요.`,
  showTechnical: "응답 시간, 거절, 노드 보기", hideTechnical: "응답 시간, 거절, 노드 숨기기",

  staff: "직원", name: "이름", role: "역할", organiser: "기획사", allOrganisers: "전체", onlyOrganiser: "특정 기획사 전용(선택)", noStaff: "등록된 직원이 없습니다.",
  roles: { admin: "관리자", cashier: "매표원", bff: "예매 사이트" },
  rolesHint: "매표원은 현장 판매, 주문 조회, 검표를 할 수 있습니다. 관리자는 공연 등록, 환불, 직원 관리도 할 수 있습니다.",
  invite: "직원 초대", inviteNow: "초대 메일 보내기", invited: email => `이제 ${email} 주소로 로그인할 수 있습니다.`, remove: "삭제", removeNow: "계정 삭제",
  askRemove: (name, keys) => `${name} 계정을 삭제하시겠습니까? 5초 안에 사용이 중지됩니다.${keys && ` 이 계정이 만든 API 키도 폐기되어, 이를 쓰는 프로그램이 멈춥니다: ${keys}.`}`,
  remainingAccess: names => `함께 종료되지 않은 접근 권한이 있습니다. 확인하세요: ${names}`, scannersOf: date => `${date}의 스캐너`, continueAs: account => `${account} 계정으로 계속`,
  keys: "API 키", keysHint: "예매 사이트 같은 프로그램은 키로 접속합니다.", createdBy: "만든 사람", newKey: "새 API 키", createKey: "키 만들기", keyId: "이름(a-z, 0-9, -)",
  secret: "지금 키를 복사하세요. 다시 표시되지 않습니다.", revoke: "폐기", revokeNow: "키 폐기", askRevoke: name => `${name} 키를 폐기하시겠습니까? 이 키를 쓰는 프로그램은 5초 안에 멈춥니다.`,

  postpone: "공연 연기", postponeNow: "연기하고 구매자에게 알리기", newStart: "새 공연 일시", refundsUntil: "전액 환불 기한(기본 14일)",
  postponeHint: timeZone => `기존 티켓은 그대로 유효합니다. 판매 마감, 할당 좌석 전환, 환불 기한도 함께 옮겨집니다. 구매자는 메일을 받고 전액 환불을 신청할 수 있습니다. 시각은 ${timeZone} 기준입니다.`,
  checkedInAlready: count => `이미 입장한 티켓이 ${count}매 있습니다. 검표 화면에서 취소하지 않으면 환불할 수 없고, 새 일시에 입장이 거부될 수 있습니다.`,
  notANewStart: "현재 공연 일시와 다른 미래 시각을 선택하세요.", notBeforeStart: "지금부터 새 공연 일시 사이의 시각을 선택하세요.",
  postponed: (start, until) => `새 공연 일시는 ${start}입니다. ${until}까지 전액 환불할 수 있습니다.`, usePostpone: "구매자가 있는 공연의 일시는 ‘공연 연기’로 변경하세요.",
  reservationsEnd: count => `전화 예약 ${count}건은 안내 메일 없이 종료됩니다. 먼저 현장 매표소 화면에서 연락처를 확인하세요.`,

  cashUp: "시재 마감", firstDay: "시작일", lastDay: "종료일", timeZone: "시간대", csv: "CSV 내려받기", refresh: "새로고침", noPeriod: "시작일은 종료일보다 늦을 수 없습니다.",
  cashUpOf: (from, to, timeZone) => `${from === to ? from : `${from}~${to}`} 시재 마감(${timeZone})`,
  cashUpHint: "모든 공연의 합계입니다. 현장 환불은 환불금을 지급한 때에 반영됩니다.", byChannel: "판매 경로별", paidOutside: "온라인 예매 직접 환불", byCashier: "일자·매표원별",
  day: "일자", cashier: "매표원", currency: "통화", ticketsSold: "판매", taken: "수납액", refunded: "환불액", net: "순매출", nothingSold: "판매 내역이 없습니다.",
  damaged: orders => `기록이 손상된 다음 주문은 합계에서 빠졌습니다: ${orders}`,

  settlement: "정산서", wholeShow: "전체 회차", ordersCsv: "주문 내역 내려받기", house: "객석 현황", date: "공연 일시", capacity: "정원", paidTickets: "유료 티켓", attendance: "입장 인원",
  settlementHint: "순매출은 티켓 금액과 예매 수수료에서 할인과 환불을 뺀 금액이며, 취소 수수료를 포함합니다.",
  ticketType: "권종", each: "단가", faceValue: "티켓 금액", bookingFees: "예매 수수료", discounts: "할인", refundFees: "취소 수수료",
  tax: "세금", taxRate: "세율", withTax: "환불 차감 매출(세금 포함)", taxIncluded: "포함된 세액", noTaxRecorded: "세금 기록 없음",
  orderColumns: ["공연", "공연 일시", "주문 번호", "예매번호", "구매자", "주문 일시", "판매 경로", "상태", "매수", "남은 매수", "금액", "환불액", "통화", "영수증 번호"],
};

export const OFFICE_WORDS: Record<Language, typeof en> = { en, ko };

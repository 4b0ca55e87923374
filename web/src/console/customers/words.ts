// The words of the search and of a customer's page.

import { t } from "../text/language";
import { words as shared } from "../text/words";

export const words = {
  ...shared,
  find: t("Find a customer", "고객 찾기"),
  searchNote: t("The search covers all dates.", "모든 회차에서 검색합니다."),
  found: t("Customers found", "검색된 고객"),
  notFound: t("No matching customer or order.", "일치하는 고객이나 주문이 없습니다."),
  moreMatches: t(
    "More may match. Narrow the search to see them.",
    "결과가 더 있을 수 있습니다. 검색어를 더 자세히 입력하세요.",
  ),
  unnamed: t("Customer without a name", "이름 없는 고객"),
  customerId: (id: string): string => t(`Customer ID ${id}`, `고객 ID ${id}`),

  newestOnly: (count: number): string =>
    t(
      `These are the newest ${count} orders. Search for the reference of an older one.`,
      `최근 주문 ${count}건입니다. 이전 주문은 예매번호로 검색하세요.`,
    ),
  openOrder: t("Open order", "주문 열기"),
  claims: t("Holds, waitlists and received tickets", "선점, 예매 대기, 선물받은 티켓"),
  holds: (seats: string, time: string): string => t(`Holding ${seats} until ${time}`, `선점 중: ${seats}, ${time}까지`),
  isOffered: (seats: string, time: string): string =>
    t(`Waitlist offer for ${seats} until ${time}`, `대기 좌석 배정: ${seats}, ${time}까지`),
  isPaying: (seats: string): string => t(`Paying for ${seats}`, `결제 중: ${seats}`),
  waits: (seats: string, position: number): string =>
    t(`On the waitlist for ${seats}, position ${position}`, `예매 대기: ${seats}, 대기 순번 ${position}번`),
  received: (seats: string): string => t(`Received ${seats}`, `선물받음: ${seats}`),

  account: t("Account", "계정"),
  editContact: t("Edit contact", "연락처 수정"),
  reservation: t("Reservation", "예약"),
  contactNote: t(
    "The ticked bookings are corrected too. A new address voids the tickets that went to the old one, and gets new " +
      "ones. The recipient of a gift stays. A member whose address comes from a list also signs in with the new " +
      "one, if an administrator saves it.",
    "선택한 예매도 함께 수정됩니다. 주소를 바꾸면 이전 주소로 보낸 티켓은 무효가 되고 새 티켓이 발송됩니다. 선물 받는 분의 정보는 바뀌지 않습니다. " +
      "관리자가 저장하면 회원 명단에서 가져온 로그인 주소도 바뀝니다.",
  ),
  isPayer: (recipient: string, payer: string): string =>
    t(
      `This order is for ${recipient}, but this page belongs to its payer, ${payer}. The recipient can sign in to the shop, and download or erase their own data under “My account”.`,
      `이 주문의 받는 사람은 ${recipient}이지만, 이 화면은 결제자 ${payer} 님의 정보입니다. 받는 사람은 예매 사이트에 로그인해 ‘내 계정’에서 본인 정보를 내려받거나 삭제를 요청할 수 있습니다.`,
    ),
  openPayer: (payer: string): string => t(`Open the account of ${payer}`, `${payer} 님의 계정 열기`),
  grade: t("Grade", "회원 등급"),
  hasGrade: (grade: string): string => t(`Grade: ${grade}`, `회원 등급: ${grade}`),
  changeGrade: t("Change grade", "등급 변경"),
  gradeNote: t(
    "Presales and ticket types name grades. Leave it empty for none.",
    "선예매와 권종에 쓰입니다. 등급이 없으면 비워 두세요.",
  ),
  separate: t("Count as a separate person", "별도 고객으로 인정"),
  askSeparate: t(
    "Accounts that share a mailbox count as one person in sales that need a sign-in. This account then has a share of its own.",
    "같은 메일함을 쓰는 계정은 로그인이 필요한 판매에서 한 사람으로 취급됩니다. 이 계정에 별도의 구매 한도를 부여합니다.",
  ),
  noDuplicate: t("This account already counts as a person of its own.", "이미 별도 고객으로 취급되는 계정입니다."),

  data: t("Personal data", "개인정보"),
  export: t("Download the data", "개인정보 내려받기"),
  otherRecords: t(
    "These orders have the same address under another customer record. Download or erase them there:",
    "다음 주문은 주소가 같지만 다른 고객 기록에 속합니다. 해당 기록에서 내려받거나 삭제하세요:",
  ),
  alsoCovers: (names: string): string =>
    t(`This record also covers the orders in the name of ${names}.`, `이 기록에는 ${names} 명의의 주문도 포함됩니다.`),
  onlyAddress: (email: string): string =>
    t(
      `Other people have bought in the same browser. Only the details of ${email} are erased.`,
      `같은 브라우저에서 다른 사람도 구매했습니다. ${email}의 정보만 삭제됩니다.`,
    ),
  severalPeople: t(
    "Several people have used this browser, so nothing was erased. Search for the person's address, and erase there.",
    "이 브라우저에서 여러 사람이 구매해 삭제하지 않았습니다. 해당 고객의 주소를 검색한 뒤 그 화면에서 삭제하세요.",
  ),
  erase: t("Erase", "개인정보 삭제"),
  eraseNow: t("Erase for good", "영구 삭제"),
  askErase: (name: string): string =>
    t(
      `Erase ${name}? Names, addresses, mail, membership and waitlist places are deleted. Seats and amounts stay in the reports. This cannot be undone.`,
      `${name}의 개인정보를 삭제할까요? 이름, 주소, 메일, 회원 정보, 예매 대기가 삭제되고 좌석과 금액은 보고서에 남습니다. 되돌릴 수 없습니다.`,
    ),
  eraseNote: t(
    "A ticket for a date to come or an open refund prevents the erasure. A hold stops it halfway: the other dates are erased, and the contact stays.",
    "예정된 회차의 티켓이나 미완료 환불이 있으면 삭제할 수 없습니다. 선점이 있으면 나머지 회차만 삭제되고 연락처는 남습니다.",
  ),
  blockedByDates: (dates: string): string =>
    t(
      `The erasure is not complete: the customer has a ticket, a hold or an open refund for ${dates}. Refund it or wait until it is over, and erase again.`,
      `삭제가 완료되지 않았습니다. ${dates}에 티켓, 선점 또는 미완료 환불이 있습니다. 환불하거나 끝난 뒤 다시 삭제하세요.`,
    ),
  blockedByBallot: t(
    "The erasure is not complete: the customer has applied in a ballot. Erase again when it has finished.",
    "삭제가 완료되지 않았습니다. 진행 중인 추첨에 응모한 고객입니다. 추첨이 끝난 뒤 다시 삭제하세요.",
  ),
  erasureStopped: t("The erasure was stopped.", "삭제가 중단되었습니다."),
  erasureGoesOn: t("The erasure goes on in the background.", "삭제가 백그라운드에서 계속됩니다."),
  erased: t("The customer's data is erased.", "고객의 개인정보를 삭제했습니다."),
  requests: t("Requests for erasure", "개인정보 삭제 요청"),
  noRequests: t("No open requests.", "처리할 요청이 없습니다."),
  askedOn: (date: string): string => t(`Asked on ${date}`, `${date} 요청`),
  dismiss: t("Dismiss", "요청 종결"),
  askDismiss: t("Close this request without erasing anything?", "삭제하지 않고 요청을 종결할까요?"),
};

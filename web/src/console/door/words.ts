// The words of the door and of printed tickets.

import { IssuedTicket_Presence as Presence } from "../../../api/earlybird/v1/tickets_pb.js";
import { t } from "../text/language";
import { words as shared } from "../text/words";

export const doorWords = {
  ...shared,
  insideOf: (tickets: string): string =>
    t(`inside, of ${tickets} ${tickets === "1" ? "ticket" : "tickets"}`, `명 입장 중, 전체 ${tickets}매`),
  presence: {
    [Presence.NOT_ENTERED]: t("Not arrived", "미입장"),
    [Presence.INSIDE]: t("Inside", "입장 중"),
    [Presence.EXITED]: t("Checked out", "퇴장"),
  } as Record<Presence, string>,
  people: (count: string): string => t(`People in the venue: ${count}.`, `장내 인원 ${count}명.`),
  peopleHint: t(
    "This includes refunded tickets and offline conflicts.",
    "환불된 티켓과 오프라인 판정 불일치를 포함합니다.",
  ),
  columns: t(
    "Block,Row,Seat,Entry number,Ticket type,Buyer,Order,Reference,Status,Name,Booking reference",
    "구역,열,좌석,입장 번호,권종,구매자,주문 번호,참조 번호,상태,예매자,예매번호",
  ).split(","),
  download: t("Door list (CSV)", "입장 명단(CSV)"),

  byHand: t("Check in by hand", "수동 입장 처리"),
  find: t("Name, booking reference, phone, e-mail, order or seat", "이름, 예매번호, 전화번호, 이메일, 주문 번호, 좌석"),
  notFound: (seat: string): string =>
    t(
      `No valid ticket matches. Refunded and unpaid orders have none. To find a seat, enter its block, row and number, such as “${seat}”.`,
      `일치하는 유효 티켓이 없습니다. 환불되었거나 결제 전인 주문에는 티켓이 없습니다. 좌석은 ‘${seat}’처럼 구역, 열, 번호를 입력하세요.`,
    ),
  tooMany: t(
    "More tickets may match. Narrow the search to see them.",
    "일치하는 티켓이 더 있을 수 있습니다. 검색어를 더 자세히 입력하세요.",
  ),
  checkIn: t("Check in", "입장 처리"),
  checkOut: t("Check out", "퇴장 처리"),
  scansOfSeat: t("Scans", "검표 이력"),
  reissue: t("Reissue", "재발급"),
  reissueNow: t("Void and reissue", "무효화 후 재발급"),
  askReissue: (seat: string): string =>
    t(
      `Reissue ${seat}? Its present code stops working. This cannot be undone.`,
      `${seat} 티켓을 재발급하시겠습니까? 기존 코드는 사용할 수 없게 됩니다. 이 작업은 되돌릴 수 없습니다.`,
    ),
  reissueInside: t(
    "The old code has entered, and the new one can enter too.",
    "기존 코드로 이미 입장했으며, 새 코드로도 입장할 수 있습니다.",
  ),
  reissued: (seat: string): string => t(`${seat} has a new code.`, `${seat} 티켓을 재발급했습니다.`),

  latest: t("Latest scans", "최근 검표"),
  noScans: t("No scans yet.", "검표 내역이 없습니다."),
  olderScans: t("Show older scans", "이전 검표 더 보기"),
  entered: t("Checked in", "입장 완료"),
  exited: t("Checked out", "퇴장 완료"),
  refused: (why: string): string => t(`Refused: ${why}`, `거부: ${why}`),
  verdicts: {
    ALREADY_INSIDE: t("already inside", "이미 입장한 티켓"),
    NOT_INSIDE: t("not inside", "입장하지 않은 티켓"),
    VOID: t("void ticket", "무효 티켓"),
    OTHER_PERFORMANCE: t("ticket for another date", "다른 공연의 티켓"),
    OTHER_ZONE: t("ticket for another block", "다른 구역의 티켓"),
    NOT_A_TICKET: t("not a ticket", "티켓이 아닌 코드"),
  } as Record<string, string>,
  firstEntry: (time: string, scanner: string): string =>
    t(`Entered ${time}${scanner && ` at ${scanner}`}.`, `${time}${scanner && ` ${scanner}에서`} 입장.`),
  scanner: (number: number): string => t(`Scanner ${number}`, `스캐너 ${number}`),
  manual: t("By hand", "수동 처리"),
  offline: t("offline", "오프라인"),
  scannerClock: (time: string): string => t(`scanner's clock: ${time}`, `스캐너 시각: ${time}`),
  undone: t("Undone", "취소됨"),
  undo: t("Undo", "취소"),
  askUndoEntry: (seat: string): string =>
    t(
      `Undo the check-in of ${seat}? The ticket can then enter again.`,
      `${seat} 입장 처리를 취소하시겠습니까? 이 티켓으로 다시 입장할 수 있게 됩니다.`,
    ),
  askUndoExit: (seat: string): string =>
    t(
      `Undo the check-out of ${seat}? The ticket then counts as inside.`,
      `${seat} 퇴장 처리를 취소하시겠습니까? 이 티켓은 입장 중으로 바뀝니다.`,
    ),
  undoNow: t("Undo scan", "검표 취소"),
  askUndoConflict: t(
    "Undo this scan? It then no longer counts as a person who passed the door.",
    "이 검표를 취소하시겠습니까? 통과한 인원에서 제외됩니다.",
  ),

  conflicts: t("Conflicts", "판정 불일치"),
  noConflicts: t(
    "No offline scanner has disagreed with the server.",
    "오프라인 스캐너의 판정이 서버와 달랐던 검표가 없습니다.",
  ),
  conflictNames: {
    DOUBLE_ENTRY: t("Entered twice", "중복 입장"),
    WRONGLY_ADMITTED: t("Let through by mistake", "잘못 통과됨"),
    WRONGLY_REFUSED: t("Refused by mistake", "잘못 거부됨"),
    REVOKED_SCANNER: t("Revoked scanner", "해제된 스캐너"),
  } as Record<string, string>,
  doubleEntry: t(
    "An offline scanner admitted a ticket that was already inside. Two people may have the same code.",
    "이미 입장한 티켓을 오프라인 스캐너가 다시 입장시켰습니다. 두 사람이 같은 코드를 가지고 있을 수 있습니다.",
  ),
  wronglyAdmitted: (why: string): string =>
    t(
      `An offline scanner let this code pass. The server refuses it: ${why}.`,
      `오프라인 스캐너가 이 코드를 통과시켰습니다. 서버의 거부 사유: ${why}.`,
    ),
  wronglyRefused: (why: string): string =>
    t(
      `The ticket is valid, but an offline scanner showed “${why}”. Its holder may still be waiting.`,
      `유효한 티켓을 오프라인 스캐너가 거부했습니다(${why}). 관객이 아직 기다리고 있을 수 있습니다.`,
    ),
  revokedScanner: t(
    "A revoked scanner let this code pass. The scan does not count, so check the ticket by hand.",
    "해제된 스캐너가 이 코드를 통과시켰습니다. 이 검표는 반영되지 않으므로 티켓을 직접 확인하세요.",
  ),

  scanners: t("Scanners", "스캐너"),
  noScanners: t(
    "No scanners yet. Pair a phone, or a computer with a keyboard-type scanner.",
    "스캐너가 없습니다. 휴대전화나 키보드 방식 스캐너가 달린 컴퓨터를 연결하세요.",
  ),
  askForScanner: t(
    "No scanners yet. An administrator can pair one.",
    "스캐너가 없습니다. 관리자가 연결할 수 있습니다.",
  ),
  allBlocks: t("All blocks", "전체 구역"),
  onlineOnly: t("Online only", "온라인 전용"),
  countScans: (count: string): string => t(`${count} ${count === "1" ? "scan" : "scans"}`, `검표 ${count}건`),
  online: t("Online", "온라인"),
  lastContact: (ago: string): string => t(`Last contact ${ago}`, `마지막 통신 ${ago}`),
  noContact: t("No contact yet", "통신 기록 없음"),
  revoked: t("Revoked", "해제됨"),
  expired: t("Expired", "만료됨"),
  revoke: t("Revoke", "해제"),
  revokeNow: t("Revoke scanner", "스캐너 해제"),
  revokeEverywhere: t("Revoke this name on all dates", "모든 회차에서 같은 이름 해제"),
  askRevoke: (name: string): string =>
    t(
      `Revoke ${name}? It stops working as soon as it is online. Scans that it has not uploaded yet will not count, and its admissions become conflicts.`,
      `${name} 스캐너를 해제하시겠습니까? 온라인이 되는 즉시 사용할 수 없습니다. 아직 전송되지 않은 검표는 반영되지 않고, 통과시킨 건은 판정 불일치로 기록됩니다.`,
    ),
  pair: t("Pair a scanner", "스캐너 연결"),
  nameExample: t("North door 2", "북문 2"),
  blocks: t("Blocks (none selected: all)", "구역(선택하지 않으면 전체)"),
  validFor: t("Valid for", "유효 기간"),
  untilOver: t("Until the day after the performance", "공연 다음 날까지"),
  days: (days: number): string => t(days === 1 ? "1 day" : `${days} days`, `${days}일`),
  onlineOnlyHint: t("Online only: admit no tickets without a connection", "온라인 전용: 연결이 끊기면 입장 불가"),
  create: t("Show pairing code", "연결 코드 표시"),
  otherDates: (most: number): string =>
    t(`Also for other dates in this hall (up to ${most})`, `이 공연장의 다른 회차에도 사용(최대 ${most}개)`),
  expiresEarly: (start: string): string =>
    t(
      `The pairing expires before the performance of ${start} is over. Choose a longer validity, or pair later.`,
      `${start} 공연이 끝나기 전에 연결이 만료됩니다. 유효 기간을 늘리거나 나중에 연결하세요.`,
    ),
  mayBeDeleted: t(
    "A date is more than seven days ahead. Safari deletes the pairing if the scanner page is not used for seven days.",
    "7일 넘게 남은 회차가 있습니다. Safari는 스캐너 페이지를 7일 동안 사용하지 않으면 연결을 삭제합니다.",
  ),
  pairNamed: (name: string): string => t(`Pair ${name}`, `${name} 연결`),
  pairingCode: t("Pairing QR code", "연결용 QR 코드"),
  link: t("Pairing link", "연결 링크"),
  paired: t("The scanner is connected.", "스캐너가 연결되었습니다."),
  pairHint: t(
    "Scan this code with the phone's camera, or open the link on the device. It is shown only once. Keep it private: any device that opens it can check tickets in.",
    "휴대전화 카메라로 이 코드를 찍거나 기기에서 링크를 여세요. 한 번만 표시됩니다. 링크를 연 기기는 모두 검표할 수 있으니 외부에 공유하지 마세요.",
  ),
  noLink: t(
    "This node has no browser port, so it does not serve the scanner page. Set browsers.listen, and pair again. Another scanner app can use this token.",
    "이 노드에는 브라우저 포트가 없어 스캐너 페이지를 제공하지 않습니다. browsers.listen을 설정한 뒤 다시 연결하세요. 다른 스캐너 앱에서는 이 토큰을 사용할 수 있습니다.",
  ),
  token: t("Scanner token", "스캐너 토큰"),
  notHttps: t(
    "Phones allow the camera and offline reloads only over HTTPS. Set browsers.public_url to an HTTPS address that they can reach.",
    "휴대전화의 카메라와 오프라인 새로고침은 HTTPS에서만 동작합니다. browsers.public_url을 휴대전화에서 접속할 수 있는 HTTPS 주소로 설정하세요.",
  ),

  showTicket: t("Show ticket", "티켓 보기"),
  printTickets: t("Print tickets", "티켓 인쇄"),
  noTickets: t("There is no valid ticket to print.", "인쇄할 유효 티켓이 없습니다."),
  row: t("Row", "열"),
  seat: t("Seat", "좌석"),
  entryNumber: t("Entry number", "입장 번호"),
  codeOf: (seat: string): string => t(`QR code of ${seat}`, `${seat} QR 코드`),
};

// Everything that the door and printed tickets say, in English and Korean.

import type { Language } from "../element/words";

/** Texts by the names of an enum of the API. */
type Named = Record<string, string>;

const en = {
  title: "Door", insideOf: (tickets: string) => `inside, of ${tickets} ${tickets === "1" ? "ticket" : "tickets"}`,
  presence: { NOT_ENTERED: "Not arrived", INSIDE: "Inside", EXITED: "Checked out" } as Named,
  people: (count: string) => `People in the venue: ${count}.`, peopleHint: "This includes refunded tickets and offline conflicts.",
  stale: (why: string) => `This page is not up to date, and keeps trying. ${why}`,
  download: "Door list (CSV)",
  columns: ["Zone", "Row", "Seat", "Entry number", "Ticket type", "Buyer", "Order", "Reference", "Status", "Name", "Booking reference"],

  byHand: "Check in by hand", find: "Name, booking reference, phone, e-mail, order or seat",
  notFound: "No valid ticket matches. Refunded and unpaid orders have none.", tooMany: "More tickets may match. Narrow the search to see them.",
  checkIn: "Check in", checkOut: "Check out", scansOfSeat: "Scans",
  reissue: "Reissue", reissueNow: "Void and reissue",
  askReissue: (seat: string) => `Reissue ${seat}? Its present code stops working. This cannot be undone.`, reissueInside: "The old code has entered, and the new one can enter too.",
  reissued: (seat: string) => `${seat} has a new code.`,

  latest: "Latest scans", noScans: "No scans yet.", olderScans: "Show older scans",
  entered: "Checked in", exited: "Checked out", refused: (why: string) => `Refused: ${why}`,
  verdicts: {
    ALREADY_INSIDE: "already inside", NOT_INSIDE: "not inside", VOID: "void ticket", OTHER_PERFORMANCE: "ticket for another performance",
    OTHER_ZONE: "ticket for another zone", NOT_A_TICKET: "not a ticket",
  } as Named,
  firstEntry: (time: string, scanner: string) => `Entered ${time}${scanner && ` at ${scanner}`}.`,
  scanner: (number: number) => `Scanner ${number}`, manual: "By hand", offline: "offline", scannerClock: (time: string) => `scanner's clock: ${time}`, undone: "Undone",
  undo: "Undo", askUndoEntry: (seat: string) => `Undo the check-in of ${seat}? The ticket can then enter again.`,
  askUndoExit: (seat: string) => `Undo the check-out of ${seat}? The ticket then counts as inside.`, undoNow: "Undo scan",
  askUndoConflict: "Undo this scan? It then no longer counts as a person who passed the door.",

  conflicts: "Conflicts", noConflicts: "No offline scanner has disagreed with the server.",
  conflictNames: { DOUBLE_ENTRY: "Entered twice", WRONGLY_ADMITTED: "Let through by mistake", WRONGLY_REFUSED: "Refused by mistake", REVOKED_SCANNER: "Revoked scanner" } as Named,
  doubleEntry: "An offline scanner admitted a ticket that was already inside. Two people may have the same code.",
  wronglyAdmitted: (why: string) => `An offline scanner let this code pass. The server refuses it: ${why}.`,
  wronglyRefused: (why: string) => `The ticket is valid, but an offline scanner showed “${why}”. Its holder may still be waiting.`,
  revokedScanner: "A revoked scanner let this code pass. The scan does not count, so check the ticket by hand.",

  scanners: "Scanners", noScanners: "No scanners yet. Pair a phone, or a computer with a keyboard-type scanner.",
  allZones: "All zones", onlineOnly: "Online only", countScans: (count: string) => `${count} ${count === "1" ? "scan" : "scans"}`,
  online: "Online", lastContact: (ago: string) => `Last contact ${ago}`, noContact: "No contact yet", revoked: "Revoked", expired: "Expired",
  revoke: "Revoke", revokeNow: "Revoke scanner", revokeEverywhere: "Revoke this name on all dates",
  askRevoke: (name: string) => `Revoke ${name}? It stops working as soon as it is online. Scans that it has not uploaded yet will not count, and its admissions become conflicts.`,
  pair: "Pair a scanner", name: "Name", nameExample: "North door 2", zones: "Zones (none selected: all)", validFor: "Valid for", days: (days: number) => (days === 1 ? "1 day" : `${days} days`),
  onlineOnlyHint: "Online only: admit no tickets without a connection", create: "Show pairing code",
  otherDates: (most: number) => `Also for other dates at this venue (up to ${most})`, noOtherDates: (why: string) => `Other dates cannot be listed. ${why}`,
  expiresEarly: (start: string) => `The pairing expires before the performance of ${start} is over. Choose a longer validity, or pair later.`,
  mayBeDeleted: "A date is more than seven days ahead. Safari deletes the pairing if the scanner page is not used for seven days.",
  pairNamed: (name: string) => `Pair ${name}`, pairingCode: "Pairing QR code", link: "Pairing link", paired: "The scanner is connected.", done: "Done",
  pairHint: "Scan this code with the phone's camera, or open the link on the device. It is shown only once. Keep it private: any device that opens it can check tickets in.",
  noLink: "This node has no browser port, so it does not serve the scanner page. Set browsers.listen, and pair again. Another scanner app can use this token.", token: "Scanner token",
  notHttps: "Phones allow the camera and offline reloads only over HTTPS. Set browsers.public_url to an HTTPS address that they can reach.",

  tickets: "Tickets", showTicket: "Show ticket", printTickets: "Print tickets", print: "Print", noTickets: "There is no valid ticket to print.",
  zone: "Zone", row: "Row", seat: "Seat", entryNumber: "Entry number", codeOf: (seat: string) => `QR code of ${seat}`,
};

const ko: typeof en = {
  title: "입장 관리", insideOf: tickets => `명 입장 중, 전체 ${tickets}매`,
  presence: { NOT_ENTERED: "미입장", INSIDE: "입장 중", EXITED: "퇴장" },
  people: count => `장내 인원 ${count}명.`, peopleHint: "환불된 티켓과 오프라인 판정 불일치를 포함합니다.",
  stale: why => `최신 정보가 아닙니다. 계속 다시 시도합니다. ${why}`,
  download: "입장 명단(CSV)",
  columns: ["구역", "열", "좌석", "입장 번호", "권종", "구매자", "주문 번호", "참조 번호", "상태", "예매자", "예매번호"],

  byHand: "수동 입장 처리", find: "이름, 예매번호, 전화번호, 이메일, 주문 번호, 좌석",
  notFound: "일치하는 유효 티켓이 없습니다. 환불되었거나 결제 전인 주문에는 티켓이 없습니다.", tooMany: "일치하는 티켓이 더 있을 수 있습니다. 검색어를 더 자세히 입력하세요.",
  checkIn: "입장 처리", checkOut: "퇴장 처리", scansOfSeat: "검표 이력",
  reissue: "재발급", reissueNow: "무효화 후 재발급",
  askReissue: seat => `${seat} 티켓을 재발급하시겠습니까? 기존 코드는 사용할 수 없게 됩니다. 이 작업은 되돌릴 수 없습니다.`, reissueInside: "기존 코드로 이미 입장했으며, 새 코드로도 입장할 수 있습니다.",
  reissued: seat => `${seat} 티켓을 재발급했습니다.`,

  latest: "최근 검표", noScans: "검표 내역이 없습니다.", olderScans: "이전 검표 더 보기",
  entered: "입장 완료", exited: "퇴장 완료", refused: why => `거부: ${why}`,
  verdicts: {
    ALREADY_INSIDE: "이미 입장한 티켓", NOT_INSIDE: "입장하지 않은 티켓", VOID: "무효 티켓", OTHER_PERFORMANCE: "다른 공연의 티켓",
    OTHER_ZONE: "다른 구역의 티켓", NOT_A_TICKET: "티켓이 아닌 코드",
  },
  firstEntry: (time, scanner) => `${time}${scanner && ` ${scanner}에서`} 입장.`,
  scanner: number => `스캐너 ${number}`, manual: "수동 처리", offline: "오프라인", scannerClock: time => `스캐너 시각: ${time}`, undone: "취소됨",
  undo: "취소", askUndoEntry: seat => `${seat} 입장 처리를 취소하시겠습니까? 이 티켓으로 다시 입장할 수 있게 됩니다.`,
  askUndoExit: seat => `${seat} 퇴장 처리를 취소하시겠습니까? 이 티켓은 입장 중으로 바뀝니다.`, undoNow: "검표 취소",
  askUndoConflict: "이 검표를 취소하시겠습니까? 통과한 인원에서 제외됩니다.",

  conflicts: "판정 불일치", noConflicts: "오프라인 스캐너의 판정이 서버와 달랐던 검표가 없습니다.",
  conflictNames: { DOUBLE_ENTRY: "중복 입장", WRONGLY_ADMITTED: "잘못 통과됨", WRONGLY_REFUSED: "잘못 거부됨", REVOKED_SCANNER: "해제된 스캐너" },
  doubleEntry: "이미 입장한 티켓을 오프라인 스캐너가 다시 입장시켰습니다. 두 사람이 같은 코드를 가지고 있을 수 있습니다.",
  wronglyAdmitted: why => `오프라인 스캐너가 이 코드를 통과시켰습니다. 서버의 거부 사유: ${why}.`,
  wronglyRefused: why => `유효한 티켓을 오프라인 스캐너가 거부했습니다(${why}). 관객이 아직 기다리고 있을 수 있습니다.`,
  revokedScanner: "해제된 스캐너가 이 코드를 통과시켰습니다. 이 검표는 반영되지 않으므로 티켓을 직접 확인하세요.",

  scanners: "스캐너", noScanners: "스캐너가 없습니다. 휴대전화나 키보드 방식 스캐너가 달린 컴퓨터를 연결하세요.",
  allZones: "전체 구역", onlineOnly: "온라인 전용", countScans: count => `검표 ${count}건`,
  online: "온라인", lastContact: ago => `마지막 통신 ${ago}`, noContact: "통신 기록 없음", revoked: "해제됨", expired: "만료됨",
  revoke: "해제", revokeNow: "스캐너 해제", revokeEverywhere: "모든 회차에서 같은 이름 해제",
  askRevoke: name => `${name} 스캐너를 해제하시겠습니까? 온라인이 되는 즉시 사용할 수 없습니다. 아직 전송되지 않은 검표는 반영되지 않고, 통과시킨 건은 판정 불일치로 기록됩니다.`,
  pair: "스캐너 연결", name: "이름", nameExample: "북문 2", zones: "구역(선택하지 않으면 전체)", validFor: "유효 기간", days: days => `${days}일`,
  onlineOnlyHint: "온라인 전용: 연결이 끊기면 입장 불가", create: "연결 코드 표시",
  otherDates: most => `이 공연장의 다른 회차에도 사용(최대 ${most}개)`, noOtherDates: why => `다른 회차를 불러올 수 없습니다. ${why}`,
  expiresEarly: start => `${start} 공연이 끝나기 전에 연결이 만료됩니다. 유효 기간을 늘리거나 나중에 연결하세요.`,
  mayBeDeleted: "7일 넘게 남은 회차가 있습니다. Safari는 스캐너 페이지를 7일 동안 사용하지 않으면 연결을 삭제합니다.",
  pairNamed: name => `${name} 연결`, pairingCode: "연결용 QR 코드", link: "연결 링크", paired: "스캐너가 연결되었습니다.", done: "완료",
  pairHint: "휴대전화 카메라로 이 코드를 찍거나 기기에서 링크를 여세요. 한 번만 표시됩니다. 링크를 연 기기는 모두 검표할 수 있으니 외부에 공유하지 마세요.",
  noLink: "이 노드에는 브라우저 포트가 없어 스캐너 페이지를 제공하지 않습니다. browsers.listen을 설정한 뒤 다시 연결하세요. 다른 스캐너 앱에서는 이 토큰을 사용할 수 있습니다.", token: "스캐너 토큰",
  notHttps: "휴대전화의 카메라와 오프라인 새로고침은 HTTPS에서만 동작합니다. browsers.public_url을 휴대전화에서 접속할 수 있는 HTTPS 주소로 설정하세요.",

  tickets: "티켓", showTicket: "티켓 보기", printTickets: "티켓 인쇄", print: "인쇄", noTickets: "인쇄할 유효 티켓이 없습니다.",
  zone: "구역", row: "열", seat: "좌석", entryNumber: "입장 번호", codeOf: seat => `${seat} QR 코드`,
};

export const DOOR_WORDS: Record<Language, typeof en> = { en, ko };

// The words of the review of a plan, of its findings and of its job.

import { count } from "../text/format";
import { t } from "../text/language";
import { words as shared } from "../text/words";

const dates = (number: number): string => t(number === 1 ? "1 date" : `${count(number)} dates`, `${count(number)}회차`);
const quote = (name: string): string => name && t(` “${name}”`, `‘${name}’ `);

export const words = {
  ...shared,
  countDates: dates,
  hall: t("Hall", "공연장"),
  ballot: t("Ballot", "추첨"),
  accessCode: t("Access code", "인증 코드"),

  changes: t("Changes", "변경 내용"),
  nothingChanges: t("Nothing will change.", "변경되는 내용이 없습니다."),
  confirm: t("Confirm", "확인"),
  becomePublic: (title: string, number: number): string =>
    t(`“${title}”: ${dates(number)} will be published`, `‘${title}’ ${dates(number)} 공개`),
  becomeDrafts: (title: string, number: number): string =>
    t(
      `“${title}”: ${dates(number)} will be saved as ${number === 1 ? "a draft" : "drafts"}`,
      `‘${title}’ ${dates(number)} 초안 저장`,
    ),
  added: (noun: string, name: string): string => t(`New ${noun.toLowerCase()} “${name}”`, `새 ${noun} ‘${name}’`),
  changed: (noun: string, name: string): string => t(`${noun} “${name}” is changed`, `${noun} ‘${name}’ 변경`),
  forThisShow: t("Only for this show, also for dates that are added later", "이 작품에만 적용(추가되는 회차 포함)"),
  drawAt: (time: string): string => t(`Queue numbers are drawn on ${time}`, `${time} 대기 번호 추첨`),
  noDraw: t("No draw: the fastest buyer is first", "추첨 없음(선착순)"),
  closesAt: (time: string): string => t(`Closes ${time}`, `${time} 응모 마감`),
  keepsLocalTime: t("The start keeps its time of day in the new time zone", "새 시간대에서도 공연 시각 유지"),
  followStart: t("Times that follow the start move with it.", "공연 일시에 연동된 시각도 함께 옮겨집니다."),

  nobodyMailed: t("Nobody gets a mail.", "메일은 발송되지 않습니다."),
  mailed: (seats: number, number: number): string =>
    t(
      `The buyers of ${count(seats)} ${seats === 1 ? "seat" : "seats"} on ${dates(number)} get a mail.`,
      `${dates(number)}, ${count(seats)}석의 구매자에게 메일이 발송됩니다.`,
    ),
  isPostponement: t(
    "This is a postponement, so they may ask for a full refund.",
    "공연 연기이므로 구매자는 전액 환불을 신청할 수 있습니다.",
  ),
  isCorrection: t("This is a correction, so their refund terms stay.", "단순 정정이므로 환불 조건은 유지됩니다."),

  progress: t("Progress", "진행 상황"),
  waiting: t("Waiting for another change to finish…", "다른 변경 작업이 끝나기를 기다리는 중…"),
  stillBusy: t(
    "Another change is still under way, so nothing is saved. Try again later.",
    "다른 변경 작업이 진행 중이어서 저장하지 않았습니다. 잠시 후 다시 시도하세요.",
  ),
  retrying: (cause: string): string => t(`The server is trying again: ${cause}`, `서버가 재시도 중입니다: ${cause}`),
  jobEnded: (cause: string): string =>
    t(
      `Only a part is saved. Your entries are kept: send them again to finish. ${cause}`,
      `일부만 저장되었습니다. 입력한 내용은 유지되니 다시 제출해 마무리하세요. ${cause}`,
    ),

  onDates: (first: string, more: number, text: string): string =>
    `${first}${more ? t(` and ${count(more)} more`, ` 외 ${count(more)}회차`) : ""}: ${text}`,
  hallTaken: t(
    "Another date starts in this hall at that time, so both would sell the same seats. Choose another time.",
    "같은 공연장, 같은 일시에 다른 회차가 있어 좌석이 중복 판매됩니다. 다른 일시를 선택하세요.",
  ),
  hallTakenBy: (date: string): string =>
    t(
      `This hall already has a date at that time: ${date}. Choose another time.`,
      `같은 공연장, 같은 일시에 이미 회차가 있습니다(${date}). 다른 일시를 선택하세요.`,
    ),
  ballotClosesLate: (start: string): string =>
    t(
      `Choose a time before the first date${start && `, ${start}`}.`,
      `첫 회차${start && `(${start})`}보다 이른 시각을 선택하세요.`,
    ),
  startsBeforeBallot: (ballot: string): string =>
    t(
      `The date would start before its ballot${quote(ballot)} is drawn. Move the ballot first.`,
      `${quote(ballot)}추첨보다 공연이 먼저 시작됩니다. 추첨 일정을 먼저 바꾸세요.`,
    ),
  allotmentNotFit: t(
    "Others than the winners could get these seats. Choose an allotment without grades, access code, release time " +
      "or another ballot.",
    "당첨자가 아닌 구매자도 예매할 수 있는 좌석입니다. 회원 등급, 인증 코드, 일반 전환 시각, 다른 추첨이 없는 할당분을 선택하세요.",
  ),
  usedByBallot: (ballot: string): string =>
    t(
      `The ballot${quote(ballot)} uses an allotment that you have changed. Until it is finished or cancelled, you ` +
        "cannot remove the allotment, or add a release time or a grade.",
      `${quote(ballot)}추첨이 변경한 할당분을 사용합니다. 추첨이 끝나거나 취소되기 전에는 할당분을 삭제하거나, ` +
        "일반 전환 시각이나 회원 등급을 추가할 수 없습니다.",
    ),
  isAccessCode: t(
    "This is already an access code. Choose another code.",
    "이미 인증 코드로 쓰이고 있습니다. 다른 코드를 입력하세요.",
  ),
  isPromoCode: t(
    "This is already a promo code. Choose another code.",
    "이미 할인 코드로 쓰이고 있습니다. 다른 코드를 입력하세요.",
  ),
  unsafe: (cause: string): string => t(cause, `구매자가 규칙을 우회할 수 있습니다: ${cause}`),
  /** By the field that the node warns of. */
  unsafeTerms: {
    refund_policy: t(
      "A buyer can refund a part of an order, and keep its discount or companion seat.",
      "구매자가 주문의 일부만 환불하고 할인이나 동반석은 유지할 수 있습니다.",
    ),
    ticket_types: t(
      "Any buyer can take a free ticket type online.",
      "누구나 온라인에서 무료 권종을 예매할 수 있습니다.",
    ),
    return_policy: t(
      "Resale lacks a draw or a delay, so a tout can pass a seat to a chosen buyer.",
      "재판매에 추첨이나 대기 시간이 없어 암표상이 특정 구매자에게 좌석을 넘길 수 있습니다.",
    ),
    sign_in_required: t(
      "Without sign-in, one person can queue or apply many times.",
      "로그인이 없으면 한 사람이 여러 번 대기하거나 응모할 수 있습니다.",
    ),
    phases: t(
      "The waiting room has no draw at the opening of the sale, so the fastest bot is first.",
      "티켓 오픈 시각에 대기실 추첨이 없어 가장 빠른 봇이 먼저 입장합니다.",
    ),
    draw_time: t(
      "The waiting room has no draw, so the fastest bot is first.",
      "대기실에 추첨이 없어 가장 빠른 봇이 먼저 입장합니다.",
    ),
  } as Record<string, string | undefined>,
  /** The findings whose text has no names in it, by their kind. */
  kinds: {
    DATE_OMITTED: t("A date that is on sale is missing from the request.", "판매 중인 회차가 요청에서 빠졌습니다."),
    CHANGED_ELSEWHERE: t("Another person has changed this in the meantime.", "그사이 다른 사용자가 변경했습니다."),
    SIGN_IN_NOT_STATED: t(
      "With a waiting room or a ballot, decide whether buyers must sign in.",
      "대기실이나 추첨을 쓰려면 로그인 필수 여부를 정하세요.",
    ),
    ZONE_CHANGE_NEEDED: t(
      "This hall has coming dates. Choose what happens to their starts.",
      "이 공연장에 예정된 회차가 있습니다. 공연 일시를 어떻게 할지 선택하세요.",
    ),
    CORRECTION_NEEDED: t(
      "This date has buyers, so only a correction can clear its start.",
      "구매자가 있는 회차의 일시는 정정으로만 지울 수 있습니다.",
    ),
    UNLIMITED_SCOPE: t("This code is valid for all shows.", "이 코드는 모든 작품에 적용됩니다."),
    CANCELLED: t("A cancelled date cannot change, so it is skipped.", "취소된 회차는 변경할 수 없어 건너뜁니다."),
  } as Record<string, string | undefined>,
};

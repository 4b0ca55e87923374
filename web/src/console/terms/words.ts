// The words of the pages that create a show and edit its terms.

import { words as shared } from "../apply/words";
import { t } from "../text/language";

const dates = shared.countDates;

export const words = {
  ...shared,
  title: t("Title", "제목"),
  description: t("Description (optional)", "소개(선택)"),
  poster: t("Poster (optional)", "포스터(선택)"),
  aboutShow: t("More about the show", "작품 추가 정보"),
  noId: (most: number): string =>
    t(
      `Use up to ${most} small letters, digits and hyphens, such as carmen-2027.`,
      `영문 소문자, 숫자, 하이픈으로 ${most}자까지 입력하세요. 예: carmen-2027`,
    ),
  noZone: t(
    "This hall has no time zone. Set one under Settings and Halls, or in the profile.",
    "공연장에 시간대가 없습니다. 설정의 공연장이나 판매자 정보에서 지정하세요.",
  ),
  idTaken: t("This ID is taken. Choose another.", "이미 사용된 ID입니다. 다른 ID를 입력하세요."),

  lastDay: t("Repeat until (optional)", "반복 종료일(선택)"),
  weekdays: t("On these days", "반복 요일"),
  addDate: t("Add a date", "회차 추가"),
  noDates: t("Add at least one date.", "회차를 하나 이상 추가하세요."),
  noRepeats: t(
    "None of the chosen weekdays lies between the start and this day.",
    "시작일부터 이 날까지 선택한 요일이 없습니다.",
  ),
  tooManyDates: (most: number): string =>
    t(`A show can have at most ${dates(most)}.`, `한 작품은 최대 ${dates(most)}까지 가능합니다.`),
  dateTwice: (start: string): string => t(`${start} is listed twice.`, `${start} 회차가 두 번 입력되었습니다.`),
  notAfterOpening: t("Choose a time in the future, after the sale opens.", "티켓 오픈 이후의 미래 시각을 선택하세요."),

  prices: t("Prices", "가격"),
  priceOf: (category: string): string => t(`${category} price`, `${category} 가격`),
  fee: t("Booking fee per ticket", "장당 예매 수수료"),
  types: t("Ticket types", "권종"),
  type: t("Ticket type", "권종"),
  typesHint: t(
    "For example a child's ticket. It is sold only in the categories that have a price. A free type without grades " +
      "is usually for the box office only.",
    "어린이 티켓 등을 추가합니다. 가격을 입력한 좌석 등급에서만 판매됩니다. 회원 등급 제한이 없는 무료 권종은 " +
      "기본적으로 현장 판매 전용입니다.",
  ),
  addType: t("Add a ticket type", "권종 추가"),
  grades: t("Only for member grades", "회원 등급 제한"),
  soldAt: t("Where it is sold", "판매처"),
  salePlaces: {
    "": t("As usual", "기본값"),
    everywhere: t("Online and at the box office", "온라인과 현장"),
    counter: t("Box office only", "현장 판매 전용"),
  } as Record<string, string>,
  typeWithoutPrice: t("Enter a price for at least one category.", "좌석 등급 하나 이상에 가격을 입력하세요."),

  sale: t("Sale", "판매"),
  saleHint: t(
    "Without an opening time, the sale opens at once. Each date is sold until it starts.",
    "오픈 시각을 비워 두면 바로 판매됩니다. 각 회차는 공연 시작까지 판매됩니다.",
  ),
  saleOpens: t("Sale opens (optional)", "티켓 오픈(선택)"),
  presaleOpens: t("Presale opens (optional)", "선예매 오픈(선택)"),
  presaleGrades: t("Member grades for the presale", "선예매 회원 등급"),
  presaleCode: t("Access code for the presale", "선예매 인증 코드"),
  presaleNotBefore: t(
    "A presale needs an opening time before that of the sale.",
    "선예매 오픈은 티켓 오픈보다 빨라야 합니다.",
  ),
  presaleForNobody: t(
    "A presale needs a member grade, such as vip, or an access code.",
    "선예매에는 회원 등급(예: vip)이나 인증 코드가 필요합니다.",
  ),
  phasesHint: t(
    "A phase with member grades is a presale. An access code works through a grade too, so keep a grade that the console has entered.",
    "회원 등급을 입력한 단계는 선예매입니다. 인증 코드도 등급으로 동작하므로, 콘솔이 입력한 등급은 그대로 두세요.",
  ),
  phaseOf: (grades: string): string => (grades.trim() ? t("Presale", "선예매") : t("General sale", "일반 예매")),
  opens: (phase: string): string => t(`${phase} opens`, `${phase} 오픈`),
  closes: (phase: string): string => t(`${phase} closes`, `${phase} 마감`),
  overlap: (closes: string, opens: string): string =>
    t(
      `Two sale phases overlap. Change “${closes}” or “${opens}”, so that one closes before the other opens.`,
      `판매 단계가 겹칩니다. 앞 단계가 끝난 뒤 다음 단계가 시작되도록 ‘${closes}’ 또는 ‘${opens}’ 시각을 바꾸세요.`,
    ),
  gradeOfNobody: (grade: string): string =>
    t(
      `No member has the grade “${grade}”. Check its spelling.`,
      `‘${grade}’ 등급인 회원이 없습니다. 철자를 확인하세요.`,
    ),
  presaleOpened: t(
    "The presale opens to everyone: buyers need no member grade or access code.",
    "선예매가 모든 구매자에게 열립니다. 회원 등급이나 인증 코드 없이 예매할 수 있습니다.",
  ),
  hasWaitlist: t("Buyers can join waitlists", "예매 대기 허용"),
  addPhase: t("Add a sale phase", "판매 단계 추가"),
  units: {
    none: t("By hand", "수동"),
    at: t("At a set time", "지정한 시각"),
    start: t("At the start", "공연 시작 시"),
    minutes: t("Minutes before the start", "공연 몇 분 전"),
    hours: t("Hours before the start", "공연 몇 시간 전"),
    days: t("Days before the start", "공연 며칠 전"),
    after: t("Minutes after the start", "공연 시작 몇 분 후"),
  },
  distance: (count: string, unit: string): string =>
    unit === "after"
      ? t(`${count} min after the start`, `공연 시작 ${count}분 후`)
      : t(
          `${count} ${count === "1" ? unit.slice(0, -1) : unit} before the start`,
          `공연 ${count}${{ minutes: "분", hours: "시간" }[unit] ?? "일"} 전`,
        ),
  timeOf: (label: string): string => t(`${label} at`, `${label} 시각`),
  distanceOf: (label: string, unit: string): string =>
    t(`${label}, in ${unit.split(" ")[0].toLowerCase()}`, `${label}(${unit})`),

  allotment: t("Allotment", "할당분"),
  allotmentsHint: (seat: string): string =>
    t(
      `Seats that only the box office, or a buyer with a grade or code, can book. Name seats as “${seat}”, with a range of numbers or a whole row, and put “;” between rows.`,
      `현장 매표소나 회원 등급 또는 인증 코드가 있는 구매자만 예매할 수 있는 좌석입니다. ‘${seat}’처럼 입력하며, 번호 범위나 열 전체도 됩니다. 여러 열은 ‘;’로 구분하세요.`,
    ),
  addAllotment: t("Add an allotment", "할당분 추가"),
  release: t("Release", "일반 전환"),
  allotmentGrades: t("Member grades (optional)", "회원 등급(선택)"),
  accessCode: t("Access code (optional)", "인증 코드(선택)"),
  noSuchSeats: (name: string): string =>
    t(`The hall has no seats named “${name}”.`, `‘${name}’ 좌석이 공연장에 없습니다.`),
  seatTwice: (seat: string): string => t(`${seat} is in two allotments.`, `${seat} 좌석이 두 할당분에 있습니다.`),
  goOnSale: (allotment: string, seats: string): string =>
    t(
      `These seats of “${allotment}” go on public sale: ${seats}.`,
      `‘${allotment}’의 다음 좌석이 일반 판매됩니다: ${seats}`,
    ),
  released: t("Already released", "이미 일반 전환됨"),
  releasedForGood: (allotment: string): string =>
    t(
      `“${allotment}” is already released, so its seats stay on public sale. To set seats aside, remove it and add a new allotment.`,
      `‘${allotment}’ 할당분은 이미 일반 전환되어 좌석이 계속 일반 판매됩니다. 좌석을 따로 두려면 이 할당분을 삭제하고 새로 추가하세요.`,
    ),
  releasedSomewhere: (allotment: string): string =>
    t(
      `On a date where “${allotment}” is already released, its seats stay on public sale.`,
      `‘${allotment}’ 할당분이 이미 일반 전환된 회차에서는 좌석이 계속 일반 판매됩니다.`,
    ),
  notes: t("Seat notes", "좌석 안내"),
  note: t("Note", "안내 문구"),
  notesHint: (seat: string): string =>
    t(
      `Buyers read a note, such as “Restricted view”, before they pay, and on the ticket. Name seats as “${seat}”.`,
      `‘시야 제한’ 같은 안내 문구가 결제 전과 티켓에 표시됩니다. 좌석은 ‘${seat}’처럼 입력하세요.`,
    ),
  addNote: t("Add a seat note", "좌석 안내 추가"),
  promoCodes: t("Promo codes", "할인 코드"),

  afterPurchase: t("Refunds, transfer and resale", "환불, 선물, 재판매"),
  refunds: t("Refunds by buyers", "구매자 환불"),
  refundKinds: {
    untilStart: t("In full until the start", "공연 시작까지 전액 환불"),
    none: t("None", "환불 불가"),
    own: t("Our own rules", "자체 기준"),
    standard: t("Korean consumer dispute standard", "소비자분쟁해결기준"),
    usual: t("Usual Korean table (in won)", "일반 예매처 기준(원화)"),
  },
  onlyInWon: t("This table needs the currency KRW.", "이 기준은 통화가 KRW일 때만 쓸 수 있습니다."),
  refundsEnd: t("Refunds end", "환불 마감"),
  endsAt: t("Time of day (optional)", "마감 시각(선택)"),
  otherPercent: t("Percent kept if no step fits", "그 외 취소 수수료(%)"),
  otherPerSeat: t("Or kept for each seat", "또는 장당 취소 수수료"),
  oneRefundFee: t("Enter a percentage or an amount, not both.", "비율과 금액 중 하나만 입력하세요."),
  stepsHint: t(
    "The first step that fits a refund sets its fee. If a step has a percentage and an amount, the lower one is kept.",
    "조건에 맞는 첫 단계의 수수료가 적용됩니다. 비율과 금액을 모두 입력하면 낮은 쪽이 적용됩니다.",
  ),
  step: {
    daysBefore: t("Until days before the date", "관람일 며칠 전까지"),
    daysAfter: t("Until days after payment", "결제 후 며칠까지"),
    hoursAfter: t("Until hours after payment", "결제 후 몇 시간까지"),
    percent: t("Percent kept", "취소 수수료(%)"),
    perSeat: t("Kept for each seat", "장당 취소 수수료"),
    returnsFee: t("Booking fee is refunded", "예매 수수료 환불"),
  },
  addStep: t("Add a refund step", "환불 단계 추가"),
  hasTransfer: t("Buyers can transfer tickets", "티켓 선물 허용"),
  transferHours: t("Transfers end, hours before start", "선물 마감(공연 몇 시간 전)"),
  hasResale: t("Buyers can resell through the waitlist", "예매 대기를 통한 재판매 허용"),
  resaleHours: t("Resale ends, hours before start", "재판매 마감(공연 몇 시간 전)"),
  resaleHint: t(
    "With resale, the waitlist is a draw, and every seat that comes back is unavailable for 1 to 10 minutes, also at the box office. A sale file can set other rules.",
    "재판매를 허용하면 예매 대기가 추첨 방식이 되고, 반환된 모든 좌석은 1~10분 동안 매표소에서도 판매할 수 없습니다. 판매 파일에서 다르게 설정할 수 있습니다.",
  ),
  hasReturnRules: t("Returned seats have a delay or a draw", "반환 좌석에 대기 시간 또는 추첨 적용"),
  exchanges: t("Seat exchanges for each order", "주문당 좌석 변경 횟수"),

  limits: t("Limits and waitlist", "구매 한도, 예매 대기"),
  limitsHint: t("An empty limit has its usual value.", "비워 둔 한도에는 기본값이 적용됩니다."),
  seatsPerOrder: t("Most seats in one order", "주문당 최대 좌석 수"),
  seatsPerBuyer: t("Most seats for one buyer", "1인당 최대 좌석 수"),
  waitlistEntries: t("Most waitlist entries for one buyer", "1인당 최대 예매 대기 수"),
  holdMinutes: t("Minutes to pay", "결제 제한 시간(분)"),
  holdTotalMinutes: t("Minutes to pay, with extensions", "연장 포함 결제 제한 시간(분)"),
  belowHold: (label: string): string =>
    t(`Enter at least as much as “${label}”, or leave this empty.`, `‘${label}’ 이상으로 입력하거나 비워 두세요.`),
  belowOffer: (minutes: number): string =>
    t(
      `Enter at least ${minutes}, the minutes of a waitlist offer, or leave this empty.`,
      `대기자 결제 기한인 ${minutes}분 이상으로 입력하거나 비워 두세요.`,
    ),
  offerHours: t("Hours for an early waitlist offer", "공연이 멀 때의 대기자 결제 기한(시간)"),
  offerHint: t("Offers get shorter as the start comes near.", "공연이 가까워지면 기한이 짧아집니다."),
  noSpan: t("Enter a number, such as 2 or 1.5.", "숫자를 입력하세요. 예: 2, 1.5"),

  create: t("Create and put on sale", "만들고 판매 시작"),
  saveDraft: t("Save as draft", "초안으로 저장"),
  download: t("Download as a sale file", "판매 파일로 내려받기"),
  putOnSale: t("Put on sale", "판매 시작"),
  unfinished: t(
    "This show is only partly created, and not on sale. Finish it with the buttons at the end of the form.",
    "이 공연은 일부만 만들어져 판매되지 않습니다. 양식 끝의 버튼으로 마저 만드세요.",
  ),
  unsaved: t("This form has entries that are not saved.", "저장하지 않은 입력 내용이 있습니다."),
  discard: t("Discard them", "입력 내용 버리기"),

  editOne: t("Edit this date", "이 회차 수정"),
  name: t("Name", "공연명"),
  time: t("Time of day", "공연 시각"),
  timeHint: t("Each date keeps its day.", "날짜는 바뀌지 않습니다."),
  move: t("For buyers, the new start is", "구매자에게 새 일시는"),
  moves: {
    "": t("Choose if there are buyers", "구매자가 있으면 선택"),
    correction: t("A correction: refund terms stay", "정정: 환불 조건 유지"),
    postponement: t("A postponement: full refunds", "연기: 전액 환불 가능"),
  },
  chooseMove: t(
    "Tickets are sold already. Choose whether the new start corrects a mistake or is a postponement.",
    "이미 판매된 티켓이 있습니다. 단순 정정인지 공연 연기인지 선택하세요.",
  ),
  editHint: (timeZone: string, currency: string): string =>
    t(
      `Changes apply at once. Held seats keep their prices, and orders their refund terms. Times are in ${timeZone}, and amounts in ${currency}.`,
      `변경 사항은 즉시 적용됩니다. 이미 선점된 좌석의 가격과 기존 주문의 환불 조건은 유지됩니다. 시각은 ${timeZone}, 금액은 ${currency} 기준입니다.`,
    ),
  noUpcoming: t("This show has no upcoming dates.", "예정된 회차가 없습니다."),
  isCancelled: t("A cancelled date cannot be changed.", "취소된 회차는 변경할 수 없습니다."),
  hallsHint: t(
    "The dates of each hall and currency are edited separately.",
    "회차는 공연장과 통화별로 따로 수정합니다.",
  ),
  review: t("Review changes", "변경 내용 확인"),
  nothingTaken: t("No date will change.", "변경되는 회차가 없습니다."),
  kept: t("Not changed", "변경하지 않는 항목"),
  keptHint: t(
    "These dates have another value than the form showed: they have terms of their own, or another person has changed them. To change them too, go back and tick “Also overwrite other values”.",
    "이 회차들은 양식에 표시됐던 값과 다릅니다. 별도 조건이 있거나 다른 사용자가 변경했습니다. 함께 바꾸려면 돌아가서 ‘다른 값도 덮어쓰기’를 선택하세요.",
  ),
  overwrite: t("Also overwrite other values", "다른 값도 덮어쓰기"),
  andMore: (count: number): string => t(`and ${count} more`, `외 ${count}회차`),
  notSaved: t(
    "An entry is not saved, because every date now has another value. It is still in the form. All other changes are saved.",
    "모든 회차의 값이 달라져 저장하지 않은 항목이 있습니다. 입력한 내용은 양식에 남아 있으며, 나머지 변경 사항은 저장했습니다.",
  ),
  saved: (count: number): string => t(`Saved for ${dates(count)}.`, `${dates(count)}에 저장했습니다.`),
  backToShow: t("Back to the show", "작품으로 돌아가기"),
  backToDate: t("Back to the date", "회차로 돌아가기"),
  none: t("None", "없음"),
  yes: t("Yes", "예"),
  no: t("No", "아니요"),
};

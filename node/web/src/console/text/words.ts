// The words of the frame, and those that many pages share.

import { t } from "./language";

export const words = {
  title: t("earlybird console", "earlybird 콘솔"),
  today: t("Today", "오늘"),
  shows: t("Shows", "작품"),
  customers: t("Customers", "고객"),
  boxOffice: t("Box office", "매표소"),
  door: t("Door", "입장"),
  reports: t("Reports", "보고서"),
  onSale: t("On-sale", "판매 현황"),
  settings: t("Settings", "설정"),
  date: t("Date", "회차"),
  manage: t("Manage", "관리"),
  seats: t("Seats", "좌석"),
  settlement: t("Settlement", "정산"),
  pages: t("Pages", "페이지"),
  pagesOfSection: t("Pages of this section", "하위 페이지"),
  pagesOfDate: t("Pages of this date", "이 회차의 페이지"),
  allDates: t("All dates", "모든 회차"),
  otherLanguage: t("한국어", "English"),

  signIn: t("Sign in", "로그인"),
  signOut: t("Sign out", "로그아웃"),
  email: t("E-mail address", "이메일 주소"),
  sendCode: t("Send me a code", "인증 코드 받기"),
  code: t("Code", "인증 코드"),
  token: t("Access token or API key", "액세스 토큰 또는 API 키"),
  codeSent: (email: string): string =>
    t(
      `If ${email} has an account, a code is on its way. It works for ten minutes.`,
      `${email} 계정이 있으면 인증 코드가 발송됩니다. 코드는 10분간 유효합니다.`,
    ),
  continueAs: (account: string): string => t(`Continue as ${account}`, `${account} 계정으로 계속`),
  signedOut: t(
    "The sign-in has ended, or the key is not valid. Sign in again.",
    "로그인이 만료되었거나 키가 올바르지 않습니다. 다시 로그인하세요.",
  ),
  noRole: t(
    "This token has neither the role admin nor the role cashier.",
    "이 토큰에는 admin 또는 cashier 역할이 없습니다.",
  ),
  notForRole: t("Your role cannot open this page.", "현재 역할로는 이 페이지를 열 수 없습니다."),

  back: t("Go back", "돌아가기"),
  close: t("Close", "닫기"),
  save: t("Save", "저장"),
  saved: t("Saved.", "저장했습니다."),
  more: t("Show more", "더 보기"),
  removeRow: t("Remove this line", "이 줄 삭제"),
  loading: t("Loading…", "불러오는 중…"),
  sending: t("Waiting for the server…", "서버 응답을 기다리는 중…"),
  retry: t("Try again", "다시 시도"),
  unknown: t(
    "The server has not answered, so the result is unknown. Try again: the request cannot take effect twice.",
    "서버가 응답하지 않아 결과를 알 수 없습니다. 다시 시도하세요. 중복 처리되지 않습니다.",
  ),
  interrupted: t(
    "The sign-in ended before this was done. Try again.",
    "완료되기 전에 로그인이 만료되었습니다. 다시 시도하세요.",
  ),
  noAnswer: t("The server does not answer.", "서버가 응답하지 않습니다."),
  notLoaded: (cause: string): string => t(`Could not load this: ${cause}`, `불러오지 못했습니다: ${cause}`),
  stale: (cause: string): string => t(`This may be out of date: ${cause}`, `최신 정보가 아닐 수 있습니다: ${cause}`),
  pageFailed: t("This page has failed. Reload it.", "페이지에 오류가 발생했습니다. 새로 고치세요."),
  refused: (cause: string): string => t(cause, `입력값을 확인하세요: ${cause}`),

  required: t("Fill in this field.", "이 항목을 입력하세요."),
  invalid: t("This entry is incomplete or out of range.", "입력이 불완전하거나 범위를 벗어났습니다."),
  noNumber: t("Enter a whole number.", "정수를 입력하세요."),
  noAmount: (currency: string, example: string): string =>
    t(`Enter an amount in ${currency}, such as ${example}.`, `${currency} 금액을 입력하세요. 예: ${example}`),
  noPercent: (decimals: number): string =>
    t(
      `Enter a percentage up to 100 with at most ${decimals} decimals, such as 10 or 7.5.`,
      `100 이하의 비율을 소수점 아래 ${decimals}자리까지 입력하세요. 예: 10, 7.5`,
    ),
  noSuchTime: (time: string, timeZone: string): string =>
    t(
      `${time} does not exist in ${timeZone}. The clocks go forward at that time, so choose another.`,
      `${timeZone}에는 서머타임 전환으로 ${time} 시각이 없습니다. 다른 시각을 입력하세요.`,
    ),

  chooseDate: t("Find a date by show or hall", "작품 또는 공연장으로 회차 찾기"),
  upcoming: t("Upcoming", "예정"),
  past: t("Past dates", "지난 회차"),
  noDates: t("No dates found.", "회차가 없습니다."),
  noStart: t("No date set", "일시 미정"),
  draft: t("Draft", "초안"),
  cancelled: t("Cancelled", "취소됨"),
  paused: t("Sales paused", "판매 일시 중지"),
};

// The words of the pages of ballots.

import { t } from "../../text/language";
import { words as shared } from "../words";

export const words = {
  ...shared,
  ballot: t("Ballot", "추첨"),
  allBallots: t("All ballots", "모든 추첨"),
  none: t(
    "No ballots yet. In a ballot, buyers apply for seats, and a draw decides who may buy.",
    "등록된 추첨이 없습니다. 추첨 판매에서는 구매자가 응모하고, 당첨자만 예매합니다.",
  ),
  states: {
    SCHEDULED: t("Not open yet", "응모 전"),
    OPEN: t("Open", "응모 중"),
    CLOSED: t("Waiting for the draw", "추첨 대기"),
    DRAWN: t("Winners can pay", "당첨자 결제 중"),
    FINISHED: t("Finished", "종료"),
    CANCELLED: t("Cancelled", "취소됨"),
  } as Record<string, string>,
  closes: t("Closes", "응모 마감"),
  next: t("Next step", "다음 단계"),
  applications: t("Applications", "응모"),
  figures: t("Figures", "현황"),
  refresh: t("Refresh", "새로 고침"),
  together: (together: string, groups: string): string =>
    t(`${together} of ${groups} groups sit together.`, `일행 ${groups}팀 중 ${together}팀이 연석입니다.`),
  delayed: (cause: string): string => t(`The ballot is delayed: ${cause}`, `추첨이 지연되고 있습니다: ${cause}`),
  category: t("Category", "등급"),
  supply: t("Seats", "좌석"),
  firstChoice: t("Wanted first", "1지망"),
  anyChoice: t("Wanted at all", "전체 지망"),
  won: t("Won", "당첨"),
  paid: t("Paid", "결제"),
  left: t("Left over", "잔여"),
  round: t("Round", "차수"),
  rounds: t("Rounds", "추첨 횟수"),
  winners: t("Winners", "당첨자"),
  record: t("Download the record", "추첨 기록 내려받기"),
  limits: (seats: number, choices: number, span: string): string =>
    t(
      `Most seats per application: ${seats}. Most choices: ${choices}. Winners have ${span} to pay.`,
      `1인 최대 ${seats}매, ${choices}지망까지 응모할 수 있습니다. 결제 기한은 ${span}입니다.`,
    ),
  cancel: t("Cancel ballot", "추첨 취소"),
  askCancel: (name: string): string =>
    t(
      `Cancel ${name}? No draw takes place, and its applicants get a mail.`,
      `${name} 추첨을 취소할까요? 추첨은 진행되지 않으며 응모자에게 메일이 발송됩니다.`,
    ),
  seatsStayAside: t(
    "The ballot's seats stay set aside. To sell them, release or remove their allotment.",
    "추첨 좌석은 계속 할당된 상태로 남습니다. 판매하려면 할당분을 일반 전환하거나 삭제하세요.",
  ),
  inShop: t("Open in the shop", "예매 사이트에서 보기"),
  cancelNow: t("Cancel for good", "취소 확정"),

  create: t("New ballot", "새 추첨"),
  createNow: t("Create ballot", "추첨 만들기"),
  allotment: t("Allotment", "할당 좌석"),
  noDates: t("Choose at least one date.", "회차를 하나 이상 선택해 주세요."),
  noAllotments: t(
    "A ballot sells an allotment without a release time, and no coming date has one. Edit a show to add one.",
    "추첨에는 해제 시각이 없는 할당 좌석이 필요하지만, 예정된 회차에 그런 좌석이 없습니다. 작품을 수정해 추가하세요.",
  ),
  drawHint: t("Empty for right after the close.", "비우면 마감 직후에 추첨합니다."),
  seatsMax: t("Seats per application", "1인 최대 매수"),
  choicesMax: t("Choices per application", "최대 지망 수"),
  payWithin: t("Hours to pay", "결제 기한(시간)"),
};

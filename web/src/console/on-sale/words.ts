// The words that the pages of this section share.

import { t } from "../text/language";
import { words as shared } from "../text/words";

export const words = {
  ...shared,
  liveView: t("Live view", "실시간 현황"),
  liveNote: t("Choose a date to watch its seats and sales.", "좌석과 판매 현황을 볼 회차를 선택하세요."),
  waitingRooms: t("Waiting rooms", "대기실"),
  ballots: t("Ballots", "추첨"),
  activity: t("Activity", "작업 이력"),
  state: t("Status", "상태"),
  edit: t("Edit settings", "설정 수정"),
  save: t("Save changes", "저장"),
  nameHint: t("Visible to buyers.", "구매자에게 표시됩니다."),
  opens: t("Opens", "오픈 일시"),
  opensHint: t("Empty for at once.", "비우면 즉시 오픈합니다."),
  draw: t("Draw", "추첨"),
  grades: t("Member grades", "회원 등급"),
  gradesHint: t("With commas. Empty for everyone.", "쉼표로 구분합니다. 비우면 누구나 가능합니다."),
  openTo: (grades: string[]): string =>
    grades.length
      ? t(`For members only: ${grades.join(", ")}.`, `회원 전용: ${grades.join(", ")}.`)
      : t("Open to everyone.", "누구나 참여할 수 있습니다."),
  id: (id: string): string => t(`ID in sale files and commands: ${id}`, `판매 파일과 명령어에 쓰는 ID: ${id}`),
};

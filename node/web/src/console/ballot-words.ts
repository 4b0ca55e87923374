// The words of the page for ballots.

import type { Language } from "../element/words";

const en = {
  ballots: "Ballots", none: "No ballots yet.", name: "Name", state: "State", closes: "Closes", next: "Next step", round: "Round", rounds: "Rounds", figures: "Figures", refresh: "Refresh",
  states: ["", "Not open yet", "Open", "Waiting for the draw", "Winners can pay", "Finished", "Cancelled"],
  applications: (count: string) => `Applications: ${count}`, together: (together: string, groups: string) => `${together} of ${groups} groups sit together.`,
  delayed: (cause: string) => `The ballot is delayed: ${cause}`, date: "Date", category: "Category", cancelled: "cancelled", supply: "Seats", firstChoice: "Wanted first", anyChoice: "Wanted at all",
  won: "Won", paid: "Paid", left: "Left over", winners: "Winners", record: "Download the record",
  cancel: "Cancel ballot", askCancel: (name: string) => `Cancel ${name}? No draw takes place, and its applicants get a mail.`, cancelNow: "Cancel for good",
  create: "New ballot", createNow: "Create ballot", created: (name: string) => `${name} is created.`, change: "Change times", save: "Save", saved: "The times are saved.",
  id: "Id in addresses", allotment: "Allotment", dates: "Dates", noDates: "Choose at least one date.", noAllotments: "A ballot sells an allotment without a release time, and no coming date has one.",
  opens: "Opens (empty for now)", draws: "Draw (empty for the close)", grades: "Only for these grades, with commas", seatsMax: "Seats per application", choicesMax: "Choices per application", payWithin: "Hours to pay",
  zone: (zone: string) => `Times are in ${zone}.`,
};

const ko: typeof en = {
  ballots: "추첨", none: "등록된 추첨이 없습니다.", name: "이름", state: "상태", closes: "응모 마감", next: "다음 단계", round: "차수", rounds: "추첨 횟수", figures: "현황", refresh: "새로 고침",
  states: ["", "응모 전", "응모 중", "추첨 대기", "당첨자 결제 중", "종료", "취소됨"],
  applications: count => `응모 ${count}건`, together: (together, groups) => `일행 ${groups}팀 중 ${together}팀이 연석입니다.`,
  delayed: cause => `추첨이 지연되고 있습니다: ${cause}`, date: "회차", category: "등급", cancelled: "취소됨", supply: "좌석", firstChoice: "1지망", anyChoice: "전체 지망",
  won: "당첨", paid: "결제", left: "잔여", winners: "당첨자", record: "추첨 기록 내려받기",
  cancel: "추첨 취소", askCancel: name => `${name} 추첨을 취소할까요? 추첨은 진행되지 않으며 응모자에게 메일이 발송됩니다.`, cancelNow: "취소 확정",
  create: "새 추첨", createNow: "추첨 만들기", created: name => `${name} 추첨이 등록되었습니다.`, change: "일정 변경", save: "저장", saved: "일정이 저장되었습니다.",
  id: "주소에 쓰일 ID", allotment: "배정석", dates: "회차", noDates: "회차를 하나 이상 선택해 주세요.", noAllotments: "추첨에는 해제 시각이 없는 배정석이 필요하지만, 예정된 회차에 그런 배정석이 없습니다.",
  opens: "응모 시작(비우면 즉시)", draws: "추첨 시각(비우면 마감 직후)", grades: "응모 가능한 회원 등급(쉼표로 구분)", seatsMax: "1인 최대 매수", choicesMax: "최대 지망 수", payWithin: "결제 기한(시간)",
  zone: zone => `시각은 ${zone} 기준입니다.`,
};

export const BALLOT_WORDS: Record<Language, typeof en> = { en, ko };

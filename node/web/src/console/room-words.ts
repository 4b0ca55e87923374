// Everything that the pages of waiting rooms say, in English and Korean.

import type { Language } from "../element/words";

/** Texts by the names of an enum of the API. */
type Named = Record<string, string>;

const en = {
  room: "Waiting room", none: "None", ofPhase: (phase: string) => `${phase}: waiting room`,
  noRooms: "No waiting rooms yet. A room gives buyers queue numbers, and admits them as fast as the free seats allow.",
  states: {
    NOT_OPEN: "Not open yet", BEFORE_DRAW: "Before the draw", DRAWING: "Drawing", BEFORE_SALE: "Before the sale", ADMITTING: "Admitting", PAUSED: "Paused", SOLD_OUT: "Sold out", CLOSED: "Closed",
  } as Named,
  countWaiting: (count: string) => `${count} waiting`, countDates: (count: number) => (count === 1 ? "1 performance" : `${count} performances`),

  inQueue: "in the queue", totals: (entered: string, called: string, admitted: string) => `Entered: ${entered} · Last number called: ${called} · Admitted: ${admitted}`,
  queue: "Queue length", calls: "Numbers called", admissions: "Admissions", freeSeats: "Available seats", perMinute: "per minute",
  forecast: "Forecast", queueThrough: "Last number is called in", seatsGone: "Available seats run out in", about: (span: string) => `about ${span}`, noForecast: "No forecast",
  unlikely: "A seat is unlikely from", fromNumber: (number: string) => `number ${number}`, affected: (buyers: string) => `Waiting buyers affected: ${buyers}`,
  performance: "Performance", state: "Status", ready: "Ready", choosing: "Choosing",
  datesNote: "Ready buyers were called and wait for admission. Choosing buyers were just admitted and hold nothing yet.",
  noDates: "No performance uses this room yet. Open a performance, press “Edit performance”, and choose the room for a sale phase.",

  draw: "Draw", noDraw: "No draw: numbers follow the order of arrival.", drawAt: (time: string) => `Buyers who enter before ${time} get their numbers in a random order.`,
  drawDue: "The draw is due, and has not been announced yet.", awaitsRound: (buyers: string, round: string, time: string) => `Buyers in the draw: ${buyers}. Waiting for round ${round} of the beacon, due at ${time}.`,
  drawnByBeacon: (buyers: string, round: string) => `Buyers in the draw: ${buyers}. Drawn with round ${round} of the beacon. Check it with earlybirdctl verify-draw.`,
  drawnLocally: (buyers: string) => `Buyers in the draw: ${buyers}. Drawn locally, so the draw cannot be verified.`,
  drawLocally: "Draw locally", drawNow: "Draw without the beacon",
  askDraw: "Draw without the beacon? A local draw cannot be verified, and buyers are told so. This cannot be undone.",

  pause: "Pause admissions", resume: "Resume admissions", pausedNote: "Admissions are paused. Buyers can still enter the queue, and admitted buyers can still buy.",
  cap: "Cap", capField: "Most admissions per minute (empty for no cap)", setCap: "Set cap", noCap: "No cap: the free seats set the pace.", capped: (count: string) => `At most ${count} per minute, over all performances.`,
  admit: "Admit a buyer", admitNote: "The buyer skips the queue.", buyer: "Buyer ID", admitNow: "Admit",
  admitted: (buyer: string, performance: string, span: string) => `${buyer} is admitted to ${performance} for ${span}.`,

  create: "Create a waiting room", createNow: "Create room", settings: "Settings", edit: "Edit settings",
  id: "ID (a-z, 0-9 and -)", name: "Name (visible to buyers)", openTime: "Opens (empty for at once)", drawTime: "Draw (empty for no draw)",
  grades: "Member grades, with commas (empty for everyone)", admissionMinutes: "Minutes that an admission lasts", timesIn: (timeZone: string) => `Times are in ${timeZone}.`,
  opens: (time: string) => `Buyers can enter from ${time}.`, openTo: (grades: string) => (grades ? `For members only: ${grades}.` : "Open to everyone."), lasts: (span: string) => `An admission lasts ${span}.`,
  remove: "Delete room", removeNow: "Delete room and queue", askRemove: (name: string) => `Delete ${name}? All its queue numbers are lost. This cannot be undone.`,
};

const ko: typeof en = {
  room: "대기실", none: "없음", ofPhase: phase => `${phase} 대기실`,
  noRooms: "대기실이 없습니다. 대기실은 구매자에게 대기 번호를 부여하고, 잔여석에 맞춰 입장시킵니다.",
  states: {
    NOT_OPEN: "오픈 전", BEFORE_DRAW: "추첨 전", DRAWING: "추첨 중", BEFORE_SALE: "판매 전", ADMITTING: "입장 진행 중", PAUSED: "일시 중지", SOLD_OUT: "매진", CLOSED: "종료",
  },
  countWaiting: count => `${count}명 대기`, countDates: count => `공연 ${count}개`,

  inQueue: "명 대기 중", totals: (entered, called, admitted) => `대기 등록 ${entered}명 · 마지막 호출 ${called}번 · 입장 ${admitted}명`,
  queue: "대기 인원", calls: "호출 속도", admissions: "입장 속도", freeSeats: "잔여석", perMinute: "명/분",
  forecast: "예측", queueThrough: "마지막 번호 호출까지", seatsGone: "잔여석 소진까지", about: span => `약 ${span}`, noForecast: "예측 없음",
  unlikely: "예매가 어려운 번호", fromNumber: number => `${number}번부터`, affected: buyers => `해당 대기 인원 ${buyers}명`,
  performance: "공연", state: "상태", ready: "입장 대기", choosing: "좌석 선택 중",
  datesNote: "입장 대기는 호출을 받고 입장을 기다리는 인원, 좌석 선택 중은 방금 입장해 아직 좌석을 선점하지 않은 인원입니다.",
  noDates: "이 대기실을 사용하는 공연이 없습니다. 공연의 ‘공연 정보 수정’에서 판매 단계에 대기실을 지정하세요.",

  draw: "추첨", noDraw: "추첨 없이 도착 순서대로 번호를 부여합니다.", drawAt: time => `${time} 이전에 들어온 구매자는 추첨으로 번호를 받습니다.`,
  drawDue: "추첨 시각이 지났지만 아직 추첨이 공지되지 않았습니다.", awaitsRound: (buyers, round, time) => `추첨 대상 ${buyers}명. 비콘의 ${round} 라운드(${time} 예정)를 기다리는 중입니다.`,
  drawnByBeacon: (buyers, round) => `추첨 대상 ${buyers}명. 비콘의 ${round} 라운드로 추첨했습니다. earlybirdctl verify-draw로 검증할 수 있습니다.`,
  drawnLocally: buyers => `추첨 대상 ${buyers}명. 자체 추첨이므로 결과를 검증할 수 없습니다.`,
  drawLocally: "자체 추첨", drawNow: "비콘 없이 추첨",
  askDraw: "비콘 없이 추첨하시겠습니까? 자체 추첨은 검증할 수 없으며, 구매자에게도 그렇게 표시됩니다. 이 작업은 되돌릴 수 없습니다.",

  pause: "입장 일시 중지", resume: "입장 재개", pausedNote: "입장이 일시 중지되었습니다. 대기 등록과 이미 입장한 구매자의 예매는 계속됩니다.",
  cap: "입장 상한", capField: "분당 최대 입장 인원(비우면 제한 없음)", setCap: "상한 적용", noCap: "상한 없이 잔여석에 맞춰 입장시킵니다.", capped: count => `모든 공연을 합쳐 분당 최대 ${count}명이 입장합니다.`,
  admit: "구매자 즉시 입장", admitNote: "대기 순서와 관계없이 입장시킵니다.", buyer: "구매자 ID", admitNow: "입장시키기",
  admitted: (buyer, performance, span) => `${buyer} 구매자가 ${span} 동안 ${performance} 공연을 예매할 수 있습니다.`,

  create: "대기실 만들기", createNow: "만들기", settings: "설정", edit: "설정 수정",
  id: "ID(a-z, 0-9, -)", name: "이름(구매자에게 표시)", openTime: "오픈 일시(비우면 즉시)", drawTime: "추첨 일시(비우면 추첨 없음)",
  grades: "회원 등급(쉼표로 구분, 비우면 전체)", admissionMinutes: "입장 유효 시간(분)", timesIn: timeZone => `시각은 ${timeZone} 기준입니다.`,
  opens: time => `${time}부터 대기 등록을 받습니다.`, openTo: grades => (grades ? `회원 전용: ${grades}.` : "누구나 등록할 수 있습니다."), lasts: span => `입장은 ${span} 동안 유효합니다.`,
  remove: "대기실 삭제", removeNow: "대기실과 대기열 삭제", askRemove: name => `${name} 대기실을 삭제하시겠습니까? 모든 대기 번호가 사라집니다. 이 작업은 되돌릴 수 없습니다.`,
};

export const ROOM_WORDS: Record<Language, typeof en> = { en, ko };

// The words of the pages of waiting rooms.

import { WaitingRoomStatus_State as State, type WaitingRoom } from "../../../../api/earlybird/v1/waiting_rooms_pb.js";
import { shorten } from "../../text/format";
import { t } from "../../text/language";
import { words as shared } from "../words";

const STATES: Record<string, string | undefined> = {
  NOT_OPEN: t("Not open yet", "오픈 전"),
  BEFORE_DRAW: t("Before the draw", "추첨 전"),
  DRAWING: t("Drawing", "추첨 중"),
  BEFORE_SALE: t("Before the sale", "판매 전"),
  ADMITTING: t("Admitting", "입장 진행 중"),
  PAUSED: t("Paused", "일시 중지"),
  SOLD_OUT: t("Sold out", "매진"),
  CLOSED: t("Closed", "종료"),
};

export const nameState = (state: State): string => STATES[State[state]] ?? "";

/** The API needs no name for people. */
export const nameRoom = ({ name, displayName }: WaitingRoom): string => displayName || shorten(name);

export const words = {
  ...shared,
  allRooms: t("All waiting rooms", "모든 대기실"),
  noRooms: t(
    "No waiting rooms yet. A room gives buyers queue numbers, and admits them as fast as the free seats allow.",
    "대기실이 없습니다. 대기실은 구매자에게 대기 번호를 부여하고, 잔여석에 맞춰 입장시킵니다.",
  ),
  countWaiting: (count: string): string => t(`${count} waiting`, `${count}명 대기`),
  countDates: (count: number): string => t(count === 1 ? "1 date" : `${count} dates`, `회차 ${count}개`),

  inQueue: t(" in the queue", "명 대기 중"),
  totals: (entered: string, called: string, admitted: string): string =>
    t(
      `Entered: ${entered} · Last number called: ${called} · Admitted: ${admitted}`,
      `대기 등록 ${entered}명 · 마지막 호출 ${called}번 · 입장 ${admitted}명`,
    ),
  queue: t("Queue length", "대기 인원"),
  calls: t("Numbers called", "호출 속도"),
  admissions: t("Admissions", "입장 속도"),
  freeSeats: t("Available seats", "잔여석"),
  perMinute: t("per minute", "명/분"),
  queueThrough: t("Last number is called in", "마지막 번호 호출까지"),
  seatsGone: t("Available seats run out in", "잔여석 소진까지"),
  about: (span: string): string => t(`about ${span}`, `약 ${span}`),
  noForecast: t("No forecast", "예측 없음"),
  unlikely: t("A seat is unlikely from", "예매가 어려운 번호"),
  fromNumber: (number: string): string => t(`number ${number}`, `${number}번부터`),
  affected: (buyers: string): string => t(`Waiting buyers affected: ${buyers}`, `해당 대기 인원 ${buyers}명`),
  ready: t("Ready", "입장 대기"),
  choosing: t("Choosing", "좌석 선택 중"),
  free: t("Available", "잔여"),
  held: t("Held", "선점"),
  byCategory: (counts: string): string => t(`Available by category: ${counts}`, `등급별 잔여석: ${counts}`),
  datesNote: t(
    "Ready buyers were called and wait for admission. Choosing buyers were just admitted and hold nothing yet.",
    "입장 대기는 호출을 받고 입장을 기다리는 인원, 좌석 선택 중은 방금 입장해 아직 좌석을 선점하지 않은 인원입니다.",
  ),
  noDates: t(
    "No date uses this room yet. Edit a show or a date, and choose the room for a sale phase.",
    "이 대기실을 사용하는 회차가 없습니다. 작품이나 회차를 수정해 판매 단계에 대기실을 지정하세요.",
  ),

  noDraw: t("No draw: numbers follow the order of arrival.", "추첨 없이 도착 순서대로 번호를 부여합니다."),
  drawAt: (time: string): string =>
    t(
      `Buyers who enter before ${time} get their numbers in a random order.`,
      `${time} 이전에 들어온 구매자는 추첨으로 번호를 받습니다.`,
    ),
  drawDue: t(
    "The draw is due, and has not been announced yet.",
    "추첨 시각이 지났지만 아직 추첨이 공지되지 않았습니다.",
  ),
  inDraw: (buyers: string): string => t(`Buyers in the draw: ${buyers}.`, `추첨 대상 ${buyers}명.`),
  awaitsRound: (round: bigint, time: string): string =>
    t(
      `Waiting for round ${round} of the beacon, due at ${time}.`,
      `비콘의 ${round} 라운드(${time} 예정)를 기다리는 중입니다.`,
    ),
  drawnByBeacon: (round: bigint): string =>
    t(
      `Drawn with round ${round} of the beacon. Check it with earlybirdctl verify-draw.`,
      `비콘의 ${round} 라운드로 추첨했습니다. earlybirdctl verify-draw로 검증할 수 있습니다.`,
    ),
  drawnLocally: t("Drawn locally, so the draw cannot be verified.", "자체 추첨이므로 결과를 검증할 수 없습니다."),
  drawLocally: t("Draw locally", "자체 추첨"),
  drawNow: t("Draw without the beacon", "비콘 없이 추첨"),
  askDraw: t(
    "Draw without the beacon? A local draw cannot be verified, and buyers are told so. This cannot be undone.",
    "비콘 없이 추첨하시겠습니까? 자체 추첨은 검증할 수 없으며, 구매자에게도 그렇게 표시됩니다. 이 작업은 되돌릴 수 없습니다.",
  ),

  pause: t("Pause admissions", "입장 일시 중지"),
  resume: t("Resume admissions", "입장 재개"),
  pausedNote: t(
    "Admissions are paused. Buyers can still enter the queue, and admitted buyers can still buy.",
    "입장이 일시 중지되었습니다. 대기 등록과 이미 입장한 구매자의 예매는 계속됩니다.",
  ),
  cap: t("Cap", "입장 상한"),
  capField: t("Most admissions per minute (empty for no cap)", "분당 최대 입장 인원(비우면 제한 없음)"),
  setCap: t("Set cap", "상한 적용"),
  noCap: t("No cap: the free seats set the pace.", "상한 없이 잔여석에 맞춰 입장시킵니다."),
  capped: (count: string): string =>
    t(`At most ${count} per minute, over all dates.`, `모든 회차를 합쳐 분당 최대 ${count}명이 입장합니다.`),
  admit: t("Admit a buyer", "구매자 즉시 입장"),
  admitNote: t("The buyer skips the queue.", "대기 순서와 관계없이 입장시킵니다."),
  buyer: t("E-mail address or buyer ID", "이메일 주소 또는 구매자 ID"),
  severalBuyers: t(
    "Several customers have this address. Enter the buyer ID.",
    "이 주소를 쓰는 고객이 여러 명입니다. 구매자 ID를 입력하세요.",
  ),
  askUnknownBuyer: (text: string): string =>
    t(
      `No customer has the address ${text}. Admit it as a buyer ID?`,
      `${text} 주소를 쓰는 고객이 없습니다. 구매자 ID로 간주해 입장시키겠습니까?`,
    ),
  admitNow: t("Admit", "입장시키기"),
  admitted: (buyer: string, date: string, span: string): string =>
    t(
      `${buyer} is admitted to ${date} for ${span}.`,
      `${buyer} 구매자가 ${span} 동안 ${date} 회차를 예매할 수 있습니다.`,
    ),

  create: t("Create a waiting room", "대기실 만들기"),
  createNow: t("Create room", "만들기"),
  organiser: t("Organiser", "주최사"),
  organiserHint: t("Only its dates can use the room.", "이 주최사의 회차만 대기실을 사용할 수 있습니다."),
  house: t("The house", "공연장 자체"),
  drawHint: t("Empty for no draw.", "비우면 추첨하지 않습니다."),
  usualDraw: t("Empty for when the show's sale opens.", "비우면 티켓 오픈 때 추첨합니다."),
  runHint: t(
    "Each sale phase of its coming dates gets the room.",
    "예정된 회차의 모든 판매 단계에 대기실이 적용됩니다.",
  ),
  noRun: t("None yet", "나중에 지정"),
  admissionMinutes: t("Minutes that an admission lasts", "입장 유효 시간(분)"),
  opensAt: (time: string): string => t(`Buyers can enter from ${time}.`, `${time}부터 대기 등록을 받습니다.`),
  lasts: (span: string): string => t(`An admission lasts ${span}.`, `입장은 ${span} 동안 유효합니다.`),
  remove: t("Delete room", "대기실 삭제"),
  removeNow: t("Delete room and queue", "대기실과 대기열 삭제"),
  askRemove: (name: string): string =>
    t(
      `Delete ${name}? All its queue numbers are lost. This cannot be undone.`,
      `${name} 대기실을 삭제하시겠습니까? 모든 대기 번호가 사라집니다. 이 작업은 되돌릴 수 없습니다.`,
    ),
};

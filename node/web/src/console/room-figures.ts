// Shows the status of a waiting room: the queue, its pace, the forecast and the dates.

import { type WaitingRoomDate, type WaitingRoomStatus, WaitingRoomStatus_State as State } from "../../api/earlybird/v1/waiting_rooms_pb.js";
import { h, update } from "../element/dom";
import { formatSpan } from "../element/words";
import { count, day, language, roomWords as text, shorten, words } from "./format";
import { countFree, countWaiting, type Forecast, Forecaster } from "./room-forecast";
import { Strips } from "./strips";

export const nameRoomState = (state: State): string => text.states[State[state]] ?? "";

/** Rooms and performances need no name for people. */
export const nameForPeople = (name: string, displayName: string): string => displayName || shorten(name);

export class RoomFigures {
  readonly element = h("div", { "data-key": "figures" });
  private readonly strips = new Strips();
  private readonly forecaster = new Forecaster();

  add(status: WaitingRoomStatus): void {
    const { state, entered, called, admitted, callsPerMinute, admissionsPerMinute, dates } = status;
    const waiting = countWaiting(status);
    update(this.element, [
      h("div", { class: "counts", "data-key": "counts" },
        h("p", { class: "dot", "--color": `var(--${state === State.ADMITTING ? "good" : state === State.PAUSED ? "amber" : "taken"})` }, nameRoomState(state)),
        h("p", {}, h("b", {}, count(waiting)), ` ${text.inQueue}`),
        h("span", { class: "hint" }, text.totals(count(entered), count(called), count(admitted)))),
      describeForecast(this.forecaster.add(status), status),
      this.strips.element,
      dates.length ? describeDates(dates) : h("p", { class: "empty", "data-key": "no-dates" }, text.noDates),
    ]);
    const strip = (name: string, value: number, unit = "") => ({ name, values: [value], text: count(value), unit, isFilled: true });
    this.strips.add([
      strip(text.queue, waiting), strip(text.calls, callsPerMinute, text.perMinute), strip(text.admissions, admissionsPerMinute, text.perMinute), strip(text.freeSeats, countFree(status)),
    ]);
  }
}

function describeForecast({ queueSeconds, seatsSeconds, unlikely }: Forecast, { unlikelyFrom }: WaitingRoomStatus): HTMLElement {
  const about = (seconds: number | null) => seconds !== null && text.about(formatSpan(seconds, language));
  const figure = (name: string, value: string | false, note?: string | false) =>
    h("div", {}, h("dt", {}, name), h("dd", { class: !value && "hint" }, value || text.noForecast, note && h("small", {}, note)));
  return h("section", { "data-key": "forecast", "aria-label": text.forecast }, h("dl", { class: "forecast" },
    figure(text.queueThrough, about(queueSeconds)), figure(text.seatsGone, about(seatsSeconds)),
    figure(text.unlikely, unlikelyFrom > 0 && text.fromNumber(count(unlikelyFrom)), unlikely > 0 && text.affected(count(unlikely)))));
}

function describeDates(dates: WaitingRoomDate[]): HTMLElement {
  const columns = [text.performance, text.state, text.ready, text.choosing, words.states.FREE, words.states.HELD];
  return h("div", { class: "dates", "data-key": "dates" },
    h("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": words.sales }, h("table", {}, h("thead", {}, h("tr", {}, columns.map(name => h("th", {}, name)))), dates.map(describeDate))),
    h("p", { class: "hint" }, text.datesNote));
}

/** A row for the date, and one for each of its categories. */
function describeDate({ performance, displayName, startTime, timeZone, state, ready, choosing, categories }: WaitingRoomDate): HTMLElement {
  const total = (seats: "free" | "held") => categories.reduce((sum, category) => sum + category[seats], 0);
  const cells = (...numbers: number[]) => numbers.map(number => h("td", {}, count(number)));
  return h("tbody", { "data-key": performance },
    h("tr", {}, h("td", {}, h("a", { href: `#/${performance}` }, nameForPeople(performance, displayName)), h("span", {}, day(startTime, timeZone))),
      h("td", {}, nameRoomState(state)), cells(ready, choosing, total("free"), total("held"))),
    categories.length > 1 ? categories.map(({ category, free, held }) => h("tr", { class: "hint" }, h("td", { colspan: 4 }, category), cells(free, held))) : []);
}

// The status of a waiting room: the queue, its pace, the forecast and the dates.

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import {
  WaitingRoomStatus_State as State,
  type WaitingRoomDate,
  type WaitingRoomStatus,
} from "../../../../api/earlybird/v1/waiting_rooms_pb.js";
import { formatSpan } from "../../../element/words";
import { groupBy } from "../../groups";
import { type Strip, Strips, toCountStrip } from "../../live/strips";
import { clock, count, joinFacts } from "../../text/format";
import { language } from "../../text/language";
import { Figure } from "../../ui/page";
import { Table } from "../../ui/table";
import { countFree, countWaiting, Forecaster } from "./forecast";
import { nameState, words } from "./words";

function Forecast({ status }: { status: WaitingRoomStatus }): JSX.Element {
  const forecaster = useMemo(() => new Forecaster(), []);
  const { queueSeconds, seatsSeconds, unlikely } = useMemo(() => forecaster.add(status), [forecaster, status]);
  const about = (seconds: number | null): string | false =>
    seconds !== null && words.about(formatSpan(seconds, language));
  const figure = (name: string, value: string | false, note?: string | false): JSX.Element => (
    <Figure name={name}>
      {value || <small>{words.noForecast}</small>}
      {note && <small>{note}</small>}
    </Figure>
  );
  return (
    <dl class="figures room-forecast">
      {figure(words.queueThrough, about(queueSeconds))}
      {figure(words.seatsGone, about(seatsSeconds))}
      {figure(
        words.unlikely,
        status.unlikelyFrom > 0 && words.fromNumber(count(status.unlikelyFrom)),
        unlikely > 0 && words.affected(count(unlikely)),
      )}
    </dl>
  );
}

const countSeats = (categories: WaitingRoomDate["categories"], state: "free" | "held"): string =>
  count(categories.reduce((sum, category) => sum + category[state], 0));

/** One line for each date. A title that all dates share, and the categories, are said once. */
function Dates({ dates, timeZone }: { dates: WaitingRoomDate[]; timeZone: string }): JSX.Element {
  const [{ displayName: usualTitle }] = dates;
  const categories = groupBy(
    dates.flatMap(date => date.categories),
    each => each.category,
  );
  const counts = categories.map(same => `${same[0].category} ${countSeats(same, "free")}`);
  return (
    <div class="stack">
      <h2>{usualTitle}</h2>
      <Table
        label={words.dates}
        rows={dates}
        keyOf={date => date.performance}
        columns={[
          {
            head: words.date,
            cell: ({ performance, displayName, startTime, timeZone: ownZone }) => (
              <a href={`#/${performance}`}>
                {joinFacts([
                  clock(startTime, ownZone || timeZone) || words.noStart,
                  displayName !== usualTitle && displayName,
                ])}
              </a>
            ),
          },
          { head: words.state, cell: date => nameState(date.state) },
          { head: words.ready, cell: date => count(date.ready), isNumber: true },
          { head: words.choosing, cell: date => count(date.choosing), isNumber: true },
          { head: words.free, cell: date => countSeats(date.categories, "free"), isNumber: true },
          { head: words.held, cell: date => countSeats(date.categories, "held"), isNumber: true },
        ]}
      />
      {counts.length > 1 && <p>{words.byCategory(joinFacts(counts))}</p>}
      <p class="hint">{words.datesNote}</p>
    </div>
  );
}

function listStrips(status: WaitingRoomStatus): Strip[] {
  return [
    toCountStrip(words.queue, countWaiting(status)),
    toCountStrip(words.calls, status.callsPerMinute, words.perMinute),
    toCountStrip(words.admissions, status.admissionsPerMinute, words.perMinute),
    toCountStrip(words.freeSeats, countFree(status)),
  ];
}

export function RoomFigures({
  status,
  readAt,
  timeZone,
}: {
  status: WaitingRoomStatus;
  readAt: number;
  timeZone: string;
}): JSX.Element {
  const { state, entered, called, admitted, dates } = status;
  const color = state === State.ADMITTING ? "good" : state === State.PAUSED ? "amber" : "taken";
  return (
    <>
      <div class="room-counts">
        <p class="dot" style={{ "--color": `var(--${color})` }}>
          {nameState(state)}
        </p>
        <p>
          <b>{count(countWaiting(status))}</b>
          {words.inQueue}
        </p>
        <p class="hint">{words.totals(count(entered), count(called), count(admitted))}</p>
      </div>
      <Forecast status={status} />
      <Strips strips={listStrips(status)} at={readAt} />
      {dates.length ? <Dates dates={dates} timeZone={timeZone} /> : <p class="empty">{words.noDates}</p>}
    </>
  );
}

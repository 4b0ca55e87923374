// The door of one date: left the counts, check-in by hand and conflicts, right the scanners and the latest scans.

import type { JSX } from "preact";
import type { DoorStatus } from "../../../api/earlybird/v1/check_ins_pb.js";
import { IssuedTicket_Presence as Presence } from "../../../api/earlybird/v1/tickets_pb.js";
import { toMs } from "../../time";
import { caller } from "../api/caller";
import { api } from "../api/client";
import type { ShowingDate } from "../api/queries";
import { useRead } from "../api/reads";
import type { PageProps } from "../frame/route";
import { useHall } from "../live/hall-data";
import { count } from "../text/format";
import { Action } from "../ui/action";
import { DatePage } from "../ui/date-page";
import { Loaded } from "../ui/loaded";
import { Section } from "../ui/page";
import { Bar } from "../ui/seat-states";
import { type Door, PRESENCE_COLORS, REFRESH_MS } from "./door";
import { DoorDesk } from "./door-desk";
import { downloadDoorList } from "./door-list";
import { Pairing } from "./pairing";
import { ScanList } from "./scan-list";
import { ScannerList } from "./scanner-list";
import { doorWords as text } from "./words";
import "./door.css";

export const DoorPage = ({ params }: PageProps): JSX.Element => (
  <DatePage id={params.id} tab="/door">
    {date => <DoorOfDate date={date} />}
  </DatePage>
);

function DoorOfDate({ date }: { date: ShowingDate }): JSX.Element {
  const performance = date.performance.name;
  const hallQuery = useHall(date.venue.name);
  const statusQuery = useRead(api.checkIns.getDoorStatus, { performance }, { refetchInterval: REFRESH_MS });
  return (
    <Loaded query={hallQuery}>
      {({ hall, names }) => (
        <Loaded query={statusQuery}>
          {status => <Parts door={{ ...date, hall, names, scanners: status.scanners }} status={status} />}
        </Loaded>
      )}
    </Loaded>
  );
}

function Parts({ door, status }: { door: Door; status: DoorStatus }): JSX.Element {
  return (
    <>
      <Counts status={status} />
      <div class="halves door-parts">
        <div class="stack">
          <DoorDesk door={door} />
          <Section title={status.conflicts ? `${text.conflicts} (${count(status.conflicts)})` : text.conflicts}>
            <ScanList door={door} conflictsOnly />
          </Section>
        </div>
        <div class="stack">
          <Section title={text.scanners}>
            {caller.isAdmin && <Pairing door={door} />}
            <ScannerList door={door} nowMs={toMs(status.serverTime)} />
          </Section>
          <Section title={text.latest}>
            <ScanList door={door} />
          </Section>
          <Action label={text.download} isRead run={() => downloadDoorList(door)} />
        </div>
      </div>
    </>
  );
}

function Counts({ status: { tickets, inside, exited, peopleInside } }: { status: DoorStatus }): JSX.Element {
  const shares: [Presence, number][] = [
    [Presence.INSIDE, inside],
    [Presence.EXITED, exited],
    [Presence.NOT_ENTERED, tickets - inside - exited],
  ];
  return (
    <div class="stack door-counts">
      <p>
        <b>{count(inside)}</b> {text.insideOf(count(tickets))}
      </p>
      <Bar shares={shares.map(([presence, share]) => [PRESENCE_COLORS[presence], share])} />
      <div class="acts">
        {shares.map(([presence, share]) => (
          <span key={presence} class="dot" style={{ "--color": PRESENCE_COLORS[presence] }}>
            {text.presence[presence]} {count(share)}
          </span>
        ))}
      </div>
      <p class="hint">
        <strong>{text.people(count(peopleInside))}</strong> {text.peopleHint}
      </p>
    </div>
  );
}

// Serves a buyer at the door: finds their tickets, checks them in or out by hand, and shows or reissues a ticket.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import {
  Scan_Direction as Direction,
  type RecordedScan,
  Scan_Verdict as Verdict,
} from "../../../api/earlybird/v1/check_ins_pb.js";
import { type IssuedTicket, IssuedTicket_Presence as Presence } from "../../../api/earlybird/v1/tickets_pb.js";
import { api } from "../api/client";
import { joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { Status } from "../ui/notices";
import { Section } from "../ui/page";
import { SearchForm } from "../ui/search";
import { type Door, PRESENCE_COLORS } from "./door";
import { ScanList } from "./scan-list";
import { explainScan, nameOutcome } from "./scan-text";
import { findTickets } from "./ticket-search";
import { showTickets } from "./ticket-sheet";
import { doorWords as text } from "./words";

export function DoorDesk({ door }: { door: Door }): JSX.Element {
  /** Its turn makes a repeated search read again. */
  const [search, setSearch] = useState({ text: "", turn: 0 });
  const query = useQuery({
    queryKey: ["door-search", door.performance.name, search],
    queryFn: () => findTickets(door, search.text),
    enabled: search.text !== "",
    gcTime: 0,
  });
  const find = (wanted: string): void => setSearch({ text: wanted, turn: search.turn + 1 });
  return (
    <Section title={text.byHand}>
      <SearchForm
        formClass="search-form"
        type="search"
        autocapitalize="off"
        spellcheck={false}
        label={text.find}
        onFind={find}
      >
        <Button type="submit">{text.search}</Button>
      </SearchForm>
      {search.text && (
        <Loaded key={search.turn} query={query}>
          {({ tickets, hasMore }) => (
            <>
              {(hasMore || !tickets.length) && (
                <Status class="hint">{hasMore ? text.tooMany : text.notFound(door.names.name(0))}</Status>
              )}
              <ul class="rows">
                {tickets.map(ticket => (
                  <TicketRow key={ticket.seat} door={door} ticket={ticket} />
                ))}
              </ul>
            </>
          )}
        </Loaded>
      )}
    </Section>
  );
}

function TicketRow({ door, ticket }: { door: Door; ticket: IssuedTicket }): JSX.Element {
  const { seat, presence, buyerName, bookingReference, order, reference, ticketType } = ticket;
  const performance = door.performance.name;
  const name = door.names.name(seat);
  const isInside = presence === Presence.INSIDE;
  const [scan, setScan] = useState<RecordedScan>();
  const [showsScans, setShowsScans] = useState(false);
  const outcome = useRef<HTMLParagraphElement>(null);
  // The pressed button is gone.
  useLayoutEffect(() => {
    if (scan && document.activeElement === document.body) outcome.current?.focus();
  }, [scan]);

  const named = (label: string): { label: string; ariaLabel: string } => ({ label, ariaLabel: `${label}: ${name}` });
  const record = async (id: string, direction: Direction): Promise<RecordedScan> =>
    (await api.checkIns.checkIn({ performance, scans: [{ id, direction, ticket: { case: "seat", value: seat } }] }))
      .scans[0];
  const reissue = async (requestId: string): Promise<void> => {
    const page = location.hash;
    await api.tickets.reissueTicket({ performance, seat, requestId });
    if (location.hash === page) await showTickets(order, seat);
  };
  const isRefused = scan?.verdict !== Verdict.VALID;
  /** False once the scan was undone. */
  const isCurrent = isRefused || isInside === (scan?.direction !== Direction.EXIT);
  return (
    <li>
      <p>
        <b class="seat">{name}</b>{" "}
        <span class="dot" style={{ "--color": PRESENCE_COLORS[presence] }}>
          {joinFacts([text.presence[presence], ticketType])}
        </span>{" "}
        <span>
          {buyerName && `${buyerName} · `}
          <a href={`#/${order}`}>{bookingReference}</a>
          {reference && ` · ${reference}`}
        </span>
      </p>
      {!isInside && <Action {...named(text.checkIn)} run={id => record(id, Direction.ENTRY)} onDone={setScan} />}
      {scan && isCurrent && (
        <p class={isRefused ? "wide result danger" : "wide result"} role="alert" tabIndex={-1} ref={outcome}>
          {name} · {nameOutcome(scan)}. {explainScan(scan, door)}
        </p>
      )}
      <div class="acts wide">
        <Action {...named(text.showTicket)} kind="quiet" isRead run={() => showTickets(order, seat)} />
        <Action
          {...named(text.reissue)}
          kind="quiet"
          confirm={`${text.askReissue(name)} ${isInside ? text.reissueInside : ""}`}
          confirmLabel={text.reissueNow}
          run={reissue}
          done={text.reissued(name)}
        />
        <Button
          kind="quiet"
          aria-label={named(text.scansOfSeat).ariaLabel}
          aria-expanded={showsScans}
          onPress={() => setShowsScans(!showsScans)}
        >
          {text.scansOfSeat}
        </Button>
        {/* It stands apart, so that a late second tap on "Check in" does not reverse that. */}
        {isInside && (
          <Action {...named(text.checkOut)} kind="quiet" run={id => record(id, Direction.EXIT)} onDone={setScan} />
        )}
      </div>
      {showsScans && (
        <div class="wide seat-scans">
          <ScanList door={door} seat={seat} />
        </div>
      )}
    </li>
  );
}

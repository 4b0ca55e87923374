// One date as its sale happens: left the hall, right the numbers or what was looked for.

import "./live.css";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { isStanding } from "../../hall/standing";
import { toMs } from "../../time";
import type { ShowingDate } from "../api/queries";
import { navigate, type PageProps } from "../frame/route";
import { LinkButton } from "../ui/button";
import { DatePage } from "../ui/date-page";
import { Loaded } from "../ui/loaded";
import { addressOf } from "./address";
import { Desk, Finder } from "./desk";
import { Figures } from "./figures";
import type { HallData } from "./hall-data";
import { LiveHall } from "./live-hall";
import { type LiveSale, useLiveSale } from "./live-sale";
import { PauseAction, PauseBand } from "./pause";
import { Places } from "./places";
import { text } from "./words";

/** A pressed standing place stands for its whole area. */
function findSeats({ hall, names }: HallData, seat: string | null, typed: string | null): number[] {
  if (typed) return names.find(typed);
  const index = Number(seat || Number.NaN);
  if (hall.block[index] === undefined) return [];
  const { first, end } = hall.blocks[hall.block[index]];
  return isStanding(hall, index) ? Array.from({ length: end - first }, (_, at) => first + at) : [index];
}

/** That of the current or next phase that has one, or else of the last. */
function findWaitingRoom({ performance: { phases } }: ShowingDate): string | undefined {
  const withRoom = phases.filter(phase => phase.waitingRoom).sort((a, b) => toMs(a.openTime) - toMs(b.openTime));
  return (withRoom.find(phase => toMs(phase.closeTime) > Date.now()) ?? withRoom.at(-1))?.waitingRoom;
}

function LiveView({ date, live, query }: { date: ShowingDate; live: LiveSale; query: URLSearchParams }): JSX.Element {
  const [seat, typed] = [query.get("seat"), query.get("text")];
  const seats = useMemo(() => findSeats(live.hallData, seat, typed), [live, seat, typed]);
  const isOpen = seats.length > 0 || !!typed || query.has("order") || query.has("orders");
  const room = findWaitingRoom(date);
  return (
    <>
      <PauseBand date={date} live={live} />
      <div class="hall-page">
        <LiveHall live={live} seats={seats} onPress={seat => navigate(addressOf(date, { seat: String(seat) }))} />
        <div class="hall-side">
          <div class="acts">
            <Finder date={date} typed={typed ?? ""} />
            <LinkButton href={`#${addressOf(date, { orders: "" })}`}>{text.orders}</LinkButton>
            {room && <LinkButton href={`#/${room}`}>{text.waitingRoom}</LinkButton>}
            <PauseAction date={date} />
          </div>
          <Places live={live} />
          {isOpen && <Desk key={String(query)} date={date} live={live} seats={seats} query={query} />}
          {/* The charts go on while they are hidden. */}
          <div hidden={isOpen}>
            <Figures date={date} live={live} />
          </div>
        </div>
      </div>
    </>
  );
}

export function LivePage({ params: { id }, query }: PageProps): JSX.Element {
  const sale = useLiveSale(`performances/${id}`);
  return (
    <DatePage id={id} tab="" width="full">
      {date => <Loaded query={sale}>{live => <LiveView date={date} live={live} query={query} />}</Loaded>}
    </DatePage>
  );
}

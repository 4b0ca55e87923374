// What a customer has beside orders: holds, places in waitlists, and tickets that others have given.

import type { JSX } from "preact";
import type { BuyerClaims } from "../../../api/earlybird/v1/contacts_pb.js";
import { type ShowingDate, useDate } from "../api/queries";
import { useHall } from "../live/hall-data";
import { performanceOf } from "../orders/order-state";
import { clock } from "../text/format";
import { nameShowing } from "../ui/date-page";
import { Loaded } from "../ui/loaded";
import { Section } from "../ui/page";
import { words } from "./words";

interface Claim {
  /** The resource whose page the line links to: a performance, or an order. */
  name: string;
  seats: number[];
  describe: (seats: string, timeZone: string) => string;
}

export const listClaims = ({ holds, waitlistEntries, groupEntries, receivedTickets }: BuyerClaims): Claim[] => [
  ...holds.map(
    ({ performance, seats, paying, offer, expireTime }): Claim => ({
      name: performance,
      seats,
      describe: (named, timeZone) =>
        paying ? words.isPaying(named) : (offer ? words.isOffered : words.holds)(named, clock(expireTime, timeZone)),
    }),
  ),
  ...[...groupEntries, ...waitlistEntries].map(
    ({ performance, seat, count, category, position }): Claim => ({
      name: performance,
      seats: count ? [] : [seat],
      describe: named => words.waits(named || [count, category].filter(Boolean).join(" × "), position),
    }),
  ),
  ...receivedTickets.map(({ order, seats }): Claim => ({ name: order, seats, describe: words.received })),
];

function ClaimLink({ claim, date }: { claim: Claim; date: ShowingDate }): JSX.Element {
  return (
    <Loaded query={useHall(date.performance.venue)}>
      {hall => (
        <a href={`#/${claim.name}`}>
          <b>{claim.describe(hall.nameSeats(claim.seats), date.timeZone)}</b> <span>{nameShowing(date)}</span>
        </a>
      )}
    </Loaded>
  );
}

function ClaimLine({ claim }: { claim: Claim }): JSX.Element {
  const query = useDate(performanceOf(claim.name));
  return (
    <li>
      <Loaded query={query}>{date => <ClaimLink claim={claim} date={date} />}</Loaded>
    </li>
  );
}

export function Claims({ claims }: { claims: BuyerClaims }): JSX.Element | null {
  const all = listClaims(claims);
  return all.length ? (
    <Section title={words.claims}>
      <ul class="rows">
        {all.map(claim => (
          <ClaimLine key={`${claim.name} ${claim.seats} ${claim.describe("", "")}`} claim={claim} />
        ))}
      </ul>
    </Section>
  ) : null;
}

// What buyers will read about drafts. Dates with the same terms stand together, so one wrong price stands out.

import type { JSX } from "preact";
import {
  type Price,
  type RefundPolicy,
  SalePhase_Kind,
  type TicketType,
} from "../../../api/earlybird/v1/catalog_pb.js";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { toMs } from "../../time";
import type { ShowingDate } from "../api/queries";
import { groupBy } from "../groups";
import { day, joinFacts, money } from "../text/format";
import { nameStart } from "../ui/date-page";
import { Picture } from "../ui/picture";
import { words } from "./words";

function nameRefunds(policy: RefundPolicy | undefined, startMs: number): string {
  if (policy?.buyersForbidden) return words.noRefunds;
  const hasDeadline = policy?.closeTime && toMs(policy.closeTime) !== startMs;
  return hasDeadline || policy?.steps.length || policy?.fee.value ? words.limitedRefunds : words.fullRefunds;
}

/** As in the shop, each price includes the booking fee. */
export function listTerms({ performance, venue, timeZone }: ShowingDate): string[] {
  const { prices, ticketTypes, bookingFeeMinor, currencyCode, phases, refundPolicy, startTime } = performance;
  const namePrices = (list: Price[], feeMinor: bigint): string =>
    list.map(price => `${price.category} ${money(price.amountMinor + feeMinor, currencyCode)}`).join(" · ");
  const nameType = ({ name, prices, waivesBookingFee, boxOfficeOnly }: TicketType): string =>
    `${name}: ${boxOfficeOnly ? words.counterOnly : namePrices(prices, waivesBookingFee ? 0n : bookingFeeMinor)}`;
  return [
    venue.displayName,
    namePrices(prices, bookingFeeMinor),
    ...ticketTypes.map(nameType),
    bookingFeeMinor ? words.bookingFee(money(bookingFeeMinor, currencyCode)) : "",
    ...phases.map(({ kind, openTime }) =>
      (kind === SalePhase_Kind.PRESALE ? words.presale : words.opens)(day(openTime, timeZone)),
    ),
    performance.signInRequired ? words.needsSignIn : "",
    ...performance.seatNotes.map(note => words.seatNote(note.text, note.seats.length)),
    nameRefunds(refundPolicy, toMs(startTime)),
    performance.transferPolicy ? words.transfers : "",
    performance.resalePolicy ? words.resale : "",
  ].filter(Boolean);
}

export function Preview({ show, dates }: { show: Show | null; dates: ShowingDate[] }): JSX.Element {
  const writeTerms = (date: ShowingDate): string => listTerms(date).join("\n");
  const facts = show && [
    show.artist,
    show.genre,
    show.runningTime && words.runs(Math.round(toMs(show.runningTime) / 60_000)),
    show.ageMin && words.fromAge(show.ageMin),
  ];
  return (
    <section class="show-preview" aria-label={words.preview}>
      {show?.poster && <Picture name={show.poster} label={words.poster} />}
      <div class="stack">
        <h3>{show?.title ?? dates[0].performance.displayName}</h3>
        <p class="hint">{joinFacts(facts ?? [])}</p>
        <p class="show-text">{show?.description}</p>
        {groupBy(dates, writeTerms).map(group => (
          <div key={group[0].performance.name} class="halves">
            <p class="show-text">{writeTerms(group[0])}</p>
            <ul>
              {group.map(date => (
                <li key={date.performance.name}>
                  <b>{nameStart(date)}</b>
                </li>
              ))}
            </ul>
          </div>
        ))}
      </div>
    </section>
  );
}

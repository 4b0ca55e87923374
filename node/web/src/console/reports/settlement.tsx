// The settlement of one date or of a whole show, and the page that leads to them.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { useQuery } from "@tanstack/preact-query";
import type { ComponentChildren, JSX } from "preact";
import { SearchShowsRequest_Order, type Show } from "../../../api/earlybird/v1/shows_pb.js";
import { toMs } from "../../time";
import { api } from "../api/client";
import { type ShowingDate, useSeller, useShowOf, useVenues } from "../api/queries";
import { readList, useRead } from "../api/reads";
import type { PageProps } from "../frame/route";
import { BROWSER_ZONE, date, joinFacts, shorten } from "../text/format";
import { Action } from "../ui/action";
import { LinkButton } from "../ui/button";
import { DateChooser } from "../ui/date-chooser";
import { DatePage } from "../ui/date-page";
import { Choice, type Option } from "../ui/fields";
import { useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Page } from "../ui/page";
import { downloadOrders } from "./order-file";
import { readSettlement, type SettledDate } from "./settlement-tables";
import { Sheet } from "./sheet";
import { words } from "./words";

interface Props {
  name: string;
  dates: SettledDate[];
  link: ComponentChildren;
}

const SettlementSheet = ({ name, dates, link }: Props): JSX.Element => (
  <Sheet
    name={`settlement-${shorten(name)}`}
    variant={dates.map(each => [each.name, toMs(each.startTime), each.timeZone, each.isCancelled]).join()}
    read={() => readSettlement(name, dates)}
    hint={words.settlementHint}
    tools={
      <>
        <Action label={words.ordersCsv} isRead run={() => downloadOrders(`orders-${shorten(name)}.csv`, dates)} />
        {link}
      </>
    }
  />
);

function OneDate({ performance, timeZone }: ShowingDate): JSX.Element {
  const { data: show } = useShowOf(performance);
  const { name, startTime, cancellation } = performance;
  return (
    <SettlementSheet
      name={name}
      dates={[{ name, startTime, timeZone, isCancelled: !!cancellation }]}
      link={show && <a href={`#/${show.name}/settlement`}>{words.wholeShow}</a>}
    />
  );
}

export const DateSettlement = ({ params }: PageProps): JSX.Element => (
  <DatePage id={params.id} tab="/settlement">
    {date => (
      <>
        <h2 class="report-paper">{words.settlement}</h2>
        <OneDate {...date} />
      </>
    )}
  </DatePage>
);

/** The time zone of a hall by its name. Undefined until the halls are read. */
function useZoneOf(): { zoneOf?: (venue: string) => string; error: unknown } {
  const [venues, seller] = [useVenues(), useSeller()];
  const zoneOf = (name: string): string =>
    venues.data?.find(each => each.name === name)?.timeZone || seller.data?.timeZone || BROWSER_ZONE;
  return { zoneOf: venues.data && seller.data && zoneOf, error: venues.error ?? seller.error };
}

export function ShowSettlement({ params }: PageProps): JSX.Element {
  const name = `shows/${params.id}`;
  const { data: show, error } = useRead(api.shows.getShow, { name });
  const { zoneOf, error: zoneError } = useZoneOf();
  const dates =
    zoneOf &&
    show?.dates
      .map(({ performance, startTime, venue, cancelled }) => ({
        name: performance,
        startTime,
        timeZone: zoneOf(venue),
        isCancelled: cancelled,
      }))
      .sort((a, b) => toMs(a.startTime) - toMs(b.startTime));
  return (
    <Page
      title={show ? words.settlementOf(show.title) : words.settlement}
      tools={show && <a href={`#/${name}`}>{words.allDates}</a>}
    >
      <Loaded query={{ data: dates, error: error ?? zoneError }}>
        {dates => <SettlementSheet name={name} dates={dates} link={null} />}
      </Loaded>
    </Page>
  );
}

function ShowChoice({ shows }: { shows: Show[] }): JSX.Element | null {
  const form = useForm("settled-show", { show: shows[0]?.name ?? "" }, "page");
  const { zoneOf } = useZoneOf();
  // The first day tells a show from its revival.
  const options = shows.map(
    ({ name, title, dates: [first] }): Option => [
      name,
      joinFacts([title, first && date(first.startTime, zoneOf?.(first.venue) ?? "")]),
    ],
  );
  return shows.length ? (
    <>
      <div class="acts report-show">
        <Choice form={form} name="show" label={words.chooseShow} options={options} />
        <LinkButton href={`#/${form.values.show}/settlement`}>{words.openSettlement}</LinkButton>
      </div>
      <p class="hint">{words.orDate}</p>
    </>
  ) : null;
}

export function SettlementChooser(): JSX.Element {
  const request = { fromTime: timestampFromMs(1_000), order: SearchShowsRequest_Order.NEWEST, pageSize: 100 };
  const shows = useQuery({
    queryKey: ["settled-shows"],
    queryFn: () => readList(api.shows.searchShows, request, "shows"),
  });
  return (
    <Page title={words.settlement}>
      <Loaded query={shows}>{all => <ShowChoice shows={all} />}</Loaded>
      <DateChooser suffix="/settlement" />
    </Page>
  );
}

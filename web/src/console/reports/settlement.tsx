// The settlement of one date or of a whole show, and the page that leads to them.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { useQuery } from "@tanstack/preact-query";
import type { ComponentChildren, JSX } from "preact";
import { SearchShowsRequest_Order, type Show } from "../../../api/earlybird/v1/shows_pb.js";
import { api } from "../api/client";
import { dateQuery, queryClient, readDate, type ShowingDate, useSeller, useShowOf, useVenues } from "../api/queries";
import { readList, useRead } from "../api/reads";
import type { PageProps } from "../frame/route";
import { readRun } from "../shows/run";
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
import { readSettlement } from "./settlement-tables";
import { Sheet } from "./sheet";
import { words } from "./words";

interface Props {
  name: string;
  /** Each read of the sheet calls it, so that paper and files have the present starts and cancellations. */
  readDates: () => Promise<ShowingDate[]>;
  link?: ComponentChildren;
}

const SettlementSheet = ({ name, readDates, link }: Props): JSX.Element => (
  <Sheet
    name={`settlement-${shorten(name)}`}
    read={async () => readSettlement(name, await readDates())}
    hint={words.settlementHint}
    tools={
      <>
        <Action
          label={words.ordersCsv}
          isRead
          run={async () => downloadOrders(`orders-${shorten(name)}.csv`, await readDates())}
        />
        {link}
      </>
    }
  />
);

function OneDate({ performance }: ShowingDate): JSX.Element {
  const { data: show } = useShowOf(performance);
  const { name } = performance;
  async function readDates(): Promise<ShowingDate[]> {
    const date = await readDate(name);
    // The page's heading is printed too, and must agree with the sheet.
    queryClient.setQueryData(dateQuery(name).queryKey, date);
    return [date];
  }
  return (
    <SettlementSheet
      name={name}
      readDates={readDates}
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

export function ShowSettlement({ params }: PageProps): JSX.Element {
  const name = `shows/${params.id}`;
  const query = useRead(api.shows.getShow, { name });
  return (
    <Page
      title={query.data ? words.settlementOf(query.data.title) : words.settlement}
      tools={query.data && <a href={`#/${name}`}>{words.allDates}</a>}
    >
      <Loaded query={query}>
        {() => <SettlementSheet name={name} readDates={async () => (await readRun(name)).dates} />}
      </Loaded>
    </Page>
  );
}

function ShowChoice({ shows }: { shows: Show[] }): JSX.Element | null {
  const form = useForm("settled-show", { show: shows[0]?.name ?? "" }, "page");
  const [venues, seller] = [useVenues(), useSeller()];
  const zoneOf = (venue: string): string =>
    venues.data?.find(each => each.name === venue)?.timeZone || seller.data?.timeZone || BROWSER_ZONE;
  // The first day tells a show from its revival.
  const options = shows.map(
    ({ name, title, dates: [first] }): Option => [
      name,
      joinFacts([title, first && date(first.startTime, zoneOf(first.venue))]),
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

// The head of the pages about one date, with the links between them.

import type { ComponentChildren, JSX } from "preact";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { caller } from "../api/caller";
import { type ShowingDate, useDate } from "../api/queries";
import { day } from "../text/format";
import { words } from "../text/words";
import { Loaded } from "./loaded";
import { Badge, Page, Tabs } from "./page";

export const nameStart = ({ performance, timeZone }: ShowingDate): string =>
  day(performance.startTime, timeZone) || words.noStart;

export const nameShowing = (date: ShowingDate): string => `${date.performance.displayName}, ${nameStart(date)}`;

export function DateBadge({ performance }: { performance: Performance }): JSX.Element | null {
  if (performance.cancellation) return <Badge tone="danger">{words.cancelled}</Badge>;
  if (performance.draft) return <Badge>{words.draft}</Badge>;
  return performance.pause ? <Badge tone="amber">{words.paused}</Badge> : null;
}

const TABS = [
  { suffix: "", label: words.seats, right: "isAdmin" },
  { suffix: "/box-office", label: words.boxOffice, right: "isCashier" },
  { suffix: "/door", label: words.door, right: "isCashier" },
  { suffix: "/manage", label: words.manage, right: "isAdmin" },
  { suffix: "/settlement", label: words.settlement, right: "isAdmin" },
] as const;

interface Props {
  /** The performance's id, from the route. */
  id: string;
  tab: (typeof TABS)[number]["suffix"];
  width?: "text" | "full";
  children: (date: ShowingDate) => ComponentChildren;
}

const ShowLink = ({ performance: { shows } }: { performance: Performance }): JSX.Element | null =>
  shows.length ? (
    <>
      {" "}
      · <a href={`#/${shows[0]}`}>{words.allDates}</a>
    </>
  ) : null;

export function DatePage({ id, tab, width, children }: Props): JSX.Element {
  const query = useDate(`performances/${id}`);
  const date = query.data;
  const tabs = TABS.filter(({ right }) => caller[right]).map(({ suffix, label }) => ({
    path: `/performances/${id}${suffix}`,
    label,
    isCurrent: suffix === tab,
  }));
  const subtitle = date && (
    <>
      {nameStart(date)} · {date.venue.displayName} <DateBadge performance={date.performance} />
      {caller.isAdmin && <ShowLink performance={date.performance} />}
    </>
  );
  return (
    <Page
      title={date?.performance.displayName ?? words.date}
      subtitle={subtitle}
      tools={<Tabs label={words.pagesOfDate} tabs={tabs} />}
      width={width}
    >
      <Loaded query={query}>{children}</Loaded>
    </Page>
  );
}

// The first page: today's dates and takings, what needs a person, and the next dates.

import { timestampNow } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { type ShowingDate, useDates, useSeller, useTimeZones, useVenues } from "../api/queries";
import { useRead } from "../api/reads";
import { date as nameDay } from "../text/format";
import { LinkButton } from "../ui/button";
import { findPeriod } from "../ui/date-chooser";
import { Loaded } from "../ui/loaded";
import { Badge, Page, Section } from "../ui/page";
import { Attention } from "./attention";
import { DateRows } from "./date-rows";
import { Takings } from "./takings";
import { REFRESH_MS } from "./task";
import { todayWords as text } from "./words";
import "./today.css";

/** Of the dates with a start, and of those without. */
const NEXT_MAX = 6;

export function TodayPage(): JSX.Element {
  const query = useDates(2, REFRESH_MS, { withSummaries: true });
  const [timeZone] = useTimeZones();
  const tools = caller.isAdmin && <LinkButton href="#/new-show">{text.newShow}</LinkButton>;
  return (
    <Page title={text.today} subtitle={timeZone && nameDay(timestampNow(), timeZone)} tools={tools}>
      <Loaded query={query}>{dates => <Overview dates={dates.filter(date => findPeriod(date) !== "past")} />}</Loaded>
    </Page>
  );
}

function Overview({ dates }: { dates: ShowingDate[] }): JSX.Element {
  const published = dates.filter(date => !date.performance.draft);
  const ofToday = published.filter(date => findPeriod(date) === "today");
  const upcoming = published.filter(date => !ofToday.includes(date));
  const next = [true, false].flatMap(hasStart =>
    upcoming.filter(date => !!date.performance.startTime === hasStart).slice(0, NEXT_MAX),
  );
  return (
    <>
      {caller.isAdmin && !dates.length && <FirstSteps />}
      <Section title={text.datesToday}>
        {ofToday.length ? <DateRows dates={ofToday} isToday /> : <p class="empty">{text.noDatesToday}</p>}
      </Section>
      <Takings />
      <Attention dates={dates} />
      {next.length > 0 && (
        <Section
          title={text.nextDates}
          tools={<a href={caller.isAdmin ? "#/shows" : "#/box-office"}>{text.allDates}</a>}
        >
          <DateRows dates={next} />
        </Section>
      )}
    </>
  );
}

/** Shown until the first date exists. */
function FirstSteps(): JSX.Element | null {
  const { data } = useRead(api.catalog.listPerformances, { pageSize: 1 });
  const steps = [
    { path: "/settings", title: text.profile, hint: text.profileHint, isDone: !!useSeller().data?.displayName },
    { path: "/new-hall", title: text.hall, hint: text.hallHint, isDone: !!useVenues().data?.length },
    { path: "/new-show", title: text.show, hint: text.showHint, isDone: false },
  ];
  if (!data || data.performances.length) return null;
  return (
    <Section title={text.firstSteps}>
      <ol class="rows">
        {steps.map(({ path, title, hint, isDone }) => (
          <li key={path}>
            <p>
              <a href={`#${path}`}>{title}</a> <span>{hint}</span>
            </p>
            {isDone && <Badge tone="good">{text.done}</Badge>}
          </li>
        ))}
      </ol>
    </Section>
  );
}

// Lists the dates from today on. A search reaches back to any year.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { toSearchKey } from "../../names";
import { toLocal, toMs } from "../../time";
import { type ShowingDate, useDates } from "../api/queries";
import { words } from "../text/words";
import { Button } from "./button";
import { DateBadge, nameStart } from "./date-page";
import { Item } from "./list";
import { Loaded } from "./loaded";
import { Status } from "./notices";
import { Page, Section } from "./page";
import { FilterField } from "./search";

const SHOWN = 20;

const dayOf = (ms: number, timeZone: string): string => toLocal(ms, timeZone).slice(0, 10);

/** By the calendar of its hall. A date without a start is upcoming until its sale closes. */
export function findPeriod({
  performance: { startTime, phases },
  timeZone,
}: ShowingDate): "past" | "today" | "upcoming" {
  const now = Date.now();
  if (
    startTime &&
    Math.abs(toMs(startTime) - now) < 2 * 86_400_000 &&
    dayOf(toMs(startTime), timeZone) === dayOf(now, timeZone)
  )
    return "today";
  return Math.max(toMs(startTime), ...phases.map(phase => toMs(phase.closeTime))) > now ? "upcoming" : "past";
}

function DateList({
  title,
  dates,
  suffix,
}: {
  title: string;
  dates: ShowingDate[];
  suffix: string;
}): JSX.Element | null {
  const [shown, setShown] = useState(SHOWN);
  if (!dates.length) return null;
  return (
    <Section title={title}>
      <ul class="rows">
        {dates.slice(0, shown).map(date => (
          <Item
            key={date.performance.name}
            href={`#/${date.performance.name}${suffix}`}
            title={date.performance.displayName}
            facts={[nameStart(date), date.venue.displayName]}
          >
            <DateBadge performance={date.performance} />
          </Item>
        ))}
      </ul>
      {dates.length > shown && <Button onPress={() => setShown(shown + 5 * SHOWN)}>{words.more}</Button>}
    </Section>
  );
}

/** Each date links to its page with `suffix`, such as `/door`. */
export function DateChooser({ suffix }: { suffix: string }): JSX.Element {
  const [text, setText] = useState("");
  const terms = toSearchKey(text).split(" ");
  const query = useDates(text.trim() ? Infinity : 14);
  const matches = (date: ShowingDate): boolean => {
    const key = toSearchKey(
      `${date.performance.displayName} ${date.performance.name.split("/")[1]} ${date.venue.displayName} ${nameStart(date)}`,
    );
    return terms.every(term => key.includes(term));
  };
  return (
    <>
      <FilterField class="filter" label={words.chooseDate} value={text} onText={setText} />
      <Loaded query={query}>
        {all => {
          const dates = all.filter(matches);
          const of = (period: string): ShowingDate[] => dates.filter(date => findPeriod(date) === period);
          return (
            <>
              {!dates.length && <Status class="empty">{words.noDates}</Status>}
              <DateList title={words.today} dates={of("today")} suffix={suffix} />
              <DateList title={words.upcoming} dates={of("upcoming")} suffix={suffix} />
              <DateList title={words.past} dates={of("past").reverse()} suffix={suffix} />
            </>
          );
        }}
      </Loaded>
    </>
  );
}

export const DateChooserPage = ({
  suffix,
  ...head
}: {
  title: string;
  subtitle?: string;
  suffix: string;
}): JSX.Element => (
  <Page {...head}>
    <DateChooser suffix={suffix} />
  </Page>
);

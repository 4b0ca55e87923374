// All shows, the next one first. A search reaches back to any year.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { toSearchKey } from "../../names";
import { type ShowingDate, startOf } from "../api/queries";
import { joinFacts, shorten } from "../text/format";
import { words as shared } from "../text/words";
import { Button } from "../ui/button";
import { findPeriod } from "../ui/date-chooser";
import { Loaded } from "../ui/loaded";
import { Status } from "../ui/notices";
import { Badge, Page, Section } from "../ui/page";
import { FilterField } from "../ui/search";
import { type Entry, useEntries } from "./list-entries";
import { isPlayed, nameClosedSale, nameHalls, nameSpan } from "./run";
import { words } from "./words";

const PAST_SHOWN = 50;

function Badges({ dates }: { dates: ShowingDate[] }): JSX.Element {
  const badge = (
    label: string,
    isIn: (date: ShowingDate) => unknown,
    tone?: "danger" | "amber",
  ): JSX.Element | false => {
    const some = dates.filter(isIn).length;
    return some > 0 && <Badge tone={tone}>{some < dates.length ? words.ofDates(label, some) : label}</Badge>;
  };
  return (
    <>
      {badge(shared.draft, date => isPlayed(date) && date.performance.draft)}{" "}
      {badge(shared.paused, date => isPlayed(date) && date.performance.pause, "amber")}{" "}
      {badge(shared.cancelled, date => !isPlayed(date), "danger")}
    </>
  );
}

/** Empty if the seats of a date are not known. */
function nameFreeSeats(dates: ShowingDate[]): string {
  if (!dates.length || dates.some(date => !date.performance.summary)) return "";
  const capacity = dates.reduce((sum, date) => sum + date.performance.capacity, 0);
  const free = dates.reduce((sum, date) => sum + (date.performance.summary?.freeSeats ?? 0), 0);
  return free ? words.free(free, capacity) : words.soldOut;
}

function ShowRow({ name, title, show, dates }: Entry): JSX.Element {
  const published = dates.filter(date => isPlayed(date) && !date.performance.draft);
  const closed = published.every(nameClosedSale) ? published.map(nameClosedSale) : [];
  const seats = !show && closed.length ? "" : nameFreeSeats(published);
  return (
    <li>
      <a href={show ? `#/${name}` : `#/${name}/manage`}>
        <b>{title}</b> <Badges dates={dates} /> <span>{joinFacts([nameSpan(dates), nameHalls(dates)])}</span>
      </a>
      <p class="hint">{closed.find(text => text !== words.saleClosed) ?? (seats || closed[0])}</p>
    </li>
  );
}

const ShowRows = ({ entries }: { entries: Entry[] }): JSX.Element => (
  <ul class="rows show-rows">
    {entries.map(entry => (
      <ShowRow key={entry.name} {...entry} />
    ))}
  </ul>
);

/** An upcoming entry keeps only the dates that are still to come. */
function sortOut(entries: Entry[], text: string): { upcoming: Entry[]; past: Entry[] } {
  const terms = toSearchKey(text).split(" ");
  const matching = entries.filter(({ name, title, show, dates }) => {
    const key = toSearchKey(`${title} ${show?.artist ?? ""} ${shorten(name)} ${nameHalls(dates)}`);
    return terms.every(term => key.includes(term));
  });
  const isAhead = (date: ShowingDate): boolean => findPeriod(date) !== "past";
  const isUpcoming = ({ dates }: Entry): boolean => !dates.length || dates.some(isAhead);
  const timeOf = (date?: ShowingDate): number => (date ? startOf(date) : 0);
  return {
    upcoming: matching
      .filter(isUpcoming)
      .map(entry => ({ ...entry, dates: entry.dates.filter(isAhead) }))
      .sort((a, b) => timeOf(a.dates[0]) - timeOf(b.dates[0])),
    past: matching.filter(entry => !isUpcoming(entry)).sort((a, b) => timeOf(b.dates.at(-1)) - timeOf(a.dates.at(-1))),
  };
}

export function ShowList(): JSX.Element {
  const [text, setText] = useState("");
  const [pastShown, setPastShown] = useState(0);
  const isSearch = text.trim() !== "";
  const hasPast = isSearch || pastShown > 0;
  const query = useEntries(hasPast);
  const shown = Math.max(pastShown, isSearch ? PAST_SHOWN : 0);
  return (
    <Page
      title={shared.shows}
      tools={
        <a class="button main" href="#/new-show">
          {words.newShow}
        </a>
      }
    >
      <FilterField class="filter" label={words.filter} value={text} onText={setText} />
      <Loaded query={query}>
        {entries => {
          const { upcoming, past } = sortOut(entries, text);
          const notice = isSearch ? !past.length && words.noMatches : words.noShows;
          return (
            <>
              {upcoming.length > 0 && (
                <Section title={shared.upcoming}>
                  <ShowRows entries={upcoming} />
                </Section>
              )}
              {!upcoming.length && notice && !query.isAwaited && <Status class="empty">{notice}</Status>}
              {(past.length > 0 || !isSearch) && (
                <Section title={words.pastShows}>
                  {hasPast && <ShowRows entries={past.slice(0, shown)} />}
                  {query.isAwaited && <p class="hint loading">{shared.loading}</p>}
                  {hasPast && !past.length && !query.isAwaited && <p class="empty">{shared.noDates}</p>}
                  {(!hasPast || past.length > shown) && (
                    <Button onPress={() => setPastShown(shown + PAST_SHOWN)}>{shared.more}</Button>
                  )}
                </Section>
              )}
            </>
          );
        }}
      </Loaded>
    </Page>
  );
}

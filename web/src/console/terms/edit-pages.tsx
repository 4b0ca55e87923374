// The pages that edit all upcoming dates of a show, and one date.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { readDate, type ShowingDate, useDate } from "../api/queries";
import type { PageProps } from "../frame/route";
import { useHall } from "../live/hall-data";
import { isComing, readRun } from "../shows/run";
import { shorten } from "../text/format";
import { nameStart } from "../ui/date-page";
import { Loaded } from "../ui/loaded";
import { Page, Tabs } from "../ui/page";
import { EditForm } from "./edit-form";
import { words } from "./words";

interface EditedRun {
  show: Show;
  /** A date for each hall and currency, by its name in the address. Prices and seats fit only one of them. */
  parts: Map<string, ShowingDate>;
  part: string;
  dates: ShowingDate[];
}

const namePart = ({ performance }: ShowingDate): string => `${shorten(performance.venue)}.${performance.currencyCode}`;

async function readEditedRun(name: string, asked: string | null): Promise<EditedRun> {
  const { show, dates: all } = await readRun(name);
  const upcoming = all.filter(isComing);
  const parts = new Map(upcoming.map(date => [namePart(date), date]));
  const part = asked && parts.has(asked) ? asked : [...parts.keys()][0];
  const dates = upcoming.filter(date => namePart(date) === part);
  return { show, parts, part, dates };
}

/** The show has the names of the halls, also of those that an organiser cannot read. */
const nameHall = ({ dates }: Show, { performance }: ShowingDate): string | undefined =>
  dates.find(date => date.venue === performance.venue)?.venueDisplayName;

type EditorProps = Omit<Parameters<typeof EditForm>[0], "place">;

function Editor(props: EditorProps): JSX.Element {
  const [{ performance, venue, timeZone }] = props.dates;
  return (
    <Loaded query={useHall(venue.name)}>
      {hall => <EditForm {...props} place={{ venue, hall, timeZone, currency: performance.currencyCode }} />}
    </Loaded>
  );
}

export function EditShowPage({ params, query }: PageProps): JSX.Element {
  const [name, asked] = [`shows/${params.id}`, query.get("hall")];
  // Without a cache, the form never begins with the values of an earlier visit.
  const run = useQuery({ queryKey: ["run-terms", name, asked], queryFn: () => readEditedRun(name, asked), gcTime: 0 });
  const subtitle = run.data && (
    <>
      <a href={`#/${name}`}>{run.data.show.title}</a> · {words.countDates(run.data.dates.length)}
    </>
  );
  return (
    <Page title={words.editAll} subtitle={subtitle}>
      <Loaded query={run}>
        {({ show, parts, part, dates }) => (
          <>
            {parts.size > 1 && (
              <div class="stack">
                <p>{words.hallsHint}</p>
                <Tabs
                  label={words.hall}
                  tabs={[...parts].map(([key, date]) => ({
                    path: `/${name}/edit?hall=${key}`,
                    label: `${nameHall(show, date)} (${date.performance.currencyCode})`,
                    isCurrent: key === part,
                  }))}
                />
              </div>
            )}
            {dates.length ? (
              <Editor
                key={part}
                subject={name}
                dates={dates}
                read={async () => (await readEditedRun(name, part)).dates}
              />
            ) : (
              <p class="empty">{words.noUpcoming}</p>
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}

export function EditDatePage({ params }: PageProps): JSX.Element {
  const name = `performances/${params.id}`;
  const query = useDate(name);
  const subtitle = query.data && (
    <>
      <a href={`#/${name}/manage`}>{query.data.performance.displayName}</a> · {nameStart(query.data)} ·{" "}
      {query.data.venue.displayName}
    </>
  );
  const read = async (): Promise<ShowingDate[]> => [await readDate(name)];
  return (
    <Page title={words.editOne} subtitle={subtitle}>
      <Loaded query={query}>
        {date =>
          date.performance.cancellation ? (
            <p class="empty">{words.isCancelled}</p>
          ) : (
            <Editor subject={name} dates={[date]} read={read} />
          )
        }
      </Loaded>
    </Page>
  );
}

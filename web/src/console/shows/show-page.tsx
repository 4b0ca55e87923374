// One show: its dates, its codes and its sales.

import type { JSX } from "preact";
import { api } from "../api/client";
import { startOf } from "../api/queries";
import { useRead } from "../api/reads";
import { CodeList } from "../codes/code-list";
import type { PageProps } from "../frame/route";
import { downloadSaleFile } from "../terms/sale-file";
import { joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { LinkButton } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { Page, Section } from "../ui/page";
import { AddDates } from "./add-dates";
import { Announcement } from "./announcement";
import { DateTable } from "./date-table";
import { DeleteDrafts, Drafts } from "./drafts";
import { EditShow } from "./edit-show";
import { isPlayed, nameHalls, nameSpan, type Run, readRun } from "./run";
import { SalesByDay } from "./sales-by-day";
import { words } from "./words";

function ShowParts({ run }: { run: Run }): JSX.Element {
  const { show, dates } = run;
  const played = dates.filter(isPlayed);
  const drafts = played.filter(date => date.performance.draft);
  const awaited = played.filter(date => !date.performance.draft && startOf(date) > Date.now());
  const isPublished = dates.some(date => !date.performance.draft);
  // It adds up all orders, so it is read seldom. Unlike a seat map, it loads no date.
  const polling = { enabled: isPublished, refetchInterval: 60_000 };
  const sheet = useRead(api.payments.getSettlementSheet, { name: show.name }, polling);
  return (
    <>
      <div class="acts">
        <EditShow show={show} />
        {awaited.length > 0 && <Announcement subject={show.name} title={show.title} dates={awaited} />}
        {played.length > 0 && (
          <Action
            label={words.downloadSaleFile}
            isRead
            run={() =>
              downloadSaleFile(
                show,
                played.map(date => date.performance),
              )
            }
            done={words.notInFile}
          />
        )}
        {!dates.length && <DeleteDrafts show={show} drafts={[]} />}
      </div>
      {drafts.length > 0 && <Drafts show={show} drafts={drafts} />}
      <Section
        title={words.dates}
        tools={played.length > 0 && <LinkButton href={`#/${show.name}/edit`}>{words.editAll}</LinkButton>}
      >
        <DateTable run={run} settlements={sheet.data?.dates ?? []} />
        <AddDates opener={words.addDates} subject={show.name} show={show.name} originals={dates} />
      </Section>
      {dates.length > 0 && <CodeList show={show.name} dates={dates} />}
      {isPublished && (
        <Section title={words.sales} tools={<a href={`#/${show.name}/settlement`}>{words.settlement}</a>}>
          <SalesByDay run={run} />
        </Section>
      )}
    </>
  );
}

export function ShowPage({ params }: PageProps): JSX.Element {
  const name = `shows/${params.id}`;
  const query = useRead(readRun, name, { refetchInterval: 10_000 });
  const run = query.data;
  const subtitle = run && joinFacts([run.show.artist, nameSpan(run.dates), nameHalls(run.dates)]);
  return (
    <Page title={run?.show.title ?? words.show} subtitle={subtitle}>
      <Loaded query={query}>{loaded => <ShowParts run={loaded} />}</Loaded>
    </Page>
  );
}

// Shows a report, prints it, and saves it as CSV.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { useQuery } from "@tanstack/preact-query";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { day, shorten } from "../text/format";
import { Action } from "../ui/action";
import { downloadCsv } from "../ui/download";
import { Loaded } from "../ui/loaded";
import { Alert } from "../ui/notices";
import { Section } from "../ui/page";
import { Table } from "../ui/table";
import { type SheetRow, type SheetTable, showCell, writeTables } from "./cells";
import { words } from "./words";
import "./reports.css";

export interface Report {
  tables: SheetTable[];
  damagedOrders: string[];
  /** Of the time at which it was read. */
  timeZone: string;
}

/** Long tables come last, so that the dates of a long run do not hide its money. */
const isLong = ({ rows }: SheetTable): number => Number(rows.length > 30);

function ReportTable({ title, names, figures, rows, totals }: SheetTable): JSX.Element {
  const columns = [...names, ...figures].map((head, index) => ({
    head,
    isNumber: index >= names.length,
    cell: ({ cells, currency }: SheetRow): string => showCell(cells[index], currency),
  }));
  return (
    <Section title={title}>
      {rows.length ? (
        <Table label={title} columns={columns} rows={rows} totals={totals} />
      ) : (
        <p class="hint">{words.nothingSold}</p>
      )}
    </Section>
  );
}

interface Props {
  /** The name of the CSV file without its ending. */
  name: string;
  /** What else tells this report from others in the cache. */
  variant?: string;
  read: () => Promise<Report>;
  hint: string;
  tools?: ComponentChildren;
}

export function Sheet({ name, variant, read, hint, tools }: Props): JSX.Element {
  const query = useQuery({
    queryKey: ["report", name, variant],
    queryFn: read,
    gcTime: 0,
    refetchOnWindowFocus: false,
  });
  const [prints, setPrints] = useState(0);
  // An effect runs when the page has the new figures.
  useEffect(() => {
    if (prints) print();
  }, [prints]);
  // Paper and files have the sales up to this moment.
  const reread = async (): Promise<SheetTable[]> => (await query.refetch({ throwOnError: true })).data?.tables ?? [];
  return (
    <Loaded query={query}>
      {({ tables, damagedOrders, timeZone }) => (
        <div class="report-sheet">
          <div class="acts screen">
            <Action label={words.print} isRead run={reread} onDone={() => setPrints(prints + 1)} />
            <Action
              label={words.csv}
              isRead
              run={async () => downloadCsv(`${name}.csv`, writeTables(await reread()))}
            />
            <Action label={words.refresh} isRead run={reread} />
            {tools}
          </div>
          {damagedOrders.length > 0 && (
            <Alert class="acts danger">
              {words.damaged}
              {damagedOrders.map(order => (
                <a key={order} href={`#/${order}`}>
                  {words.order(shorten(order))}
                </a>
              ))}
            </Alert>
          )}
          {tables
            .toSorted((a, b) => isLong(a) - isLong(b))
            .map(table => (
              <ReportTable key={table.title} {...table} />
            ))}
          <p class="hint">
            {hint} {words.asOf(day(timestampFromMs(query.dataUpdatedAt), timeZone), timeZone)}
          </p>
        </div>
      )}
    </Loaded>
  );
}

// A table whose cells know their heading, so that a narrow screen can show each row as a list.

import type { ComponentChildren, JSX } from "preact";

export interface Column<Row> {
  /** Empty for a column of buttons. */
  head: string;
  cell: (row: Row) => ComponentChildren;
  /** Aligns right, and never breaks. */
  isNumber?: boolean;
}

interface Props<Row> {
  label: string;
  columns: (Column<Row> | false)[];
  rows: Row[];
  keyOf?: (row: Row) => string;
  totals?: Row[];
}

export function Table<Row>({ label, columns, rows, keyOf, totals = [] }: Props<Row>): JSX.Element {
  const shown = columns.filter(column => column !== false);
  const classOf = ({ head, isNumber }: Column<Row>): string | undefined =>
    isNumber ? "number" : head ? undefined : "buttons";
  const line = (row: Row, index: number): JSX.Element => (
    <tr key={keyOf?.(row) ?? index}>
      {shown.map((column, at) => (
        <td key={at} class={classOf(column)} data-label={column.head}>
          {column.cell(row)}
        </td>
      ))}
    </tr>
  );
  return (
    <table class="stacks" aria-label={label}>
      <thead>
        <tr>
          {shown.map((column, at) =>
            column.head ? (
              <th key={at} class={classOf(column)}>
                {column.head}
              </th>
            ) : (
              <td key={at} />
            ),
          )}
        </tr>
      </thead>
      <tbody>{rows.map(line)}</tbody>
      {totals.length > 0 && <tfoot>{totals.map(line)}</tfoot>}
    </table>
  );
}

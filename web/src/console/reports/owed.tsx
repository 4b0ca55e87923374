// The money that waits to be paid back. Takings count it until it is paid.

import type { JSX } from "preact";
import type { OwedSum } from "../../../api/earlybird/v1/payments_pb.js";
import { joinFacts, money, nameChannel } from "../text/format";
import type { SheetTable } from "./cells";
import { words } from "./words";

/** No table if nothing is owed. */
export function tabulateOwedByChannel(owed: OwedSum[]): SheetTable[] {
  const rows = owed.map(({ channel, currencyCode, owedMinor }) => ({
    currency: currencyCode,
    cells: [nameChannel(channel), { minor: owedMinor }],
  }));
  return rows.length ? [{ title: words.owed, names: [words.channel], figures: [words.owed], rows }] : [];
}

export function OwedNote({ owed }: { owed: OwedSum[] }): JSX.Element | null {
  const sums = owed.map(sum => `${nameChannel(sum.channel)} ${money(sum.owedMinor, sum.currencyCode)}`);
  return sums.length ? (
    <p>
      <b>{words.owed}:</b> {joinFacts(sums)}
    </p>
  ) : null;
}

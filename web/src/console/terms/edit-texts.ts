// Names an edited term and its values for the review.

import type { WaitingRoom } from "../../../api/earlybird/v1/waiting_rooms_pb.js";
import { parseAmount } from "../../money.mjs";
import type { ShowingDate } from "../api/queries";
import { money } from "../text/format";
import { nameStart } from "../ui/date-page";
import { readAt } from "./edits";
import type { Moment } from "./moments";
import { nameRoom } from "./phase-fields";
import type { Refunds } from "./refunds";
import { nameLocal } from "./starts";
import type { Terms } from "./values";
import { words } from "./words";

const NAMED_MAX = 12;

export function listDates(dates: ShowingDate[]): string {
  const named = dates.slice(0, NAMED_MAX).map(nameStart);
  return named.join(" · ") + (dates.length > NAMED_MAX ? ` ${words.andMore(dates.length - NAMED_MAX)}` : "");
}

const LABELS: Record<string, unknown> = {
  ...words,
  tax: words.taxPercent,
  notes: words.note,
  types: words.type,
  allotments: words.allotment,
  phases: words.sale,
  opens: words.opens("").trim(),
  closes: words.closes("").trim(),
};

const nameField = (path: string[]): string =>
  path.at(-2) === "prices" ? words.priceOf(String(path.at(-1))) : String(LABELS[String(path.at(-1))]);

/** `versions` are the form's values after and before the edits: a removed row is only in the second. */
export function nameTerm(path: string[], versions: Terms[]): string {
  if (path.length === 1 || path[0] === "prices") return nameField(path);
  // A phase has no name but its kind, which changes with its grades.
  const ordered = path[0] === "phases" ? versions.toReversed() : versions;
  const row = ordered.map(terms => readAt(terms, path.slice(0, 2))).find(Boolean) as { name?: string; grades: string };
  const title = row.name === undefined ? words.phaseOf(row.grades) : `${LABELS[path[0]]} “${row.name}”`;
  if (path[2] === "opens" || path[2] === "closes") return words[path[2]](title);
  return path.length === 2 ? title : `${title}: ${nameField(path)}`;
}

const nameMoment = ({ unit, value }: Moment): string =>
  unit === "at" ? nameLocal(value) : value ? words.distance(value, unit) : words.units[unit];

const listParts = (parts: [label: string, value: string | boolean][]): string =>
  parts.flatMap(([label, value]) => (value === true ? label : value ? `${label}: ${value}` : [])).join(", ");

function nameRefunds({ kind, ends, endsAt, steps, percent, perSeat }: Refunds): string {
  if (kind !== "own") return words.refundKinds[kind];
  const parts = [
    `${words.refundsEnd}: ${nameMoment(ends)} ${ends.unit === "days" ? endsAt : ""}`.trim(),
    ...steps.map(step =>
      listParts(Object.entries(step).map(([name, value]) => [words.step[name as keyof typeof step], value])),
    ),
    listParts([
      [words.otherPercent, percent],
      [words.step.perSeat, perSeat],
    ]),
  ];
  return parts.filter(Boolean).join("; ");
}

export function nameValue(path: string[], value: unknown, currency: string, rooms: WaitingRoom[]): string {
  if (typeof value === "boolean") return value ? words.yes : words.no;
  if (!value) return words.none;
  if (typeof value === "string") {
    if (path[2] === "soldAt") return words.salePlaces[value];
    const amount = path.includes("prices") || path[0] === "fee" ? parseAmount(value, currency) : null;
    if (amount !== null) return money(amount, currency);
    return path[0] === "start" ? nameLocal(value) : path[2] === "room" ? nameRoom(value, rooms) : value;
  }
  if (path[0] === "refunds") return nameRefunds(value as Refunds);
  if (path.length > 2) return nameMoment(value as Moment);
  const { key: _key, name: _name, prices = {}, ...rest } = value as { key: string; name?: string; prices?: object };
  const fields = [
    ...Object.entries(prices).map(([category, price]) => ({ at: [...path, "prices", category], part: price })),
    ...Object.entries(rest).map(([name, part]) => ({ at: [...path, name], part })),
  ];
  return listParts(
    fields
      .filter(({ part }) => part)
      .map(({ at, part }) => [nameField(at), part === true || nameValue(at, part, currency, rooms)]),
  );
}

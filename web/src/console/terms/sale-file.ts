// Writes a show as a sale file, which `earlybirdctl apply` reads.

import { type DescMessage, type MessageShape, toJson } from "@bufbuild/protobuf";
import { stringify } from "smol-toml";
import {
  type CreateAccessCodesRequest,
  CreateAccessCodesRequestSchema,
} from "../../../api/earlybird/v1/access_codes_pb.js";
import { type Performance, PerformanceSchema, type RelativeTime } from "../../../api/earlybird/v1/catalog_pb.js";
import { type Campaign, CampaignSchema } from "../../../api/earlybird/v1/coupons_pb.js";
import { type Show, ShowSchema } from "../../../api/earlybird/v1/shows_pb.js";
import { loadVenue } from "../../element/venue";
import { isStanding } from "../../hall/standing";
import type { Hall } from "../../hall/types";
import { fromLocal, toLocal, toMs } from "../../time";
import { api, seatMapApi } from "../api/client";
import { findOrganiser } from "../api/ids";
import type { Plan } from "../apply/plan";
import { groupBy } from "../groups";
import { BROWSER_ZONE, shorten } from "../text/format";
import { download } from "../ui/download";
import { isSame } from "./edits";
import { HOUR_MS } from "./moments";

type Table = Record<string, unknown>;

/** They name no scope, so they are valid for the show of the file. */
interface Codes {
  campaigns?: Campaign[];
  codeSets?: CreateAccessCodesRequest[];
}

const SET_BY_SERVER = [
  "name",
  "relative_times",
  "former_starts",
  "capacity",
  "create_time",
  "payment_order_id_prefix",
  "cancellation",
  "pause",
  "etag",
  "shows",
  "summary",
];

/** Without `timeZone`, times keep their offset. */
function toTable<Schema extends DescMessage>(
  schema: Schema,
  message: MessageShape<Schema>,
  omitted: string[],
  timeZone?: string,
): Table {
  const table = JSON.parse(JSON.stringify(toJson(schema, message, { useProtoFieldName: true })), (key, value) => {
    if (key.endsWith("_minor")) return BigInt(value) > Number.MAX_SAFE_INTEGER ? value : Number(value);
    // JSON leaves out a zero, which a file must state.
    if (key === "prices") return value.map((price: Table) => ({ ...price, amount_minor: price.amount_minor ?? 0 }));
    if (key === "tax_rates") return value.map((rate: Table) => ({ ...rate, basis_points: rate.basis_points ?? 0 }));
    if (!timeZone || !key.endsWith("_time")) return value;
    const local = toLocal(Date.parse(value), timeZone);
    return fromLocal(local, timeZone) === Date.parse(value) ? local.replace("T", " ") : value;
  });
  for (const key of omitted) delete table[key];
  return table;
}

/** Null for days and an offset in opposite directions, which a file cannot say. */
function writeRule({ days, offset }: RelativeTime): string | null {
  const ms = Math.abs(toMs(offset));
  const parts = [days && `${Math.abs(days)}days`, ms && (ms % HOUR_MS ? `${ms / 1000}s` : `${ms / HOUR_MS}h`)];
  if (days * toMs(offset) < 0) return null;
  return days || ms
    ? `${parts.filter(Boolean).join(" ")} ${days + toMs(offset) < 0 ? "before" : "after"} start`
    : "start";
}

function nameSeats(hall: Hall, seats: number[]): Table[] {
  const placeOf = (seat: number): Table => ({
    zone: hall.blocks[hall.block[seat]].name,
    ...(!isStanding(hall, seat) && { row: hall.row[seat] }),
  });
  const rows = groupBy(seats, seat => JSON.stringify(placeOf(seat)));
  return rows.map(row => ({ ...placeOf(row[0]), numbers: row.map(seat => hall.number[seat]) }));
}

/** JSON leaves out what is off. A new date of a file would then get the safe default instead of the date's own term. */
function stateSwitches(table: Table, date: Performance): void {
  const remaining_seats_must_qualify = !!date.refundPolicy?.remainingSeatsMustQualify;
  table.refund_policy = { ...(table.refund_policy as Table), remaining_seats_must_qualify };
  table.sign_in_required = date.signInRequired;
  if (date.resalePolicy) table.return_policy = { draw: false, ...(table.return_policy as Table) };
  for (const type of (table.ticket_types ?? []) as Table[]) type.box_office_only ??= false;
}

function writeDate(date: Performance, hall: Hall | undefined, timeZone: string | undefined): Table {
  const table = toTable(PerformanceSchema, date, SET_BY_SERVER, timeZone);
  stateSwitches(table, date);
  const policy = table.refund_policy as Table;
  // The node derives these two closes from the start.
  if (policy.close_before_start || policy.close_time === table.start_time) delete policy.close_time;
  for (const list of [table.allotments ?? [], table.seat_notes ?? []].flat() as Table[])
    list.seats = hall && nameSeats(hall, list.seats as number[]);
  for (const rule of date.relativeTimes) {
    const path = rule.field.split(/[[\].]+/);
    const key = String(path.pop());
    const holder = path.reduce((outer, name) => outer[name] as Table, table);
    holder[key] = writeRule(rule) ?? holder[key];
  }
  return { id: shorten(date.name), ...table };
}

/** Cancelled dates are left out, because another node would put them on sale. */
export async function downloadSaleFile(
  show: Show,
  performances: Performance[],
  { campaigns = [], codeSets = [] }: Codes = {},
): Promise<void> {
  const dates = performances.filter(date => !date.cancellation);
  const venue = await api.catalog.getVenue({ name: (dates[0] ?? performances[0]).venue });
  const seller = await api.catalog.getSeller({ organiser: findOrganiser(show.name), asShown: true });
  const timeZone = venue.timeZone || seller.timeZone || BROWSER_ZONE;
  const halls = new Map<string, Hall>();
  for (const name of new Set(
    dates.filter(date => date.allotments.length || date.seatNotes.length).map(date => date.venue),
  ))
    halls.set(name, (await loadVenue(seatMapApi, name, null)).hall);
  const tables = dates.map(date =>
    date.venue === venue.name
      ? writeDate({ ...date, venue: "" }, halls.get(date.venue), timeZone)
      : writeDate(date, halls.get(date.venue), undefined),
  );
  const isShared = ([key, value]: [string, unknown]): boolean =>
    key !== "id" && key !== "start_time" && tables.every(table => isSame(table[key], value));
  const defaults = Object.fromEntries(Object.entries(tables[0] ?? {}).filter(isShared));
  const file = {
    venue: { id: shorten(venue.name), time_zone: timeZone },
    show: { id: shorten(show.name), ...toTable(ShowSchema, show, [...SET_BY_SERVER, "dates", "poster"]) },
    defaults,
    performances: tables.map(table => Object.fromEntries(Object.entries(table).filter(([key]) => !(key in defaults)))),
    access_codes: codeSets.map(creation => ({
      id: shorten(creation.parent),
      ...toTable(CreateAccessCodesRequestSchema, creation, ["parent"]),
    })),
    campaigns: campaigns.map(campaign => ({
      id: shorten(campaign.name),
      ...toTable(CampaignSchema, campaign, ["name"], timeZone),
    })),
  };
  const text = stringify(Object.fromEntries(Object.entries(file).filter(([, part]) => Object.keys(part).length)));
  download(`${shorten(show.name)}.toml`, text, "application/toml");
}

/** The file of a show that is only planned. Its dates have the ids and the defaults that the node would give them. */
export const downloadPlan = ({ request, dates }: Plan): Promise<void> =>
  downloadSaleFile(
    request.show?.show as Show,
    dates.map(date => date.after.performance),
    {
      campaigns: request.campaigns.flatMap(stated => stated.campaign ?? []),
      codeSets: request.codeSets.flatMap(stated => stated.codeSet ?? []),
    },
  );

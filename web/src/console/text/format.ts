// How the console writes numbers, money and times.

import type { Timestamp } from "@bufbuild/protobuf/wkt";
import { SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import { translateDayPeriod } from "../../day-period";
import { decimalsOf, formatMoney } from "../../money.mjs";
import { toMs } from "../../time";
import { language, t } from "./language";

export const BROWSER_ZONE: string = Intl.DateTimeFormat().resolvedOptions().timeZone;
const LOCALE = t("en-GB", "ko");

export const count = (value: number | bigint): string =>
  (typeof value === "bigint" ? value : Math.round(value)).toLocaleString(language);

export const money = (amountMinor: number | bigint, currency: string): string =>
  formatMoney(amountMinor, currency, language);

/** Also a whole amount has decimals, so that those of a column align. */
export function alignedMoney(minor: bigint, currency: string): string {
  const decimals = decimalsOf(currency);
  const isWhole = decimals > 0 && minor % 10n ** BigInt(decimals) === 0n;
  return money(minor, currency) + (isWhole ? `.${"0".repeat(decimals)}` : "");
}

/** Empty without a time. An empty `timeZone` is the browser's. */
type TimeFormat = (time: Timestamp | undefined, timeZone: string) => string;

function createTimeFormat(options: Intl.DateTimeFormatOptions): TimeFormat {
  // Building a format costs more than using it a hundred times.
  const formats: Record<string, Intl.DateTimeFormat> = {};
  return (time, timeZone) => {
    formats[timeZone] ??= new Intl.DateTimeFormat(LOCALE, { ...options, timeZone: timeZone || undefined });
    return time ? translateDayPeriod(formats[timeZone].format(toMs(time))) : "";
  };
}

const DATE = { weekday: "short", day: "numeric", month: "short", year: "numeric" } as const;
const HOUR = { hour: "2-digit", minute: "2-digit" } as const;

/** `Wed, 7 Apr 2027`. */
export const date = createTimeFormat(DATE);
/** `Wed, 7 Apr 2027, 19:30`. */
export const day = createTimeFormat({ ...DATE, ...HOUR });
/** `7 Apr, 19:30`. */
export const clock = createTimeFormat({ day: "numeric", month: "short", ...HOUR });
/** `19:30`. */
export const hour = createTimeFormat(HOUR);
/** To the millisecond, as the journal has it. */
export const instant = createTimeFormat({
  day: "numeric",
  month: "short",
  ...HOUR,
  second: "2-digit",
  fractionalSecondDigits: 3,
});

/** The last part of a resource's name: `node-1` of `nodes/node-1`. */
export const shorten = (name: string): string => name.slice(name.lastIndexOf("/") + 1);

export type Fact = string | number | false | null | undefined;

/** Leaves out the facts that are empty. */
export const joinFacts = (facts: Fact[]): string => facts.filter(Boolean).join(" · ");

const CHANNELS: Record<string, string> = {
  ONLINE: t("Online", "온라인"),
  BOX_OFFICE_CASH: t("Cash", "현금"),
  BOX_OFFICE_CARD: t("Card terminal", "카드 단말기"),
  COMPLIMENTARY: t("Complimentary", "초대권"),
};

export const nameChannel = (channel: SalesChannel): string => CHANNELS[SalesChannel[channel]];

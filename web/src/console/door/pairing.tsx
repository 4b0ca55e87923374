// Adds a scanner to one date or to several, and shows its link as a QR code. The node returns the link only once.

import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import type { Scanner } from "../../../api/earlybird/v1/check_ins_pb.js";
import { expiresEarly, mayBeDeleted } from "../../pairing-life";
import { toMs } from "../../time";
import { api } from "../api/client";
import { DAY_MS } from "../api/queries";
import { day } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Choice, FieldFrame, LineField, Tick } from "../ui/fields";
import { type Form, useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Status } from "../ui/notices";
import type { Door } from "./door";
import { listOtherDates, PAIRING_DAYS_MAX } from "./other-dates";
import { QrCode } from "./qr-code";
import { doorWords as text } from "./words";

const DAYS = [1, 3, 7, PAIRING_DAYS_MAX];
/** A link with more tokens makes a QR code that phones cannot read from a screen. */
const DATES_MAX = 12;
/** A longer list starts folded. */
const OPEN_TICKS_MAX = 8;

type Ticks = Record<string, boolean>;
const BLANK = { name: "", days: "", onlineOnly: false, blocks: {} as Ticks, dates: {} as Ticks };

/** One scanner for each date. */
interface Paired {
  scanners: Scanner[];
  dates: Performance[];
}

export function Pairing({ door }: { door: Door }): JSX.Element {
  const { performance, hall, timeZone } = door;
  const form = useForm(`pair ${performance.name}`, BLANK);
  const [paired, setPaired] = useState<Paired>();
  const others = useQuery({
    queryKey: ["other-dates", performance.name],
    queryFn: async () => (await listOtherDates(performance)).filter(({ cancellation }) => !cancellation),
  });
  const blocks = [...new Set(hall.blocks.map(({ name }) => name))];
  const dates = [performance, ...(others.data ?? []).filter(({ name }) => form.values.dates[name])];
  // Without a number of days, the node lets each scanner last until after its date.
  const ttlMs = form.values.days ? Number(form.values.days) * DAY_MS : undefined;

  async function pair(requestId: string): Promise<Paired> {
    const scanner = {
      displayName: form.text("name"),
      zones: blocks.filter(name => form.values.blocks[name]),
      onlineOnly: form.values.onlineOnly,
    };
    const ttl = ttlMs === undefined ? undefined : durationFromMs(ttlMs);
    const scanners: Scanner[] = [];
    // Each date remembers its own request ids, so one id serves all.
    for (const { name } of dates)
      scanners.push(await api.checkIns.createScanner({ performance: name, requestId, ttl, scanner }));
    return { scanners, dates };
  }

  if (paired) return <PairingCode door={door} {...paired} onClose={() => setPaired(undefined)} />;
  return (
    <Action opener={text.pair} label={text.create} form={form} run={pair} onDone={setPaired}>
      <div class="fields">
        <LineField
          form={form}
          name="name"
          label={text.name}
          refusals="scanner.display_name"
          required
          pattern=".*\S.*"
          placeholder={text.nameExample}
        />
        <Choice
          form={form}
          name="days"
          label={text.validFor}
          options={["", ...DAYS].map(days => [String(days), days ? text.days(Number(days)) : text.untilOver])}
        />
      </div>
      <Tick form={form} name="onlineOnly" label={text.onlineOnlyHint} />
      {blocks.length > 1 && (
        <TickList form={form.group("blocks")} title={text.blocks} options={blocks.map(name => [name, name])} />
      )}
      <Loaded query={others}>
        {all =>
          all.length > 0 && (
            <TickList
              form={form.group("dates")}
              title={text.otherDates(DATES_MAX - 1)}
              options={all.map(each => [each.name, `${day(each.startTime, timeZone)} · ${each.displayName}`])}
              isFull={dates.length >= DATES_MAX}
            />
          )
        }
      </Loaded>
      <Warnings dates={dates} expiriesMs={dates.map(() => Date.now() + (ttlMs ?? Infinity))} timeZone={timeZone} />
    </Action>
  );
}

function TickList({
  form,
  title,
  options,
  isFull,
}: {
  form: Form<Ticks>;
  title: string;
  options: string[][];
  isFull?: boolean;
}): JSX.Element {
  return (
    <details open={options.length <= OPEN_TICKS_MAX}>
      <summary>{title}</summary>
      {options.map(([name, label]) => (
        <Tick key={name} form={form} name={name} label={label} disabled={isFull && !form.values[name]} />
      ))}
    </details>
  );
}

function Warnings({
  dates,
  expiriesMs,
  timeZone,
}: {
  dates: Performance[];
  /** One for each date. */
  expiriesMs: number[];
  timeZone: string;
}): JSX.Element {
  const late = dates.find(({ startTime }, index) => expiresEarly(toMs(startTime), expiriesMs[index]));
  return (
    <div class="stack danger" role="status">
      {late && <p>{text.expiresEarly(day(late.startTime, timeZone))}</p>}
      {dates.some(({ startTime }) => mayBeDeleted(toMs(startTime), Date.now())) && <p>{text.mayBeDeleted}</p>}
    </div>
  );
}

function PairingCode({ door, scanners, dates, onClose }: Paired & { door: Door; onClose: () => void }): JSX.Element {
  const root = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => root.current?.focus(), []);
  const [{ number, displayName, pairingLink }, ...others] = scanners;
  const link = pairingLink && [pairingLink, ...others.map(other => other.pairingLink.split("#")[1])].join("&");
  const isConnected = door.scanners.some(each => each.number === number && each.contactTime);
  return (
    <div class={others.length ? "asked pairing dense" : "asked pairing"} tabIndex={-1} ref={root}>
      <h3>{text.pairNamed(displayName)}</h3>
      {link && <QrCode text={link} label={text.pairingCode} />}
      <Status class="connected">{isConnected && text.paired}</Status>
      <p>{link ? text.pairHint : text.noLink}</p>
      <Warnings dates={dates} expiriesMs={scanners.map(each => toMs(each.expireTime))} timeZone={door.timeZone} />
      {link.startsWith("http:") && <p class="danger">{text.notHttps}</p>}
      <FieldFrame path="link" label={link ? text.link : text.token}>
        {attributes => (
          <input
            {...attributes}
            readOnly
            value={link || scanners.map(({ token }) => token).join(" ")}
            onFocus={event => event.currentTarget.select()}
          />
        )}
      </FieldFrame>
      <div class="acts">
        <Button onPress={onClose}>{text.done}</Button>
      </div>
    </div>
  );
}

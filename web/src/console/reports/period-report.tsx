// A page with the takings of a period in the house's time zone.

import type { ComponentChildren, JSX } from "preact";
import type { CashUp } from "../../../api/earlybird/v1/box_office_pb.js";
import { toLocal } from "../../time";
import { api } from "../api/client";
import { Refusal, readProblem } from "../api/problem";
import { useSeller, useTimeZones, useVenues } from "../api/queries";
import { Button } from "../ui/button";
import { Choice, Field } from "../ui/fields";
import { useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Alert } from "../ui/notices";
import { Page } from "../ui/page";
import type { SheetTable } from "./cells";
import { type Days, showDay } from "./periods";
import { type Report, Sheet } from "./sheet";
import { words } from "./words";

const DAYS = { type: "date", min: "2000-01-01", max: "2199-12-31" };

interface Props {
  title: string;
  hint: string;
  /** The start of the CSV file's name. */
  name: string;
  /** The page opens on the first. */
  listPeriods: (today: string) => [label: string, days: Days][];
  read: (period: Period) => Promise<Report>;
  /** More fields, and their values as a key of the cache. */
  choices?: { fields: ComponentChildren; key: string };
}

export type Period = Days & { timeZone: string };

/** The `read` of a page whose tables come from the cash-up. */
export const readCashUp =
  (tabulate: (cashUp: CashUp) => SheetTable[]): Props["read"] =>
  async period => {
    try {
      const cashUp = await api.boxOffice.getCashUp(period, { timeoutMs: 60_000 });
      return { tables: tabulate(cashUp), damagedOrders: cashUp.damagedOrders, timeZone: period.timeZone };
    } catch (error) {
      throw readProblem(error).field === "to_time" ? new Refusal(words.noPeriod) : error;
    }
  };

function ChosenPeriod({
  title,
  hint,
  name,
  listPeriods,
  read,
  choices,
  zones,
}: Props & { zones: string[] }): JSX.Element {
  const zoneForm = useForm(`${name} zone`, { timeZone: zones[0] }, "page");
  const { timeZone } = zoneForm.values;
  const periods = listPeriods(toLocal(Date.now(), timeZone).slice(0, 10));
  const form = useForm(name, periods[0][1], "page");
  const { firstDay, lastDay } = form.values;
  const isPeriod = [firstDay, lastDay].every(day => day.length === 10 && day >= DAYS.min && day <= DAYS.max);

  const days =
    isPeriod && (firstDay === lastDay ? showDay(firstDay) : words.period(showDay(firstDay), showDay(lastDay)));
  return (
    <Page title={title} subtitle={days ? `${days} · ${timeZone}` : timeZone}>
      <div class="stack screen">
        <div class="acts report-periods">
          {periods.map(([label, days]) => (
            <Button
              key={label}
              aria-pressed={days.firstDay === firstDay && days.lastDay === lastDay}
              onPress={() => form.set(days)}
            >
              {label}
            </Button>
          ))}
        </div>
        <div class="fields">
          <Field form={form} name="firstDay" label={words.firstDay} {...DAYS} />
          <Field form={form} name="lastDay" label={words.lastDay} {...DAYS} />
          {zones.length > 1 && (
            <Choice form={zoneForm} name="timeZone" label={words.timeZone} options={zones.map(zone => [zone, zone])} />
          )}
          {choices?.fields}
        </div>
      </div>
      {isPeriod && firstDay <= lastDay ? (
        <Sheet
          name={`${name}-${firstDay}-${lastDay}`}
          variant={`${timeZone} ${choices?.key}`}
          read={() => read({ firstDay, lastDay, timeZone })}
          hint={hint}
        />
      ) : (
        <Alert class="empty">{words.noPeriod}</Alert>
      )}
    </Page>
  );
}

export function PeriodReport(props: Props): JSX.Element {
  const [zones, seller, venues] = [useTimeZones(), useSeller(), useVenues()];
  return zones.length ? (
    <ChosenPeriod {...props} zones={zones} />
  ) : (
    <Page title={props.title}>
      <Loaded query={{ data: undefined, error: seller.error ?? venues.error }}>{() => null}</Loaded>
    </Page>
  );
}

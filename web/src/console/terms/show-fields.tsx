// The fields of a new show.

import type { JSX } from "preact";
import type { Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { caller } from "../api/caller";
import { findOrganiser } from "../api/ids";
import { DAY_MS } from "../api/queries";
import { CodeField, PromoFields } from "../codes/code-fields";
import { BLANK_PROMO } from "../codes/code-requests";
import type { HallData } from "../live/hall-data";
import { shorten } from "../text/format";
import { language } from "../text/language";
import { Choice, Field, LineField, type Option, Rows, TextArea, Tick, TimeField } from "../ui/fields";
import { bindFields, type Form } from "../ui/form";
import { PictureField } from "../ui/picture";
import { Fold, Group } from "./groups";
import { SignInField } from "./phase-fields";
import { PriceFields } from "./price-fields";
import { RuleFields } from "./rule-fields";
import { type NewShow, toTermsForm } from "./show-plan";
import { BLANK_DATE, expandRow, nameLocal, WEEKDAYS } from "./starts";
import { words } from "./words";

const CURRENCIES = ["", ...Intl.supportedValuesOf("currency")].map((code): Option => [code, code]);
const SUNDAY_MS = Date.UTC(2023, 0, 1);
const WEEKDAY_FORMAT = new Intl.DateTimeFormat(language, { weekday: "short", timeZone: "UTC" });

interface Props {
  form: Form<NewShow>;
  venues: Venue[];
  venue: Venue;
  hall: HallData | undefined;
  timeZone: string;
}

/** Two organisers may have halls of one name. */
function nameHall({ name, displayName }: Venue): string {
  const organiser = caller.organiser ? "" : findOrganiser(name);
  return displayName && organiser ? `${displayName} (${organiser})` : displayName || shorten(name);
}

function DateFields({ form, timeZone }: Pick<Props, "form" | "timeZone">): JSX.Element {
  const starts = [...new Set(form.values.dates.flatMap(expandRow))].sort();
  return (
    <Group title={words.dates} hint={words.timesIn(timeZone)}>
      <Rows form={form} name="dates" addLabel={words.addDate} blank={BLANK_DATE}>
        {row => (
          <>
            <TimeField form={row} name="start" label={words.start} required />
            <Field form={row} name="lastDay" label={words.lastDay} type="date" max="2199-12-31" />
            {row.values.lastDay && (
              <fieldset class="terms-weekdays" aria-label={words.weekdays}>
                {WEEKDAYS.map(weekday => (
                  <Tick
                    key={weekday}
                    form={row.group("weekdays")}
                    name={weekday}
                    label={WEEKDAY_FORMAT.format(SUNDAY_MS + Number(weekday) * DAY_MS)}
                  />
                ))}
              </fieldset>
            )}
          </>
        )}
      </Rows>
      {starts.length > 1 && (
        <details>
          <summary>{words.countDates(starts.length)}</summary>
          <ul class="terms-starts">
            {starts.map(start => (
              <li key={start}>{nameLocal(start)}</li>
            ))}
          </ul>
        </details>
      )}
    </Group>
  );
}

export function ShowFields({ form, venues, venue, hall, timeZone }: Props): JSX.Element {
  const bind = bindFields(form, "show");
  const halls = venues.map((each): Option => [each.name, nameHall(each)]);
  return (
    <>
      <Group title={words.show}>
        <div class="fields">
          <LineField
            form={form}
            name="name"
            label={words.title}
            required
            refusals="show.title performance.display_name"
          />
          <Choice
            form={form}
            name="hall"
            label={words.hall}
            options={halls}
            refusals="performance.venue VENUE_NOT_FOUND"
          />
          <a class="terms-link" href="#/new-hall">
            {words.newHall}
          </a>
        </div>
        <div class="halves">
          <div>
            <TextArea {...bind("description")} label={words.description} maxLength={5000} />
          </div>
          <PictureField {...bind("poster")} label={words.poster} />
        </div>
      </Group>
      <DateFields form={form} timeZone={timeZone} />
      <PriceFields form={toTermsForm(form)} categories={venue.categories}>
        <Choice
          form={form}
          name="currency"
          label={words.currency}
          options={CURRENCIES}
          required
          refusals="performance.currency_code"
        />
      </PriceFields>
      <Group title={words.sale} hint={words.saleHint}>
        <div class="fields">
          <TimeField form={form} name="opens" label={words.saleOpens} refusals="performance.phases" />
          <TimeField form={form} name="presale" label={words.presaleOpens} />
          <Field form={form} name="presaleGrades" label={words.presaleGrades} refusals="performance.phases[0].grades" />
          <CodeField form={form} name="presaleCode" label={words.presaleCode} />
        </div>
        <SignInField form={form} />
      </Group>
      <RuleFields form={toTermsForm(form)} hall={hall} hasCodes />
      <Fold title={words.promoCodes} isUsed={form.values.promos.length > 0}>
        <Rows form={form} name="promos" addLabel={words.addPromo} blank={BLANK_PROMO}>
          {row => <PromoFields form={row} currency={form.values.currency} />}
        </Rows>
      </Fold>
      <Fold title={words.aboutShow}>
        <div class="fields">
          <LineField {...bind("artist")} label={words.artist} />
          <LineField {...bind("genre")} label={words.genre} />
          <Field form={form} name="minutes" label={words.minutes} inputMode="numeric" refusals="show.running_time" />
          <Field form={form} name="id" label={words.id} spellcheck={false} refusals="show.name" />
        </div>
      </Fold>
    </>
  );
}

// Lists the halls, and changes or deletes one.

import type { ComponentChildren, JSX } from "preact";
import { type Venue, ZoneChange } from "../../../api/earlybird/v1/catalog_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { findOrganiser } from "../api/ids";
import { Refusal } from "../api/problem";
import { useVenues } from "../api/queries";
import { ApplyAction } from "../apply/apply-action";
import { isRoutine, makePlan, type Plan } from "../apply/plan";
import { Review } from "../apply/review";
import { useEtag } from "../settings/etag";
import { count, joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { LinkButton } from "../ui/button";
import { Choice, Field, LineField, type Option, TextArea, Tick } from "../ui/fields";
import { useForm } from "../ui/form";
import { LoadedList } from "../ui/list";
import { Page } from "../ui/page";
import { hasName } from "./hall-names";
import { listZones } from "./time-zones";
import { words } from "./words";

/** No area has a text that begins with a line break. */
const POINT = "\npoint";
/** The path in the update's mask for each field. */
const PATHS: Record<string, string | undefined> = {
  name: "display_name",
  zone: "time_zone",
  address: "address",
  front: "front",
  x: "front",
  y: "front",
  categories: "wheelchair_categories",
};

const ZONE_CHANGES: Option[] = [
  ["", words.chooseZoneChange],
  [String(ZoneChange.KEEP_LOCAL_TIMES), words.keepLocalTimes],
  [String(ZoneChange.KEEP_INSTANTS), words.keepInstants],
];

function EditHall({ venue }: { venue: Venue }): JSX.Element {
  const place = venue.front?.place;
  const point = place?.case === "point" ? place.value : undefined;
  const form = useForm(`edit ${venue.name}`, {
    name: venue.displayName,
    zone: venue.timeZone,
    zoneChange: "",
    address: venue.address,
    front: place?.case === "area" ? place.value : point ? POINT : "",
    x: String(point?.x ?? ""),
    y: String(point?.y ?? ""),
    categories: venue.categories.map(name => ({ name, isTicked: venue.wheelchairCategories.includes(name) })),
    etag: venue.etag,
  });
  const guard = useEtag(form, () => api.catalog.getVenue({ name: venue.name }));
  const { zone, front, x, y, categories, etag } = form.values;
  const isRezoned = zone !== venue.timeZone;
  const { data: others = [] } = useVenues();
  const areas = [...new Set([...venue.areas.map(area => area.text), front])].filter(text => text && text !== POINT);
  const fronts: Option[] = [["", words.guessed], ...areas.map((text): Option => [text, text]), [POINT, words.point]];

  function plan(): Promise<Plan> {
    const paths = [...new Set(Object.keys(form.edits).flatMap(name => PATHS[name] ?? []))];
    if (!paths.length) throw new Refusal(words.untouched);
    const place =
      front === POINT
        ? { case: "point" as const, value: { x: Number(x), y: Number(y) } }
        : { case: "area" as const, value: front };
    const changed = {
      name: venue.name,
      displayName: form.text("name"),
      timeZone: zone,
      address: form.text("address"),
      front: front ? { place } : undefined,
      wheelchairCategories: categories.filter(each => each.isTicked).map(each => each.name),
      etag,
    };
    const zoneChange = Number(form.values.zoneChange);
    return guard(makePlan({ venue: { venue: changed, stated: { paths }, zoneChange } }));
  }

  function confirm(planned: Plan): ComponentChildren {
    const isTwin =
      form.text("name") !== venue.displayName && hasName(others, form.text("name"), findOrganiser(venue.name));
    if (!isTwin && !(isRezoned && form.values.zoneChange) && isRoutine(planned)) return null;
    return (
      <Review plan={planned}>
        {isTwin && <p class="danger">{words.nameTaken(form.text("name"))}</p>}
        {isRezoned && Number(form.values.zoneChange) === ZoneChange.KEEP_INSTANTS && (
          <p class="danger">{words.startsShift}</p>
        )}
      </Review>
    );
  }

  return (
    <ApplyAction label={words.save} opener={words.edit} form={form} plan={plan} confirm={confirm} done={words.saved}>
      <div class="fields">
        <LineField form={form} name="name" label={words.hallName} refusals="venue.display_name" required />
        <Choice
          form={form}
          name="zone"
          label={words.timeZone}
          refusals="venue.time_zone"
          options={[["", words.sellersZone], ...listZones(venue.timeZone)]}
        />
        {isRezoned && (
          <Choice
            form={form}
            name="zoneChange"
            label={words.zoneChange}
            refusals="ZONE_CHANGE_NEEDED"
            options={ZONE_CHANGES}
          />
        )}
        <TextArea form={form} name="address" label={words.address} refusals="venue.address" maxLength={500} rows={2} />
        <Choice form={form} name="front" label={words.front} refusals="venue.front" options={fronts} />
        {front === POINT &&
          (["x", "y"] as const).map(axis => (
            <Field key={axis} form={form} name={axis} label={axis} type="number" step="any" required />
          ))}
      </div>
      <p>{words.wheelchairCategories}</p>
      <div class="fields">
        {form.rows("categories").map(row => (
          <Tick
            key={row.values.name}
            form={row}
            name="isTicked"
            label={row.values.name}
            refusals="venue.wheelchair_categories"
          />
        ))}
      </div>
      <p class="hint">{words.forNewDates}</p>
    </ApplyAction>
  );
}

function describeHall({ name, capacity, categories, timeZone }: Venue): string {
  const organiser = caller.isOperator && findOrganiser(name);
  const owner = organiser && words.organiser(organiser);
  return joinFacts([owner, words.places(count(capacity)), categories.slice(0, 6).join(", "), timeZone]);
}

const HallRow = ({ venue }: { venue: Venue }): JSX.Element => (
  <li aria-label={venue.displayName}>
    <p>
      <b>{venue.displayName}</b> <span>{describeHall(venue)}</span>
    </p>
    <div class="acts">
      <EditHall venue={venue} />
      <Action
        label={words.remove}
        ariaLabel={`${words.remove}: ${venue.displayName}`}
        kind="danger"
        confirm={words.askRemove(venue.displayName)}
        confirmLabel={words.removeNow}
        run={requestId => api.catalog.deleteVenue({ name: venue.name, requestId })}
      />
    </div>
  </li>
);

export const HallList = (): JSX.Element => (
  <Page title={words.halls} tools={<LinkButton href="#/new-hall">{words.newHall}</LinkButton>}>
    <LoadedList query={useVenues()} empty={words.noHalls}>
      {venue => <HallRow key={venue.name} venue={venue} />}
    </LoadedList>
  </Page>
);

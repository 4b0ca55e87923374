// Lists the halls, and changes or deletes one.

import type { JSX } from "preact";
import type { Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { findOrganiser } from "../api/ids";
import { useVenues } from "../api/queries";
import { useEtag } from "../settings/etag";
import { count, joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { LinkButton } from "../ui/button";
import { Choice, Field, LineField, type Option, Tick } from "../ui/fields";
import { useForm } from "../ui/form";
import { LoadedList } from "../ui/list";
import { Page } from "../ui/page";
import { listZones } from "./time-zones";
import { words } from "./words";

/** No area has a text that begins with a line break. */
const POINT = "\npoint";
/** The path in the update's mask for each field. */
const PATHS: Record<string, string | undefined> = {
  name: "display_name",
  zone: "time_zone",
  front: "front",
  x: "front",
  y: "front",
  categories: "wheelchair_categories",
};

function EditHall({ venue }: { venue: Venue }): JSX.Element {
  const place = venue.front?.place;
  const point = place?.case === "point" ? place.value : undefined;
  const form = useForm(`edit ${venue.name}`, {
    name: venue.displayName,
    zone: venue.timeZone,
    front: place?.case === "area" ? place.value : point ? POINT : "",
    x: String(point?.x ?? ""),
    y: String(point?.y ?? ""),
    categories: venue.categories.map(name => ({ name, isTicked: venue.wheelchairCategories.includes(name) })),
    etag: venue.etag,
  });
  const guard = useEtag(form, () => api.catalog.getVenue({ name: venue.name }));
  const { zone, front, x, y, categories, etag } = form.values;
  const areas = [...new Set([...venue.areas.map(area => area.text), front])].filter(text => text && text !== POINT);
  const fronts: Option[] = [["", words.guessed], ...areas.map((text): Option => [text, text]), [POINT, words.point]];

  async function save(requestId: string): Promise<void> {
    const paths = [...new Set(Object.keys(form.edits).flatMap(name => PATHS[name] ?? []))];
    if (!paths.length) return;
    const place =
      front === POINT
        ? { case: "point" as const, value: { x: Number(x), y: Number(y) } }
        : { case: "area" as const, value: front };
    const changed = {
      name: venue.name,
      displayName: form.text("name"),
      timeZone: zone,
      front: front ? { place } : undefined,
      wheelchairCategories: categories.filter(each => each.isTicked).map(each => each.name),
      etag,
    };
    await guard(api.catalog.updateVenue({ venue: changed, updateMask: { paths }, requestId }));
  }

  return (
    <Action label={words.save} opener={words.edit} form={form} run={save} done={words.saved}>
      <div class="fields">
        <LineField form={form} name="name" label={words.hallName} refusals="venue.display_name" required />
        <Choice
          form={form}
          name="zone"
          label={words.timeZone}
          refusals="venue.time_zone"
          options={[["", words.sellersZone], ...listZones(venue.timeZone)]}
        />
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
    </Action>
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

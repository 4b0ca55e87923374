// The page that creates a show with its dates and codes.

import type { Seller } from "../../api/earlybird/v1/sellers_pb.js";
import { h, update } from "../element/dom";
import { loadVenue } from "../element/venue";
import type { ConsoleApi } from "./api";
import { button, onPress } from "./controls";
import { download } from "./download";
import { choice, readForm } from "./form";
import { setUpWords as text, shorten, words } from "./format";
import { createFallbackId, findOrganiser, ID_ATTEMPTS_MAX } from "./ids";
import { brand, type Page } from "./sales";
import { Sender } from "./sender";
import { needsOtherId, ShowCreation, withFreshIds } from "./show-creation";
import { type ShowDraft, writeSaleFile } from "./show-draft";
import { type ChosenHall, describeShowForm, readShowForm } from "./show-form";
import { listVenues } from "./takings-of-days";

const MINUTE_MS = 60_000;

/** `hallId` is empty for the first hall. */
export async function openNewShow(api: ConsoleApi, hallId: string, { head, main }: Page, signal: AbortSignal): Promise<void> {
  const venues = await listVenues(api);
  if (signal.aborted) return;
  if (!hallId && !venues.length) return location.replace("#/new-hall");
  const chosen = await loadVenue(api.buyers, hallId ? `venues/${hallId}` : venues[0].name, null);
  const seller = await api.catalog.getSeller({ organiser: findOrganiser(chosen.venue.name), asShown: true });
  if (signal.aborted) return;
  const halls = new Map([...venues, chosen.venue].map(({ name, displayName }) => [shorten(name), displayName || shorten(name)]));
  const hallChoice = choice("hall", text.hall, [...halls], shorten(chosen.venue.name));
  hallChoice.addEventListener("change", event => location.replace(`#/new-show?hall=${(event.target as HTMLSelectElement).value}`));
  update(head, [brand(), h("h1", {}, text.newShow)]);
  update(main, [h("div", { class: "setting typed" }, hallChoice, h("a", { class: "door", href: "#/new-hall" }, text.newHall)), createForm(api, chosen, seller)]);
}

function createForm(api: ConsoleApi, chosen: ChosenHall, seller: Seller): HTMLElement {
  const status = h("div", { tabindex: -1 });
  const entries = h("fieldset", {}, describeShowForm(chosen, seller)) as HTMLFieldSetElement;
  const submit = h("button", { class: "main" }, text.createShow);
  const form = h("form", { class: "setting" }, entries, h("div", { class: "acts" }, submit, button("file", text.downloadSaleFile)), status) as HTMLFormElement;
  const [fallbackId, nowMs] = [createFallbackId("show"), Math.floor(Date.now() / MINUTE_MS) * MINUTE_MS];
  /** The last creation that has begun, and the sale file of the form that it was made from. */
  let begun: { creation: ShowCreation; file: string } | null = null;
  let created: ShowDraft | null = null;
  let attempt = 1;

  const render = (): void => {
    entries.hidden = submit.hidden = created !== null;
    const done = created && h("p", { role: "status", class: "empty" }, `${text.created(created.dates.length)} `, h("a", { class: "plain-link", href: "#/" }, words.allSales));
    update(status, [sender.describe(), ...(done ? [done] : [])]);
  };
  const sender = new Sender(render);
  const read = (): ShowDraft | null => created ?? readForm(form, reader => readShowForm(reader, chosen, fallbackId, nowMs, attempt));
  /** Has the node check the draft. An id that is derived from the title and taken, as for a revival, gets a number. */
  const check = async (draft: ShowDraft): Promise<{ creation: ShowCreation; file: string }> => {
    const creation = new ShowCreation(api, begun ? withFreshIds(draft) : draft, chosen.venue);
    try {
      await creation.check();
      return { creation, file: writeSaleFile(draft) };
    } catch (error) {
      attempt++;
      const next = attempt <= ID_ATTEMPTS_MAX && (await needsOtherId(api, draft, error).catch(() => false)) && read();
      if (next && next.id !== draft.id) return check(next);
      attempt = begun ? attempt - 1 : 1;
      throw error;
    }
  };
  const prepare = async (draft: ShowDraft): Promise<ShowCreation> => {
    const file = writeSaleFile(draft);
    if (begun?.file === file) return begun.creation;
    if (begun) begun.file = "";
    await begun?.creation.abandon();
    begun = await check(draft);
    return begun.creation;
  };

  form.addEventListener("submit", event => {
    event.preventDefault();
    const draft = read();
    if (!draft || created) return;
    let creation: ShowCreation | undefined;
    void sender.run(async () => {
      creation ??= await prepare(draft);
      await creation.run();
      created = creation.draft;
      status.focus();
    });
  });
  onPress(form, does => {
    if (does === "retry") return void sender.retry();
    const draft = read();
    if (!draft) return;
    void sender.run(async () => {
      const checked = begun ? draft : (await check(draft)).creation.draft;
      if (!begun) attempt = 1;
      download(`${checked.id}.toml`, writeSaleFile(checked), "application/toml");
    });
  });
  return form;
}

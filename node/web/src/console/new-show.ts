// Creates a show with its dates and codes. As with `apply`, the node checks the show and every date before anything is created.

import { fromJson, type JsonObject } from "@bufbuild/protobuf";
import { CreateAccessCodesRequestSchema } from "../../api/earlybird/v1/access_codes_pb.js";
import { PerformanceSchema } from "../../api/earlybird/v1/catalog_pb.js";
import { CampaignSchema } from "../../api/earlybird/v1/coupons_pb.js";
import { ShowSchema } from "../../api/earlybird/v1/shows_pb.js";
import { createUuid } from "../element/api";
import { h, update } from "../element/dom";
import { loadVenue } from "../element/venue";
import type { ConsoleApi } from "./api";
import { button, onPress } from "./controls";
import { download } from "./download";
import { choice, readForm } from "./form";
import { setUpWords as text, shorten, words } from "./format";
import { createFallbackId } from "./ids";
import { brand, type Page } from "./sales";
import { CALL, Sender } from "./sender";
import { type ShowDraft, writePerformance, writeSaleFile } from "./show-draft";
import { type ChosenHall, describeShowForm, readShowForm } from "./show-form";
import { listVenues } from "./takings-of-days";

const MINUTE_MS = 60_000;

/** One resource to create. `key` has its whole content. */
interface Creation {
  key: string;
  check?(): Promise<unknown>;
  create(requestId: string): Promise<unknown>;
}

/** `hallId` is empty for the first hall. */
export async function openNewShow(api: ConsoleApi, hallId: string, { head, main }: Page, signal: AbortSignal): Promise<void> {
  const venues = await listVenues(api);
  if (signal.aborted) return;
  if (!hallId && !venues.length) return location.replace("#/new-hall");
  const chosen = await loadVenue(api.buyers, hallId ? `venues/${hallId}` : venues[0].name, null);
  if (signal.aborted) return;
  const halls = new Map([...venues, chosen.venue].map(({ name, displayName }) => [shorten(name), displayName || shorten(name)]));
  const hallChoice = choice("hall", text.hall, [...halls], shorten(chosen.venue.name));
  hallChoice.addEventListener("change", event => location.replace(`#/new-show?hall=${(event.target as HTMLSelectElement).value}`));
  update(head, [brand(), h("h1", {}, text.newShow)]);
  update(main, [h("div", { class: "setting typed" }, hallChoice, h("a", { class: "door", href: "#/new-hall" }, text.newHall)), createForm(api, chosen)]);
}

function createForm(api: ConsoleApi, chosen: ChosenHall): HTMLElement {
  const status = h("div", { tabindex: -1 });
  const entries = h("fieldset", {}, describeShowForm(chosen)) as HTMLFieldSetElement;
  const submit = h("button", { class: "main" }, text.createShow);
  const form = h("form", { class: "setting" }, entries, h("div", { class: "acts" }, submit, button("file", text.downloadSaleFile)), status) as HTMLFormElement;
  const [fallbackId, nowMs] = [createFallbackId("show"), Math.floor(Date.now() / MINUTE_MS) * MINUTE_MS];
  /** The request id of each creation that was sent. After a refusal, the corrected form repeats the unchanged ones harmlessly. */
  const sent = new Map<string, string>();
  let created: ShowDraft | null = null;

  const render = (): void => {
    entries.hidden = submit.hidden = created !== null;
    const done = created && h("p", { role: "status", class: "empty" }, `${text.created(created.dates.length)} `, h("a", { class: "plain-link", href: "#/" }, words.allSales));
    update(status, [sender.describe(), ...(done ? [done] : [])]);
  };
  const sender = new Sender(render);
  const read = (): ShowDraft | null => created ?? readForm(form, reader => readShowForm(reader, chosen, fallbackId, nowMs));
  const check = async (creations: Creation[]): Promise<void> => {
    for (const creation of creations) if (!sent.has(creation.key)) await creation.check?.();
  };
  form.addEventListener("submit", event => {
    event.preventDefault();
    const draft = read();
    if (!draft || created) return;
    const creations = listCreations(api, draft, chosen);
    void sender.run(async () => {
      await check(creations);
      for (const { key, create } of creations) {
        const requestId = sent.get(key) ?? createUuid();
        sent.set(key, requestId);
        await create(requestId);
      }
      created = draft;
      status.focus();
    });
  });
  onPress(form, does => {
    if (does === "retry") return void sender.retry();
    const draft = read();
    if (!draft) return;
    void sender.run(async () => {
      await check(listCreations(api, draft, chosen));
      download(`${draft.id}.toml`, writeSaleFile(draft), "application/toml");
    });
  });
  return form;
}

function listCreations(api: ConsoleApi, draft: ShowDraft, { venue: { name, categories, capacity, timeZone } }: ChosenHall): Creation[] {
  const performances = draft.dates.map(date => `performances/${date.id}`);
  const dates = draft.dates.map((date): Creation => {
    const json = writePerformance(draft, date);
    const performance = fromJson(PerformanceSchema, json);
    return {
      key: JSON.stringify(json),
      check: () => api.catalog.validatePerformance({ performance, venue: { name, categories, capacity, timeZone } }, CALL),
      create: requestId => api.catalog.createPerformance({ performanceId: date.id, performance, requestId }, CALL),
    };
  });
  const showJson: JsonObject = { ...draft.show, name: `shows/${draft.id}`, dates: performances.map(performance => ({ performance })) };
  const show = fromJson(ShowSchema, showJson);
  const codes = draft.accessCodes.map(({ id, ...set }): Creation => ({
    key: JSON.stringify([id, set]),
    create: requestId => api.accessCodes.createAccessCodes(fromJson(CreateAccessCodesRequestSchema, { ...set, parent: `accessCodeSets/${id}`, request_id: requestId }), CALL),
  }));
  const campaigns = draft.campaigns.map(({ id, ...campaign }): Creation => ({
    key: JSON.stringify([id, campaign, performances]),
    create: requestId => api.coupons.createCampaign({ campaignId: id, campaign: fromJson(CampaignSchema, { ...campaign, performances }), requestId }, CALL),
  }));
  return [
    ...dates,
    {
      key: JSON.stringify(showJson),
      check: () => api.shows.validateShow({ show, isNew: true, plannedPerformances: performances }, CALL),
      create: requestId => api.shows.createShow({ showId: draft.id, show, requestId }, CALL),
    },
    ...codes, ...campaigns,
  ];
}

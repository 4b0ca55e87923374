// Creates a hall from a file or from blocks of rows. The node reads both, so the preview is what `apply` would import.

import { createUuid, explain } from "../element/api";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { button, onPress } from "./controls";
import { download } from "./download";
import { choice, createRows, field, fields, FormReader, hint, readForm, readId } from "./form";
import { BROWSER_ZONE, explainFailure, officeWords, setUpWords as text } from "./format";
import { writeSeatList } from "./hall-blocks";
import { HallPreview } from "./hall-preview";
import { createFallbackId, ID_ATTEMPTS_MAX } from "./ids";
import { brand, type Page } from "./sales";
import { CALL, Sender } from "./sender";

const FILE_BYTES_MAX = 32 * 2 ** 20;
const FORM_SEATS_MAX = 20_000;
/** The preview waits for a pause in typing. */
const PAUSE_MS = 250;
const UPLOAD = { timeoutMs: 120_000 };

export function openNewHall(api: ConsoleApi, { head, main }: Page, signal: AbortSignal): void {
  const preview = new HallPreview();
  const status = h("div");
  const sender = new Sender(() => update(status, [sender.describe()]));
  const [file, blocks] = [describeFile(), describeBlocks()];
  const zones = [...new Set([BROWSER_ZONE, ...Intl.supportedValuesOf("timeZone")])];
  const form = h("form", { class: "setting" },
    fields(field("name", text.hallName, { required: true, maxlength: 200 }), choice("zone", officeWords.timeZone, zones.map(zone => [zone, zone])), field("id", text.id, { maxlength: 63 })),
    choice("source", text.seatsFrom, [["blocks", text.fromBlocks], ["file", text.fromFile]]), file, blocks,
    hint(text.hallIsFinal), h("div", { class: "acts" }, h("button", { class: "main" }, text.createHall)), status) as HTMLFormElement;
  const reader = new FormReader(form);
  const fallbackId = createFallbackId("hall");
  /** The bytes in the preview. A hall is created only from what the manager has seen. */
  let seen: Uint8Array | null = null;
  let [turn, timer] = [0, 0];

  const readSeats = async (): Promise<Uint8Array | string> => {
    if (reader.text("source") === "blocks") {
      const list = blocks.querySelector(":invalid") ? "" : readBlocks(reader);
      return list ? new TextEncoder().encode(list) : text.fillBlocks(FORM_SEATS_MAX);
    }
    const chosen = reader.input("file").files?.[0];
    return !chosen ? text.chooseFile : chosen.size > FILE_BYTES_MAX ? text.fileTooLarge : new Uint8Array(await chosen.arrayBuffer());
  };
  const showPreview = async (own: number): Promise<void> => {
    try {
      const seatingPlan = await readSeats();
      const answer = typeof seatingPlan === "string" ? seatingPlan : await api.catalog.previewVenue({ seatingPlan }, UPLOAD);
      if (own !== turn) return;
      if (typeof answer === "string") return preview.clear(answer);
      preview.show(answer);
      seen = seatingPlan as Uint8Array;
    } catch (error) {
      if (own === turn) preview.clear(explainFailure(error), true);
    }
  };
  const review = (): void => {
    for (const [part, source] of [[file, "file"], [blocks, "blocks"]] as const) part.disabled = part.hidden = reader.text("source") !== source;
    seen = null;
    clearTimeout(timer);
    timer = window.setTimeout(showPreview, PAUSE_MS, ++turn);
  };
  for (const part of [file, blocks, reader.input("source")]) part.addEventListener("input", review);

  form.addEventListener("submit", event => {
    event.preventDefault();
    const hall = readForm(form, () => ({
      seatingPlan: seen ?? reader.refuse("source", text.noPreview),
      ids: [...new Set(Array.from({ length: ID_ATTEMPTS_MAX }, (_, index) => readId(reader, "name", { fallbackId, organiser: caller.organiser, attempt: index + 1 })))],
      displayName: reader.text("name"), timeZone: reader.text("zone"),
    }));
    if (!hall) return;
    const [importId, updateId] = [createUuid(), createUuid()];
    const describe = (id: string) => ({ venue: { name: `venues/${id}`, displayName: hall.displayName, timeZone: hall.timeZone }, updateMask: { paths: ["display_name", "time_zone"] } });
    const findFreeId = ([id, ...others]: string[]): Promise<string> => api.catalog.validateVenue({ ...describe(id), isNew: true }, CALL)
      .then(() => id, error => (others.length && explain(error).reason === "VENUE_EXISTS" ? findFreeId(others) : Promise.reject(error)));
    let venueId = "";
    void sender.run(async () => {
      venueId ||= await findFreeId(hall.ids);
      await api.catalog.importVenue({ venueId, seatingPlan: hall.seatingPlan, requestId: importId }, UPLOAD);
      await api.catalog.updateVenue({ ...describe(venueId), requestId: updateId }, CALL);
      if (!signal.aborted) location.hash = `#/new-show?hall=${venueId}`;
    });
  });
  onPress(form, does => {
    if (does === "retry") void sender.retry();
    if (does === "list" && seen) download("seats.csv", `\ufeff${new TextDecoder().decode(seen)}\r\n`, "text/csv");
  });
  signal.addEventListener("abort", () => {
    turn++;
    clearTimeout(timer);
    preview.clear("");
  });
  update(head, [brand(), h("h1", {}, text.newHall)]);
  update(main, [preview.element, h("section", {}, form)]);
  review();
}

const describeFile = (): HTMLFieldSetElement => h("fieldset", {}, field("file", text.file, { type: "file", required: true }), hint(text.fileHint)) as HTMLFieldSetElement;

function describeBlocks(): HTMLFieldSetElement {
  const names = (): HTMLElement[] => [field("block", text.block, { required: true, maxlength: 100 }), field("category", text.category, { required: true, maxlength: 100 })];
  const number = (name: string, label: string, max: number): HTMLElement => field(name, label, { type: "number", required: true, min: 1, max });
  return h("fieldset", {},
    hint(text.blocksHint),
    createRows("blocks", text.addBlock, () => [...names(), number("rows", text.rows, 200), number("seats", text.seatsPerRow, 200), field("first", text.firstRow, { pattern: "[A-Za-z]{1,2}|[0-9]{1,3}" })], 1),
    createRows("standing", text.addStanding, () => [...names(), number("capacity", officeWords.capacity, 200_000)]),
    button("list", text.downloadSeats)) as HTMLFieldSetElement;
}

/** Empty if there are no places, or too many. */
function readBlocks(form: FormReader): string {
  const names = (row: FormReader): { zone: string; category: string } => ({ zone: row.text("block"), category: row.text("category") });
  const blocks = form.rows("blocks").map(row => ({ ...names(row), rows: Number(row.text("rows")), seatsPerRow: Number(row.text("seats")), firstRow: row.text("first") }));
  const standing = form.rows("standing").map(row => ({ ...names(row), capacity: Number(row.text("capacity")) }));
  const seats = blocks.reduce((sum, block) => sum + block.rows * block.seatsPerRow, 0);
  return seats > FORM_SEATS_MAX || !(seats || standing.length) ? "" : writeSeatList(blocks, standing);
}

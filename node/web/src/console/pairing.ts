// Adds a scanner to one date or to several, and shows its link as a QR code. The node returns the link only once.

import type { Performance } from "../api/earlybird/v1/catalog_pb.js";
import type { Scanner } from "../../api/earlybird/v1/check_ins_pb.js";
import { h, update } from "../element/dom";
import { expiresEarly, mayBeDeleted } from "../pairing-life";
import { toMs } from "../time";
import { button, onPress } from "./controls";
import type { DoorContext } from "./door-context";
import { day, doorWords as text, explainFailure, words } from "./format";
import { listOtherDates, PAIRING_DAYS_MAX } from "./other-dates";
import { drawQrCode } from "./qr-code";
import { CALL, Sender } from "./sender";

const DAYS = [1, 3, 7, PAIRING_DAYS_MAX];
/** A link with more tokens makes a QR code that phones cannot read from a screen. */
const DATES_MAX = 12;
const DAY_S = 86_400n;
/** A longer list of zones starts folded. */
const OPEN_ZONES_MAX = 8;

export class Pairing {
  readonly element = h("div", { class: "pairing", "data-key": "pairing", tabindex: -1 });
  /** The form and the code are built once, so that typed and selected text survives each render. */
  private step: { is: "closed" } | { is: "form"; view: HTMLElement } | { is: "code"; view: HTMLElement; number: number } = { is: "closed" };
  private otherDates: Performance[] = [];
  private readonly sender = new Sender(() => this.render());

  constructor(private readonly door: DoorContext) {
    onPress(this.element, does => {
      this.sender.dismiss();
      if (does === "retry") void this.sender.retry();
      else this.step = does === "pair" ? { is: "form", view: this.describeForm() } : { is: "closed" };
      this.render();
    });
    this.element.addEventListener("change", () => this.render());
    this.element.addEventListener("submit", event => {
      event.preventDefault();
      const fields = new FormData(event.target as HTMLFormElement);
      void this.sender.run(requestId => this.create(fields, requestId));
    });
  }

  render(): void {
    const { step, sender } = this;
    const isConnected = step.is === "code" && this.door.scanners.some(({ number, contactTime }) => number === step.number && contactTime);
    if (step.is === "form") {
      step.view.querySelector("fieldset")?.toggleAttribute("disabled", sender.isLocked);
      if (!sender.isLocked) this.reviewForm(step.view as HTMLFormElement);
    }
    if (step.is === "code") update(step.view.querySelector("[role=status]") as Element, isConnected ? [h("b", {}, text.paired)] : []);
    update(this.element, [step.is === "closed" ? button("pair", text.pair) : step.view, sender.describe()]);
  }

  /** The page's performance, and the other dates that the form has chosen. */
  private readDates(fields: FormData): Performance[] {
    return [this.door.sale.performance, ...this.otherDates.filter(({ name }) => fields.getAll("date").includes(name))];
  }

  private reviewForm(form: HTMLFormElement): void {
    const fields = new FormData(form);
    const dates = this.readDates(fields);
    for (const box of form.querySelectorAll<HTMLInputElement>("[name=date]")) box.disabled = !box.checked && dates.length >= DATES_MAX;
    update(form.querySelector("[role=status]") as Element, describeWarnings(dates, Date.now() + Number(fields.get("days")) * Number(DAY_S) * 1000));
  }

  private async create(fields: FormData, requestId: string): Promise<void> {
    const dates = this.readDates(fields);
    const scanners: Scanner[] = [];
    // Each performance remembers its own request ids, so one id serves all dates.
    for (const { name } of dates) {
      scanners.push(await this.door.api.checkIns.createScanner({
        performance: name, requestId, ttl: { seconds: BigInt(String(fields.get("days"))) * DAY_S },
        scanner: { displayName: String(fields.get("name")).trim(), zones: fields.getAll("zone").map(String), onlineOnly: fields.has("onlineOnly") },
      }, CALL));
    }
    this.step = { is: "code", view: describeCode(scanners, describeWarnings(dates, toMs(scanners[0].expireTime))), number: scanners[0].number };
    this.render();
    this.step.view.focus();
    await this.door.refresh();
  }

  private describeForm(): HTMLElement {
    const zones = [...new Set(this.door.sale.hall.blocks.map(({ name }) => name))];
    const check = (name: string, value: string, label: string): HTMLElement => h("label", { class: "check" }, h("input", { type: "checkbox", name, value }), label);
    const dates = h("div", {});
    listOtherDates(this.door).then(found => {
      this.otherDates = found.filter(({ cancellation }) => !cancellation);
      const boxes = this.otherDates.map(({ name, displayName, startTime }) => check("date", name, `${day(startTime)} · ${displayName}`));
      if (boxes.length) dates.replaceWith(h("details", { open: boxes.length <= OPEN_ZONES_MAX }, h("summary", {}, text.otherDates(DATES_MAX - 1)), boxes));
      else dates.remove();
    }, error => dates.replaceWith(h("p", { class: "danger" }, text.noOtherDates(explainFailure(error)))));
    return h("form", { class: "asked", "data-key": "form" }, h("fieldset", {},
      h("h3", {}, text.pair),
      h("div", { class: "fields" },
        h("label", {}, text.name, h("input", { name: "name", required: true, pattern: ".*\\S.*", maxlength: 200, placeholder: text.nameExample, autocomplete: "off", autofocus: true })),
        h("label", {}, text.validFor, h("select", { name: "days" }, DAYS.map(days => h("option", { value: days }, text.days(days)))))),
      zones.length > 1 && h("details", { open: zones.length <= OPEN_ZONES_MAX }, h("summary", {}, text.zones), h("div", { class: "old" }, zones.map(zone => check("zone", zone, zone)))),
      dates,
      check("onlineOnly", "yes", text.onlineOnlyHint),
      h("div", { class: "warnings", role: "status" }),
      h("div", { class: "acts" }, h("button", { class: "main" }, text.create), button("close", words.keep))));
  }
}

function describeWarnings(dates: Performance[], expireMs: number): HTMLElement[] {
  const late = dates.find(({ startTime }) => expiresEarly(toMs(startTime), expireMs));
  const isFar = dates.some(({ startTime }) => mayBeDeleted(toMs(startTime), Date.now()));
  return [late && text.expiresEarly(day(late.startTime)), isFar && text.mayBeDeleted].flatMap(warning => (warning ? [h("p", { class: "danger" }, warning)] : []));
}

function describeCode(scanners: Scanner[], warnings: HTMLElement[]): HTMLElement {
  const [{ displayName, pairingLink: first }, ...others] = scanners;
  const pairingLink = first && [first, ...others.map(other => other.pairingLink.split("#")[1])].join("&");
  const token = scanners.map(scanner => scanner.token).join(" ");
  const field = h("input", { readonly: true, value: pairingLink || token }) as HTMLInputElement;
  field.addEventListener("focus", () => field.select());
  return h("div", { class: others.length ? "asked dense" : "asked", "data-key": "code", tabindex: -1 },
    h("h3", {}, text.pairNamed(displayName)),
    pairingLink !== "" && drawQrCode(pairingLink, text.pairingCode),
    h("p", { role: "status" }),
    h("p", {}, pairingLink ? text.pairHint : text.noLink),
    warnings,
    pairingLink.startsWith("http:") && h("p", { class: "danger" }, text.notHttps),
    h("label", {}, pairingLink ? text.link : text.token, field),
    h("div", { class: "acts" }, button("close", text.done)));
}

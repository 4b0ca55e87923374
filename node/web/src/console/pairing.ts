// Adds a scanner, and shows its link as a QR code. The node returns the link only once.

import type { Scanner } from "../../api/earlybird/v1/check_ins_pb.js";
import { h, update } from "../element/dom";
import { button, onPress } from "./controls";
import type { DoorContext } from "./door-context";
import { doorWords as text, words } from "./format";
import { drawQrCode } from "./qr-code";
import { CALL, Sender } from "./sender";

const DAYS = [1, 3, 7, 31];
const DAY_S = 86_400n;
/** A longer list of zones starts folded. */
const OPEN_ZONES_MAX = 8;

export class Pairing {
  readonly element = h("div", { class: "pairing", "data-key": "pairing", tabindex: -1 });
  /** The form and the code are built once, so that typed and selected text survives each render. */
  private step: { is: "closed" } | { is: "form"; view: HTMLElement } | { is: "code"; view: HTMLElement; number: number } = { is: "closed" };
  private readonly sender = new Sender(() => this.render());

  constructor(private readonly door: DoorContext) {
    onPress(this.element, does => {
      this.sender.dismiss();
      if (does === "retry") void this.sender.retry();
      else this.step = does === "pair" ? { is: "form", view: this.describeForm() } : { is: "closed" };
      this.render();
    });
    this.element.addEventListener("submit", event => {
      event.preventDefault();
      const fields = new FormData(event.target as HTMLFormElement);
      void this.sender.run(requestId => this.create(fields, requestId));
    });
  }

  render(): void {
    const { step, sender } = this;
    const isConnected = step.is === "code" && this.door.scanners.some(({ number, contactTime }) => number === step.number && contactTime);
    if (step.is === "form") step.view.querySelector("fieldset")?.toggleAttribute("disabled", sender.isLocked);
    if (step.is === "code") update(step.view.querySelector("[role=status]") as Element, isConnected ? [h("b", {}, text.paired)] : []);
    update(this.element, [step.is === "closed" ? button("pair", text.pair) : step.view, sender.describe()]);
  }

  private async create(fields: FormData, requestId: string): Promise<void> {
    const scanner = await this.door.api.checkIns.createScanner({
      performance: this.door.sale.performance.name, requestId, ttl: { seconds: BigInt(String(fields.get("days"))) * DAY_S },
      scanner: { displayName: String(fields.get("name")).trim(), zones: fields.getAll("zone").map(String), onlineOnly: fields.has("onlineOnly") },
    }, CALL);
    this.step = { is: "code", view: describeCode(scanner), number: scanner.number };
    this.render();
    this.step.view.focus();
    await this.door.refresh();
  }

  private describeForm(): HTMLElement {
    const zones = [...new Set(this.door.sale.hall.blocks.map(({ name }) => name))];
    const check = (name: string, value: string, label: string): HTMLElement => h("label", { class: "check" }, h("input", { type: "checkbox", name, value }), label);
    return h("form", { class: "asked", "data-key": "form" }, h("fieldset", {},
      h("h3", {}, text.pair),
      h("div", { class: "fields" },
        h("label", {}, text.name, h("input", { name: "name", required: true, pattern: ".*\\S.*", maxlength: 200, placeholder: text.nameExample, autocomplete: "off", autofocus: true })),
        h("label", {}, text.validFor, h("select", { name: "days" }, DAYS.map(days => h("option", { value: days }, text.days(days)))))),
      zones.length > 1 && h("details", { open: zones.length <= OPEN_ZONES_MAX }, h("summary", {}, text.zones), h("div", { class: "old" }, zones.map(zone => check("zone", zone, zone)))),
      check("onlineOnly", "yes", text.onlineOnlyHint),
      h("div", { class: "acts" }, h("button", { class: "main" }, text.create), button("close", words.keep))));
  }
}

function describeCode({ displayName, pairingLink, token }: Scanner): HTMLElement {
  const field = h("input", { readonly: true, value: pairingLink || token }) as HTMLInputElement;
  field.addEventListener("focus", () => field.select());
  return h("div", { class: "asked", "data-key": "code", tabindex: -1 },
    h("h3", {}, text.pairNamed(displayName)),
    pairingLink !== "" && drawQrCode(pairingLink, text.pairingCode),
    h("p", { role: "status" }),
    h("p", {}, pairingLink ? text.pairHint : text.noLink),
    pairingLink.startsWith("http:") && h("p", { class: "danger" }, text.notHttps),
    h("label", {}, pairingLink ? text.link : text.token, field),
    h("div", { class: "acts" }, button("close", text.done)));
}

// The scanners of a performance with their last contact. Revoking one is final, so it is confirmed first.

import type { Scanner } from "../../api/earlybird/v1/check_ins_pb.js";
import { h, update } from "../element/dom";
import { toMs } from "../time";
import { caller } from "./caller";
import { button, onPress } from "./controls";
import { describeQuestion, type DoorContext } from "./door-context";
import { clock, count, doorWords as text, language, words } from "./format";
import { listOtherDates } from "./other-dates";
import { CALL, Sender } from "./sender";

/** A scanner calls every two seconds. */
const ONLINE_MS = 10_000;
const relative = new Intl.RelativeTimeFormat(language);

export class ScannerList {
  readonly element = h("div", { "data-key": "scanners", tabindex: -1 });
  /** The server's time, since the clock of this device may be wrong. */
  private nowMs = 0;
  /** The number of the scanner whose revocation waits for a second press. */
  private asked = 0;
  private readonly sender = new Sender(() => this.render());

  constructor(private readonly door: DoorContext) {
    onPress(this.element, (does, id) => {
      const { asked } = this;
      this.asked = Number(id);
      this.sender.dismiss();
      if (does === "confirm") void this.sender.run(() => this.revoke(asked));
      if (does === "everywhere") void this.sender.run(() => this.revokeOnAllDates(asked));
      if (does === "retry") void this.sender.retry();
      this.render();
    });
  }

  render(nowMs = this.nowMs): void {
    this.nowMs = nowMs;
    const scanners = this.door.scanners.toSorted((a, b) => Number(this.isActive(b)) - Number(this.isActive(a)));
    update(this.element, [this.sender.describe(), scanners.length ? h("ul", { class: "rows" }, scanners.map(scanner => this.describe(scanner))) : h("p", { class: "hint" }, text.noScanners)]);
  }

  private async revoke(scanner: number): Promise<void> {
    await this.door.api.checkIns.revokeScanner({ performance: this.door.sale.performance.name, scanner }, CALL);
    await this.door.refresh();
  }

  /** A pairing for several dates has a scanner of the same name on each. */
  private async revokeOnAllDates(own: number): Promise<void> {
    const { api: { checkIns }, scanners } = this.door;
    const name = scanners.find(({ number }) => number === own)?.displayName;
    for (const { name: performance } of await listOtherDates(this.door)) {
      const status = await checkIns.getDoorStatus({ performance }, CALL);
      for (const { number } of status.scanners.filter(({ displayName }) => displayName === name)) await checkIns.revokeScanner({ performance, scanner: number }, CALL);
    }
    await this.revoke(own);
  }

  private isActive({ revoked, expireTime }: Scanner): boolean {
    return !revoked && toMs(expireTime) > this.nowMs;
  }

  private describe(scanner: Scanner): HTMLElement {
    const { number, displayName, zones, onlineOnly, scans, expireTime } = scanner;
    const isActive = this.isActive(scanner);
    const [contact, color] = this.nameContact(scanner);
    const facts = [zones.join(", ") || text.allZones, onlineOnly && text.onlineOnly, text.countScans(count(scans)), isActive && words.until(clock(expireTime))];
    return h("li", { "data-key": number },
      h("p", {}, h("b", {}, displayName), h("span", { class: "plain dot", "--color": `var(--${color})` }, contact), h("span", {}, facts.filter(Boolean).join(" · "))),
      number === this.asked
        ? describeQuestion(this.sender, text.askRevoke(displayName), text.revokeNow, button("everywhere", text.revokeEverywhere, { class: "bad", disabled: this.sender.isLocked }))
        : isActive && caller.isAdmin && button("revoke", text.revoke, { "data-id": number, "aria-label": `${text.revoke}: ${displayName}`, disabled: this.sender.isLocked }));
  }

  private nameContact(scanner: Scanner): [name: string, color: string] {
    if (!this.isActive(scanner)) return [scanner.revoked ? text.revoked : text.expired, "taken"];
    if (!scanner.contactTime) return [text.noContact, "free"];
    const silentMs = this.nowMs - toMs(scanner.contactTime);
    return silentMs < ONLINE_MS ? [text.online, "good"] : [text.lastContact(formatAge(silentMs)), "amber"];
  }
}

function formatAge(ms: number): string {
  const [unit, unitMs]: [Intl.RelativeTimeFormatUnit, number] = ms < 60_000 ? ["second", 1_000] : ms < 3_600_000 ? ["minute", 60_000] : ["hour", 3_600_000];
  return relative.format(-Math.floor(ms / unitMs), unit);
}

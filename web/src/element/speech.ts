// What a screen reader is told: where one is, and what happens by itself, each thing once.

import { isStanding } from "../hall/standing";
import type { Notice } from "./buyer";
import { nameSeat, type PanelState } from "./describe";
import { h } from "./dom";
import { explainNotice, explainSale } from "./notices";
import { secondsLeft } from "./panel";
import { formatSpan } from "./words";

export class Speech {
  private readonly polite = h("p", { "aria-live": "polite" });
  private readonly urgent = h("p", { "aria-live": "assertive" });
  readonly element = h("div", { class: "spoken" }, this.polite, this.urgent);
  private notice: Notice | null = null;
  private claims = new Set<string>();
  private bought = 0;
  private sale = "";

  /** What is urgent interrupts. */
  say(text: string, isUrgent = false) {
    const [used, other] = isUrgent ? [this.urgent, this.polite] : [this.polite, this.urgent];
    other.textContent = "";
    // A text that stays the same is not read again.
    used.textContent = used.textContent === text ? `${text}\u00a0` : text;
  }

  /** Forgets what was said to another buyer, or of another performance. */
  clear() {
    this.polite.textContent = this.urgent.textContent = this.sale = "";
  }

  /** Says what is new since the last call. */
  tell(state: PanelState) {
    const { buyer, words, language, sale: { hall } } = state;
    const news: string[] = [];
    let isUrgent = false;
    const sale = explainSale(state);
    if (sale && sale !== this.sale) news.push(sale);
    this.sale = sale;
    if (buyer?.notice && buyer.notice !== this.notice) {
      news.push(explainNotice(state, buyer.notice));
      isUrgent = true;
    }
    this.notice = buyer?.notice ?? null;
    const claims = new Set<string>();
    for (const claim of buyer?.claims.values() ?? []) {
      const key = `${claim.name} ${claim.isPaying}`;
      claims.add(key);
      if (this.claims.has(key)) continue;
      isUrgent ||= claim.isOffer;
      news.push(claim.isPaying ? words.paying : `${claim.isOffer ? words.offer : words.states.yours}, ${words.timeLeft(formatSpan(secondsLeft(claim), language))}`);
      // The buyer did not choose the entry numbers.
      if (!claim.isPaying) news.push(...claim.seats.filter(seat => isStanding(hall, seat)).map(seat => `${nameSeat(hall, words, seat)}.`));
    }
    this.claims = claims;
    const bought = buyer?.bought.size ?? 0;
    if (bought > this.bought) news.push(words.bought);
    this.bought = bought;
    if (news.length) this.say(news.join(" "), isUrgent);
  }
}

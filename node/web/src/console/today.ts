// The top of the first page: today's takings, and what needs attention.

import type { Performance, Venue } from "../../api/earlybird/v1/catalog_pb.js";
import { h, update } from "../element/dom";
import { toLocal } from "../time";
import type { ConsoleApi } from "./api";
import { describeTasks, findTasks, SHOWN_MAX } from "./attention";
import { count, day, explainFailure, money, nameChannel, officeWords as text, words } from "./format";
import { listTimeZones } from "./takings-of-days";

/** Each read makes the database go through the orders of the day. */
const REFRESH_MS = 60_000;

export class Today {
  readonly takings = h("div", { "data-key": "takings" });
  readonly attention = h("section", { "data-key": "attention", class: "attention" });
  private readAt = -Infinity;

  constructor(private readonly api: ConsoleApi) {}

  /** Reads both parts again if they are old. Never fails. */
  async refresh(performances: Performance[], venues: Venue[]): Promise<void> {
    if (document.hidden || performance.now() < this.readAt + REFRESH_MS) return;
    this.readAt = Infinity;
    const fill = async (part: HTMLElement, content: Promise<HTMLElement[]>): Promise<void> =>
      update(part, await content.catch(error => [h("p", { class: "danger" }, words.noAnswer(explainFailure(error)))]));
    await Promise.all([fill(this.takings, this.describeTakings(venues)), fill(this.attention, this.describeAttention(performances, venues))]);
    this.readAt = performance.now();
  }

  private async describeTakings(venues: Venue[]): Promise<HTMLElement[]> {
    const [timeZone] = await listTimeZones(this.api, venues);
    const today = toLocal(Date.now(), timeZone).slice(0, 10);
    const { channelTotals } = await this.api.boxOffice.getCashUp({ firstDay: today, lastDay: today, timeZone });
    const figures = channelTotals.map(({ channel, paidOutside, currencyCode, sums }) => sums &&
      h("div", {}, h("dt", {}, paidOutside ? text.paidOutside : nameChannel(channel)), h("dd", {}, money(sums.keptMinor, currencyCode), h("small", {}, words.sold(count(sums.seatsSold - sums.seatsReturned))))));
    return [figures.length ? h("dl", { class: "forecast" }, figures) : h("p", { class: "empty" }, text.nothingToday)];
  }

  private async describeAttention(performances: Performance[], venues: Venue[]): Promise<HTMLElement[]> {
    const tasks = await findTasks(this.api, performances);
    // A refund can wait for longer than the list reaches back.
    const unlisted = new Set(tasks.slice(0, SHOWN_MAX).flatMap(task => task.performance ?? []).filter(name => !performances.some(each => each.name === name)));
    const dates = [...performances, ...(await Promise.all([...unlisted].map(name => this.api.catalog.getPerformance({ name }))))];
    const nameDate = (name: string): string => {
      const date = dates.find(each => each.name === name);
      return date ? [date.displayName, day(date.startTime, venues.find(venue => venue.name === date.venue)?.timeZone)].filter(Boolean).join(", ") : "";
    };
    return tasks.length ? [h("h2", {}, text.attention), describeTasks(tasks, nameDate)] : [];
  }
}

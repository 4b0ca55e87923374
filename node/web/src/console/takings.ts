// The money that a performance has brought in, as its orders say: what coupons took off and what went back is not in it.

import { SalesChannel } from "../../api/earlybird/v1/orders_pb.js";
import type { ReportLine } from "../../api/earlybird/v1/payments_pb.js";
import { sleep } from "../element/api";
import { h } from "../element/dom";
import type { Sale } from "../element/sale";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { count, counterWords as text, money, nameChannel, words } from "./format";

/** Each look goes through all orders of the performance. */
const REFRESH_MS = 10_000;

export class Takings {
  /** In minor units; none until it is known. */
  total: bigint | null = null;
  readonly byCategory = new Map<string, bigint>();
  /** One for each category, channel and allotment. */
  private lines: ReportLine[] = [];

  constructor(private readonly api: ConsoleApi, private readonly performance: string, signal: AbortSignal) {
    void this.follow(signal);
  }

  private async follow(signal: AbortSignal) {
    for (; !signal.aborted; await sleep(REFRESH_MS)) await this.read();
  }

  async read(): Promise<void> {
    if (!caller.isAdmin) return;
    const report = await this.api.payments.getReport({ performance: this.performance }).catch(() => null);
    if (!report) return;
    this.lines = report.lines;
    this.byCategory.clear();
    for (const { category, keptMinor } of report.lines) this.byCategory.set(category, (this.byCategory.get(category) ?? 0n) + keptMinor);
    this.total = report.lines.reduce((sum, { keptMinor }) => sum + keptMinor, 0n);
  }

  /** Whether anything was sold other than online from the public sale. */
  get isMixed(): boolean {
    return this.lines.some(({ channel, allotment }) => channel !== SalesChannel.ONLINE || allotment !== "");
  }

  /** A row for each channel of the public sale and of each allotment, so that complimentary tickets never count as sales. */
  describe({ performance: { allotments, currencyCode } }: Sale): HTMLElement[] {
    if (!this.lines.length) return [];
    const groups = new Map<string, ReportLine[]>();
    for (const line of this.lines) {
      const key = `${line.allotment} ${line.channel}`;
      groups.set(key, [...(groups.get(key) ?? []), line]);
    }
    const describeSums = (lines: ReportLine[]): HTMLElement[] => {
      const sum = (field: "seatsSold" | "seatsReturned" | "keptMinor"): bigint => lines.reduce((total, line) => total + line[field], 0n);
      return [count(sum("seatsSold")), count(sum("seatsReturned")), money(sum("keptMinor"), currencyCode)].map(value => h("td", {}, value));
    };
    const rows = [...groups.keys()].sort().map(key => {
      const lines = groups.get(key)!;
      const [{ allotment, channel }] = lines;
      const source = allotment ? allotments.find(({ id }) => id === allotment)?.displayName || allotment : text.publicSale;
      return h("tr", {}, h("td", {}, h("b", {}, source)), h("td", {}, nameChannel(channel)), describeSums(lines));
    });
    return [h("section", { class: "part takings", "data-key": "takings" }, h("h2", {}, text.takings),
      h("table", {}, h("thead", {}, h("tr", {}, [text.source, text.channel, text.tickets, text.returned, words.money].map(name => h("th", {}, name)))),
        h("tbody", {}, rows), h("tfoot", {}, h("tr", {}, h("td", { colspan: 2 }, text.total), describeSums(this.lines)))))];
  }
}

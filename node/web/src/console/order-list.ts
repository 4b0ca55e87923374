// The orders of one performance as a table, newest first.

import { Order_State, Refund_State, SalesChannel, type Order, type Refund } from "../../api/earlybird/v1/orders_pb.js";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { button } from "./controls";
import { clock, count, counterWords, money, nameChannel, shorten, words } from "./format";
import { describeTable } from "./table";

const PAGE_SIZE = 20;
const AT_COUNTER = [SalesChannel.BOX_OFFICE_CASH, SalesChannel.BOX_OFFICE_CARD];
const CHANNELS = [SalesChannel.ONLINE, ...AT_COUNTER, SalesChannel.COMPLIMENTARY];

/** The refund of a counter sale whose money has yet to be handed back. */
export const findOwedRefund = ({ channel, refunds }: Order): Refund | undefined =>
  AT_COUNTER.includes(channel) ? refunds.find(refund => refund.state === Refund_State.PENDING) : undefined;

export const needsRefundAccount = ({ refunds }: Order): boolean => refunds.some(refund => refund.state === Refund_State.AWAITING_ACCOUNT);

export const nameOrderState = (order: Order): string => (needsRefundAccount(order) ? words.needsAccount : words.orders[Order_State[order.state]]);

export class OrderList {
  readonly element = h("section", { class: "order-list", "data-key": "order-list", "aria-live": "off" });
  private readonly text = h("input", { "aria-label": counterWords.searchOrders, placeholder: counterWords.searchOrders, maxlength: 200, autocomplete: "off" }) as HTMLInputElement;
  private readonly channel = h("select", { "aria-label": counterWords.channel },
    h("option", { value: "" }, counterWords.allChannels), CHANNELS.map(channel => h("option", { value: channel }, nameChannel(channel)))) as HTMLSelectElement;
  /** Its owner calls `search` when it is submitted. */
  readonly filter = h("form", { class: "filter", "data-key": "filter" }, this.text, this.channel, h("button", {}, counterWords.search)) as HTMLFormElement;
  /** The filter as it was submitted: all pages of a list must have the same. */
  private wanted = { text: "", channels: [] as SalesChannel[] };
  private orders: Order[] = [];
  private nextPageToken = "";

  constructor(private readonly api: ConsoleApi, private readonly performance: string, private readonly currency: string) {
    this.channel.addEventListener("change", () => this.filter.requestSubmit());
  }

  /** Reads the first page for the filter. */
  search(): Promise<void> {
    const channel = this.channel.value;
    Object.assign(this, { orders: [], nextPageToken: "", wanted: { text: this.text.value.trim(), channels: channel ? [Number(channel)] : [] } });
    return this.readNextPage();
  }

  /** Appends the next page, which is the first page after `close`. */
  async readNextPage(): Promise<void> {
    const { orders, nextPageToken: pageToken } = this;
    const page = await this.api.orders.listOrders({ parent: this.performance, pageSize: PAGE_SIZE, pageToken, withNames: true, ...this.wanted });
    // The list was closed meanwhile, or a second click has loaded the same page.
    if (orders !== this.orders) return;
    this.orders = [...orders, ...page.orders];
    this.nextPageToken = page.nextPageToken;
    update(this.element, [
      this.filter,
      this.orders.length ? this.describeTable() : h("p", { role: "status" }, this.wanted.text || this.wanted.channels.length ? counterWords.noMatches : words.noOrders),
      ...(this.nextPageToken ? [button("older-orders", words.olderOrders)] : []),
    ]);
  }

  close(): void {
    this.orders = [];
    this.nextPageToken = "";
    this.wanted = { text: "", channels: [] };
    this.filter.reset();
    update(this.element, []);
  }

  private describeTable(): HTMLElement {
    const rows = this.orders.map(order => h("tr", { "data-key": order.name },
      h("td", {}, button("open-order", words.order(shorten(order.name)), { "data-order": order.name }), h("span", {}, order.bookingReference)),
      h("td", { dir: "auto" }, order.buyerName || order.buyerId),
      h("td", {}, clock(order.createTime), h("span", {}, nameChannel(order.channel))),
      h("td", {}, count(order.seats.length)), h("td", {}, money(order.amountMinor, this.currency)), h("td", {}, nameOrderState(order))));
    return describeTable(words.orderList, Object.values(words.orderColumns), rows);
  }
}

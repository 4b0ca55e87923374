// The orders of one performance as a table, newest first.

import { Order_State, Refund_State, type Order } from "../../api/earlybird/v1/orders_pb.js";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { button } from "./controls";
import { clock, count, money, shorten, words } from "./format";

const PAGE_SIZE = 20;

export const needsRefundAccount = ({ refunds }: Order): boolean => refunds.some(refund => refund.state === Refund_State.AWAITING_ACCOUNT);

export const nameOrderState = (order: Order): string => (needsRefundAccount(order) ? words.needsAccount : words.orders[Order_State[order.state]]);

export class OrderList {
  readonly element = h("section", { class: "order-list", "data-key": "order-list", "aria-live": "off" });
  private orders: Order[] = [];
  private nextPageToken = "";

  constructor(private readonly api: ConsoleApi, private readonly performance: string, private readonly currency: string) {}

  /** Appends the next page, which is the first page after `close`. */
  async readNextPage(): Promise<void> {
    const { orders, nextPageToken: pageToken } = this;
    const page = await this.api.orders.listOrders({ parent: this.performance, pageSize: PAGE_SIZE, pageToken });
    // The list was closed meanwhile, or a second click has loaded the same page.
    if (orders !== this.orders) return;
    this.orders = [...orders, ...page.orders];
    this.nextPageToken = page.nextPageToken;
    update(this.element, [
      this.orders.length ? this.describeTable() : h("p", {}, words.noOrders),
      ...(this.nextPageToken ? [button("older-orders", words.olderOrders)] : []),
    ]);
  }

  close(): void {
    this.orders = [];
    this.nextPageToken = "";
    update(this.element, []);
  }

  private describeTable(): HTMLElement {
    const rows = this.orders.map(order => h("tr", { "data-key": order.name },
      h("td", {}, button("open-order", words.order(shorten(order.name)), { "data-order": order.name })), h("td", {}, order.buyerId), h("td", {}, clock(order.createTime)),
      h("td", {}, count(order.seats.length)), h("td", {}, money(order.amountMinor, this.currency)), h("td", {}, nameOrderState(order))));
    return h("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": words.orderList },
      h("table", {}, h("thead", {}, h("tr", {}, Object.values(words.orderColumns).map(text => h("th", {}, text)))), h("tbody", {}, rows)));
  }
}

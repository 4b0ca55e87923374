// Staff correct a sale at the counter that was recorded as cash instead of card, or the other way round.

import type { JSX } from "preact";
import { type Order, SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import { api } from "../api/client";
import { money } from "../text/format";
import { Action } from "../ui/action";
import { NOTE } from "./refund";
import { words } from "./words";

export function CorrectChannel({ order }: { order: Order }): JSX.Element | null {
  const isCash = order.channel === SalesChannel.BOX_OFFICE_CASH;
  if (!isCash && order.channel !== SalesChannel.BOX_OFFICE_CARD) return null;
  const channel = isCash ? SalesChannel.BOX_OFFICE_CARD : SalesChannel.BOX_OFFICE_CASH;
  return (
    <Action
      key={channel}
      kind="quiet"
      label={isCash ? words.paidByCard : words.paidInCash}
      confirm={(isCash ? words.askPaidByCard : words.askPaidInCash)(money(order.amountMinor, order.currencyCode))}
      confirmLabel={words.correctChannel}
      run={requestId => api.boxOffice.correctChannel({ name: order.name, channel, reason: NOTE, requestId })}
    />
  );
}

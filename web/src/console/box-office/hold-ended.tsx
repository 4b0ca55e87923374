// Says why a hold has left the counter: it has ended, or another till has sold it.

import type { JSX } from "preact";
import { Order_State } from "../../../api/earlybird/v1/orders_pb.js";
import { api } from "../api/client";
import { PAGE } from "../api/queries";
import { useRead } from "../api/reads";
import { shorten } from "../text/format";
import { Loaded } from "../ui/loaded";
import { Alert } from "../ui/notices";
import type { PayStep } from "./counter-state";
import { words } from "./words";

export function HoldEnded({ parent, step: { hold, buyerId } }: { parent: string; step: PayStep }): JSX.Element {
  const query = useRead(api.orders.listOrders, { parent, buyerId, pageSize: PAGE }, { gcTime: 0 });
  return (
    <Loaded query={query}>
      {({ orders }) => {
        const order = orders.find(each => each.hold === hold && each.state !== Order_State.DECLINED);
        return (
          <Alert>
            {order ? `${words.alreadyPaid} ${words.bookedAs(order.bookingReference)} · ` : words.holdOver}
            {order && <a href={`#/${parent}/box-office?order=${shorten(order.name)}`}>{words.openOrder}</a>}
          </Alert>
        );
      }}
    </Loaded>
  );
}

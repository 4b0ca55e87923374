// One order, with the ways to its customer and its date.

import type { JSX } from "preact";
import { useDate } from "../api/queries";
import type { PageProps } from "../frame/route";
import { OrderPanel, useOrder } from "../orders/order-panel";
import { words } from "../orders/words";
import { DateBadge, nameShowing } from "../ui/date-page";
import { Loaded } from "../ui/loaded";
import { Page } from "../ui/page";

export function OrderPage({ params }: PageProps): JSX.Element {
  const performance = `performances/${params.id}`;
  const name = `${performance}/orders/${params.order}`;
  const [query, { data: order }] = [useDate(performance), useOrder(name)];
  const subtitle = query.data && (
    <>
      <a href={`#/${performance}`}>{nameShowing(query.data)}</a> · {query.data.venue.displayName}{" "}
      <DateBadge performance={query.data.performance} />
    </>
  );
  return (
    <Page title={words.order(order?.bookingReference ?? "")} subtitle={subtitle}>
      <Loaded query={query}>{date => <OrderPanel name={name} date={date} />}</Loaded>
    </Page>
  );
}

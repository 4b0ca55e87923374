// One customer: orders over all dates, holds and waitlists, the account, and the stored data.

import { toJsonString } from "@bufbuild/protobuf";
import type { JSX } from "preact";
import { BuyerExportSchema } from "../../../api/earlybird/v1/contacts_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { suggestId } from "../api/ids";
import { Refusal, unless } from "../api/problem";
import type { PageProps } from "../frame/route";
import { isErased } from "../orders/order-state";
import { words as orderWords } from "../orders/words";
import { joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { download } from "../ui/download";
import { Loaded } from "../ui/loaded";
import { Page, Section } from "../ui/page";
import { Claims } from "./claims";
import { EditContact } from "./correction";
import { type DatedOrder, type Person, useCustomer } from "./customer";
import { CustomerOrders } from "./customer-orders";
import { Erase, findAddressInBrowser, OtherNames } from "./erasure";
import { ChangeGrade, useMember } from "./grade";
import { customerPath } from "./matches";
import { words } from "./words";

function Account({ person, orders }: { person: Person; orders: DatedOrder[] }): JSX.Element {
  const { buyerId, contact } = person;
  const separate = async (): Promise<void> => {
    if (!(await unless(api.orderContacts.separateAccount({ buyerId }), "INVALID_FIELD")))
      throw new Refusal(words.noDuplicate);
  };
  return (
    <Section title={words.account}>
      <p class="hint">{words.customerId(buyerId)}</p>
      <div class="acts">
        <EditContact person={person} orders={orders} />
        {caller.isOperator && <ChangeGrade buyerId={buyerId} />}
        {contact?.email && !caller.organiser && (
          <Action label={words.separate} confirm={words.askSeparate} run={separate} done={words.saved} />
        )}
      </div>
    </Section>
  );
}

function PersonalData({ person, orders }: { person: Person; orders: DatedOrder[] }): JSX.Element {
  const { buyerId, title } = person;
  const others = orders.map(each => each.order).filter(order => order.buyerId !== buyerId);
  const save = async (): Promise<void> => {
    const data = await api.contacts.exportBuyer({ buyerId, email: await findAddressInBrowser(person) });
    const text = toJsonString(BuyerExportSchema, data, { prettySpaces: 2 });
    download(`${suggestId(title, "customer")}.json`, text, "application/json");
  };
  return (
    <Section title={words.data}>
      <OtherNames person={person} />
      <div class="acts">
        <Action label={words.export} run={save} isRead />
        {caller.isOperator && <Erase person={person} />}
      </div>
      {others.length > 0 && (
        <p class="acts hint">
          {words.otherRecords}
          {others.map(order => (
            <a key={order.name} href={`#${customerPath(order.buyerId, order.hold)}`}>
              {order.bookingReference}
            </a>
          ))}
        </p>
      )}
    </Section>
  );
}

export function CustomerPage({ params, query }: PageProps): JSX.Element {
  const [buyerId, hold] = [decodeURIComponent(params.buyer), query.get("hold") ?? ""];
  const [customer, { data: member }] = [useCustomer(buyerId, hold), useMember(buyerId)];
  const { title = words.customer, details } = customer.data?.person ?? {};
  const facts = [
    isErased(buyerId) && orderWords.erased,
    details?.email !== title && details?.email,
    details?.phone,
    member?.grade && words.hasGrade(member.grade),
  ];
  return (
    <Page title={title} subtitle={joinFacts(facts)}>
      <Loaded query={customer}>
        {({ person, orders }) => (
          <>
            {person.recipient && (
              <p class="panel">
                {words.isPayer(joinFacts([person.recipient.name, person.recipient.email]), title)}{" "}
                <a href={`#${customerPath(buyerId)}`}>{words.openPayer(title)}</a>
              </p>
            )}
            <CustomerOrders key={hold} orders={orders} hold={hold} />
            <Claims claims={person.claims} />
            {!isErased(buyerId) && !person.recipient && <Account person={person} orders={orders} />}
            {caller.isAdmin && !isErased(buyerId) && !person.recipient && (
              <PersonalData person={person} orders={orders} />
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}

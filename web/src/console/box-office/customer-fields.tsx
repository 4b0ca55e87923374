// Who the customer is: a known one, whose account the order joins, and the name and addresses for the order.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { findContact } from "../api/queries";
import { readList } from "../api/reads";
import { groupBy } from "../groups";
import { joinFacts } from "../text/format";
import { Button } from "../ui/button";
import { EmailField, Field, LineField } from "../ui/fields";
import { bindFields, type Form } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Status } from "../ui/notices";
import { BLANK, type Values } from "./counter-state";
import { focusMain, onEnter } from "./focus";
import type { Contact } from "./requests";
import { words } from "./words";

const MATCHES_MAX = 6;
const TYPED_CHARS_MIN = 2;

type Customer = Contact & { buyerId: string };

const describe = ({ name, email, phone }: Contact): string => joinFacts([name, email, phone]);

async function findCustomers(text: string, signal: AbortSignal): Promise<Customer[]> {
  const contacts = await readList(api.contacts.searchContacts, { text }, "contacts", { wanted: MATCHES_MAX, signal });
  const people = groupBy(contacts, ({ buyerId, email }) => `${buyerId} ${email}`).slice(0, MATCHES_MAX);
  const customers = await Promise.all(
    people.map(async rows => {
      const own = rows.find(row => !row.orderContact);
      const { buyerId, name, phone, email } = own?.name ? own : (rows.find(row => row.name) ?? rows[0]);
      // The id of a customer at the counter has no contact but those of its orders.
      if (buyerId.startsWith("counter-")) return { name, phone, email, buyerId };
      // An order may be a gift. Its recipient must not join the account of the payer.
      const account = own ?? (await findContact(buyerId, signal));
      return { name, phone, email, buyerId: account?.email === email ? buyerId : "" };
    }),
  );
  if (customers.length || !caller.isAdmin) return customers;
  // A member without a contact is known only by the membership number.
  const member = await unless(
    api.members.getMember({ memberId: text }, { signal }),
    "MEMBER_NOT_FOUND",
    "INVALID_FIELD",
  );
  return member ? [{ buyerId: member.memberId, name: "", phone: "", email: "" }] : [];
}

/** Where the fields of the contact are not shown, it shows what they have kept, so that this never passes unseen to the next customer. */
export function KnownCustomer({ form }: { form: Form<Values> }): JSX.Element {
  const root = useRef<HTMLDivElement>(null);
  const text = form.text("search");
  const isSearching = text.length >= TYPED_CHARS_MIN;
  const query = useQuery({
    queryKey: ["till-customers", text],
    queryFn: ({ signal }) => findCustomers(text, signal),
    enabled: isSearching,
  });
  const nameOf = (customer: Customer): string => describe(customer) || words.member(customer.buyerId);
  const choose = (customer: Customer | null): void => {
    const { buyerId, name, phone, email } = customer ?? BLANK;
    form.set({ buyerId, name, phone, email, search: "", known: customer ? nameOf(customer) : "" });
    if (!customer) form.set({ note: "", hasLostChoices: false });
    focusMain();
  };
  const shown = (form.values.step.is === "choose" && describe(form.values)) || form.values.known;
  if (shown)
    return (
      <p class="acts">
        <span>
          {words.customer}: <b dir="auto">{shown}</b>
        </span>
        <Button kind="quiet" onPress={() => choose(null)}>
          {words.otherCustomer}
        </Button>
      </p>
    );
  const toMatches = onEnter(() => root.current?.querySelector("button")?.focus());
  return (
    <div class="stack" ref={root}>
      <LineField
        form={form}
        name="search"
        type="search"
        label={words.knownCustomer}
        placeholder={words.knownHint}
        onKeyDown={text ? toMatches : undefined}
      />
      {isSearching && (
        <Loaded query={query}>
          {customers => (
            <div class="counter-matches">
              {customers.map(customer => (
                <Button key={`${customer.buyerId} ${customer.email}`} dir="auto" onPress={() => choose(customer)}>
                  {nameOf(customer)}
                </Button>
              ))}
              {!customers.length && <Status class="hint">{words.noCustomers}</Status>}
            </div>
          )}
        </Loaded>
      )}
    </div>
  );
}

export function ContactFields({ form, needsName }: { form: Form<Values>; needsName?: boolean }): JSX.Element {
  const bind = bindFields(form, "contact");
  return (
    <>
      <LineField {...bind("name")} label={words.name} dir="auto" required={needsName} />
      <Field {...bind("phone")} label={words.phone} type="tel" maxLength={40} />
      <EmailField {...bind("email")} label={words.email} spellcheck={false} />
    </>
  );
}

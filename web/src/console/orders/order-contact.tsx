// The address of one order, and its correction.

import type { UseQueryResult } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { OrderContact } from "../../../api/earlybird/v1/contact_details_pb.js";
import { type Order, Order_State } from "../../../api/earlybird/v1/orders_pb.js";
import { api } from "../api/client";
import { useRead } from "../api/reads";
import { joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { Field, Tick } from "../ui/fields";
import { bindFields, type Form, useForm } from "../ui/form";
import { Badge } from "../ui/page";
import { words } from "./words";

const REFRESH_MS = 5_000;

export interface Details {
  email: string;
  name: string;
  phone: string;
}

export const pickDetails = ({ email = "", name = "", phone = "" }: Partial<Details> = {}): Details => ({
  email,
  name,
  phone,
});

export const readDetails = (form: Form<Details>): Details => ({
  email: form.text("email"),
  name: form.text("name"),
  phone: form.text("phone"),
});

export function ContactFields({ form }: { form: Form<Details> }): JSX.Element {
  const bind = bindFields(form, "contact");
  return (
    <div class="fields">
      <Field {...bind("email", "email")} label={words.email} inputMode="email" spellcheck={false} />
      <Field {...bind("name")} label={words.name} />
      <Field {...bind("phone", "phone")} label={words.phone} type="tel" />
    </div>
  );
}

export const useOrderContact = (name: string): UseQueryResult<OrderContact> =>
  useRead(api.orderContacts.getOrderContact, { name }, { refetchInterval: REFRESH_MS });

/** A declined payment shares its contact with the next try, whose tickets a correction here would not send. */
export function OrderAddress({ order, contact }: { order: Order; contact: OrderContact }): JSX.Element {
  const { name, state } = order;
  const stored = pickDetails(contact.details);
  const { email, phone } = stored;
  const form = useForm(`correct ${name}`, { details: stored, voidsMailed: true, reissueTickets: false });
  const typed = readDetails(form.group("details"));
  const losesAddress = !!email && typed.email.toLowerCase() !== email.toLowerCase();
  const run = (requestId: string): Promise<unknown> =>
    api.orderContacts.correctOrderContact({
      name,
      contact: typed,
      updateMask: { paths: ["name", "email", "phone"] },
      keepCodes: losesAddress && form.values.voidsMailed === false,
      reissueTickets: !losesAddress && form.values.reissueTickets,
      requestId,
    });
  const isMailed = !contact.mailOff && !!typed.email;
  return (
    <div class="acts order-address">
      <p>
        {joinFacts([email || words.noAddress, phone])}{" "}
        {contact.undeliverable && <Badge tone="danger">{words.undeliverable}</Badge>}
      </p>
      {contact.payerDetails && (
        <p>
          {words.giftFrom(joinFacts([contact.payerDetails.name, contact.payerDetails.email]))}{" "}
          {contact.payerUndeliverable && <Badge tone="danger">{words.undeliverable}</Badge>}
        </p>
      )}
      {state !== Order_State.DECLINED && (
        <Action
          opener={words.correct}
          label={isMailed ? words.saveAndResend : words.save}
          form={form}
          run={run}
          done={isMailed ? words.resent : words.saved}
        >
          <ContactFields form={form.group("details")} />
          <Tick form={form} name={losesAddress ? "voidsMailed" : "reissueTickets"} label={words.reissue} />
          <p class="hint">{words.correctionNote}</p>
        </Action>
      )}
    </div>
  );
}

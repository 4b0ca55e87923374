// Lets one buyer skip the queue, for example after a call to support.

import type { JSX } from "preact";
import {
  WaitingRoomStatus_State as State,
  type WaitingRoomStatus,
} from "../../../../api/earlybird/v1/waiting_rooms_pb.js";
import { formatSpan } from "../../../element/words";
import { toMs } from "../../../time";
import { api } from "../../api/client";
import { readList } from "../../api/reads";
import { day } from "../../text/format";
import { language } from "../../text/language";
import { Action } from "../../ui/action";
import { Choice, Field, type Option } from "../../ui/fields";
import { useForm } from "../../ui/form";
import { Section } from "../../ui/page";
import { words } from "./words";

interface Buyer {
  id: string;
  name: string;
  /** It looks like an address, but no contact has it. A shop may use addresses as ids. */
  isDoubtful?: boolean;
}

export function Admission({ status, timeZone }: { status: WaitingRoomStatus; timeZone: string }): JSX.Element | null {
  const options = status.dates
    .filter(date => date.state !== State.CLOSED)
    .map(
      (date): Option => [
        date.performance,
        [date.displayName, day(date.startTime, date.timeZone || timeZone)].filter(Boolean).join(", "),
      ],
    );
  const form = useForm(`admit ${status.name}`, { performance: options[0]?.[0] ?? "", buyer: "" });
  if (!options.length) return null;
  const { performance } = form.values;
  const dateName = options.find(([name]) => name === performance)?.[1] ?? "";

  async function findBuyer(): Promise<Buyer> {
    const text = form.text("buyer");
    if (!text.includes("@")) return { id: text, name: text };
    const contacts = await readList(api.contacts.searchContacts, { email: text }, "contacts");
    if (new Set(contacts.map(contact => contact.buyerId)).size > 1) form.refuse("buyer", words.severalBuyers);
    return { id: contacts[0]?.buyerId ?? text, name: contacts[0]?.name || text, isDoubtful: !contacts.length };
  }

  async function admit(_: string, buyer: Buyer): Promise<string> {
    const { remaining } = await api.waitingRooms.admitBuyer({ name: status.name, buyerId: buyer.id, performance });
    return words.admitted(buyer.name, dateName, formatSpan(toMs(remaining) / 1000, language));
  }

  return (
    <Section title={words.admit}>
      <Action
        label={words.admitNow}
        kind="plain"
        form={form}
        review={findBuyer}
        confirm={buyer => (buyer.isDoubtful ? <p>{words.askUnknownBuyer(buyer.name)}</p> : null)}
        run={admit}
        done={text => text}
      >
        <Field
          form={form}
          name="buyer"
          label={words.buyer}
          hint={words.admitNote}
          refusals="buyer_id email"
          required
          spellcheck={false}
        />
        <Choice form={form} name="performance" label={words.date} refusals="performance" required options={options} />
      </Action>
    </Section>
  );
}

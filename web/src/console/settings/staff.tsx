// Invites and removes the people who use the console.

import type { JSX } from "preact";
import type { StaffAccount } from "../../../api/earlybird/v1/staff_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { useTimeZones } from "../api/queries";
import { day } from "../text/format";
import { language } from "../text/language";
import { Action } from "../ui/action";
import { EmailField, LineField } from "../ui/fields";
import { useForm } from "../ui/form";
import { Item, LoadedList } from "../ui/list";
import { Badge, Page } from "../ui/page";
import { AccessFields, describeAccess, useStaff } from "./access";
import { Revocation } from "./revocation";
import { words } from "./words";

function Invitation(): JSX.Element {
  const form = useForm("invite", { name: "", email: "", role: "cashier", organiser: "" });
  const invite = (): Promise<StaffAccount> =>
    api.staff.inviteStaff({
      displayName: form.text("name"),
      email: form.text("email"),
      role: form.values.role,
      organiser: form.text("organiser"),
      consoleUrl: location.origin + location.pathname,
      language,
    });
  return (
    <Action
      label={words.inviteNow}
      opener={words.invite}
      form={form}
      run={invite}
      done={({ email }) => words.invited(email)}
    >
      <div class="fields">
        <LineField form={form} name="name" label={words.name} refusals="display_name" />
        <EmailField form={form} name="email" label={words.email} refusals="email STAFF_EXISTS" required />
        <AccessFields form={form} roles={["cashier", "admin"]} />
      </div>
      <p class="hint">{words.rolesHint}</p>
    </Action>
  );
}

function AccountRow({ account }: { account: StaffAccount }): JSX.Element {
  const { name, displayName, email, role, organiser, expireTime } = account;
  const [person, [timeZone = ""]] = [displayName || email, useTimeZones()];
  const facts = [
    displayName && email,
    describeAccess([role], organiser),
    expireTime && words.validUntil(day(expireTime, timeZone)),
  ];
  return (
    <Item title={person} facts={facts}>
      {name === caller.subject ? (
        <Badge>{words.signedIn}</Badge>
      ) : (
        <Revocation
          label={words.remove}
          ariaLabel={`${words.remove}: ${person}`}
          question={words.askRemove(person)}
          confirmLabel={words.removeNow}
          revoke={fields => api.staff.removeStaff({ name, ...fields })}
        />
      )}
    </Item>
  );
}

export function Staff(): JSX.Element {
  const { data, error } = useStaff();
  return (
    <Page title={words.staff}>
      <Invitation />
      <LoadedList query={{ data: data?.filter(account => !account.removeTime), error }} empty={words.noStaff}>
        {account => <AccountRow key={account.name} account={account} />}
      </LoadedList>
    </Page>
  );
}

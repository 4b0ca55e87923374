// Invites and removes the people who use the console.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { RemainingAccess } from "../../../api/earlybird/v1/api_keys_pb.js";
import type { StaffAccount } from "../../../api/earlybird/v1/staff_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { shorten } from "../text/format";
import { language } from "../text/language";
import { Action } from "../ui/action";
import { EmailField, LineField } from "../ui/fields";
import { useForm } from "../ui/form";
import { Item, LoadedList } from "../ui/list";
import { Badge, Page } from "../ui/page";
import { AccessFields, describeAccess, Remaining, useStaff } from "./access";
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

function AccountRow({
  account,
  onRemoved,
}: {
  account: StaffAccount;
  onRemoved: (left?: RemainingAccess) => void;
}): JSX.Element {
  const { name, displayName, email, role, organiser } = account;
  const person = displayName || email;
  // The question names the account's keys as they are now.
  const readKeys = async (): Promise<string[]> =>
    (await api.staff.listStaff({})).accounts.find(each => each.name === name)?.apiKeys ?? [];
  return (
    <Item title={person} facts={[displayName && email, describeAccess([role], organiser)]}>
      {name === caller.subject ? (
        <Badge>{words.signedIn}</Badge>
      ) : (
        <Action
          label={words.remove}
          ariaLabel={`${words.remove}: ${person}`}
          kind="danger"
          review={readKeys}
          confirm={keys => (
            <p>
              {words.askRemove(person)} {keys.length > 0 && words.revokesKeys(keys.map(shorten).join(", "))}
            </p>
          )}
          confirmLabel={words.removeNow}
          run={() => api.staff.removeStaff({ name })}
          onDone={removed => onRemoved(removed.remainingAccess)}
        />
      )}
    </Item>
  );
}

export function Staff(): JSX.Element {
  const { data, error } = useStaff();
  const [remaining, setRemaining] = useState<RemainingAccess>();
  return (
    <Page title={words.staff}>
      <Invitation />
      <Remaining access={remaining} />
      <LoadedList query={{ data: data?.filter(account => !account.removeTime), error }} empty={words.noStaff}>
        {account => <AccountRow key={account.name} account={account} onRemoved={setRemaining} />}
      </LoadedList>
    </Page>
  );
}

// Creates and revokes API keys. A new key's secret is only in the result of its `Action`, so it ends with the page.

import type { JSX } from "preact";
import type { ApiKey } from "../../../api/earlybird/v1/api_keys_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { queryClient, useTimeZones } from "../api/queries";
import { day, type Fact, shorten } from "../text/format";
import { Action } from "../ui/action";
import { Field } from "../ui/fields";
import { useForm } from "../ui/form";
import { Item } from "../ui/list";
import { Loaded } from "../ui/loaded";
import { Badge, Page } from "../ui/page";
import { AccessFields, describeAccess, nameSubject, useKeys, useStaff } from "./access";
import { Revocation } from "./revocation";
import { words } from "./words";

function NewKey(): JSX.Element {
  const form = useForm("new-key", { id: "", role: "bff", organiser: "" });
  async function create(): Promise<string> {
    const request = { apiKeyId: form.text("id"), roles: [form.values.role], organiser: form.text("organiser") };
    const key = await unless(api.apiKeys.createApiKey(request), "API_KEY_EXISTS");
    if (key) return key.secret;
    // After a lost reply the key exists, and the list offers to revoke it.
    await queryClient.invalidateQueries();
    return form.refuse("id", words.keyExists);
  }
  const showSecret = (secret: string): JSX.Element => (
    <label class="field">
      {words.secret}
      <input name="secret" readOnly autocomplete="off" value={secret} onFocus={event => event.currentTarget.select()} />
    </label>
  );
  return (
    <Action label={words.createKey} opener={words.newKey} form={form} run={create} done={showSecret}>
      <div class="fields">
        <Field
          form={form}
          name="id"
          label={words.keyId}
          refusals="api_key_id"
          required
          maxLength={63}
          placeholder="shop"
        />
        <AccessFields form={form} roles={["bff", "cashier", "admin"]} />
      </div>
    </Action>
  );
}

export function Keys(): JSX.Element {
  const [query, { data: accounts }, [timeZone = ""]] = [useKeys(), useStaff(), useTimeZones()];
  const describe = ({ roles, organiser, createdBy, expireTime }: ApiKey): Fact[] => [
    describeAccess(roles, organiser),
    createdBy && words.createdBy(nameSubject(createdBy, accounts)),
    expireTime && words.validUntil(day(expireTime, timeZone)),
  ];
  const showKey = (key: ApiKey): JSX.Element => {
    const id = shorten(key.name);
    return (
      <Item key={id} title={id} facts={describe(key)}>
        {`key/${id}` === caller.subject ? (
          <Badge>{words.signedIn}</Badge>
        ) : (
          <Revocation
            label={words.revoke}
            ariaLabel={`${words.revoke}: ${id}`}
            question={words.askRevoke(id)}
            confirmLabel={words.revokeNow}
            revoke={fields => api.apiKeys.revokeApiKey({ name: key.name, ...fields })}
          />
        )}
      </Item>
    );
  };
  return (
    <Page title={words.keys} subtitle={words.keysHint}>
      <NewKey />
      <Loaded query={query}>{keys => <ul class="rows">{keys.map(showKey)}</ul>}</Loaded>
    </Page>
  );
}

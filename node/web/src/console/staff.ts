// Staff accounts and API keys. Removing and revoking are final, so they are confirmed first.

import type { ApiKey } from "../../api/earlybird/v1/api_keys_pb.js";
import type { StaffAccount } from "../../api/earlybird/v1/staff_pb.js";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { button, onPress } from "./controls";
import { describeQuestion } from "./door-context";
import { choice, field, fields, type FormReader, hint } from "./form";
import { language, officeWords as text, shorten } from "./format";
import { createPanel } from "./panel";
import { describeMenu, type Page } from "./sales";
import { CALL, Sender } from "./sender";
import { describeTable } from "./table";

export function openStaff(api: ConsoleApi, { head, main }: Page): void {
  const [people, programs] = [h("div", { class: "part", "data-key": "people", tabindex: -1 }), h("div", { class: "part", "data-key": "keys", tabindex: -1 })];
  let accounts: StaffAccount[] = [];
  let keys: ApiKey[] = [];
  /** The name of the account or the key that waits for a second press. */
  let asked = "";
  /** The access that the last removed account or key has granted, and that still works. */
  let remaining: string[] = [];

  const render = (): void => {
    const [account, key] = [accounts.find(({ name }) => name === asked), keys.find(({ name }) => name === asked)];
    update(people, [
      h("h2", {}, text.staff), sender.describe(),
      ...(remaining.length ? [h("p", { role: "alert", class: "danger" }, text.remainingAccess(remaining.join(", ")))] : []),
      accounts.length ? describeTable(text.staff, [text.name, text.email, text.role, text.organiser, ""], accounts.map(describeAccount)) : hint(text.noStaff),
      ...(account ? [describeQuestion(sender, text.askRemove(nameAccount(account), account.apiKeys.map(shorten).join(", ")), text.removeNow)] : []),
    ]);
    update(programs, [
      h("h2", {}, text.keys), hint(text.keysHint),
      ...(keys.length ? [describeTable(text.keys, [text.name, text.role, text.organiser, text.createdBy, ""], keys.map(describeKey))] : []),
      ...(key ? [describeQuestion(sender, text.askRevoke(shorten(key.name)), text.revokeNow)] : []),
    ]);
  };
  const sender = new Sender(render);
  const read = async (): Promise<void> => {
    const [staff, { apiKeys }] = await Promise.all([api.staff.listStaff({}, CALL), api.apiKeys.listApiKeys({}, CALL)]);
    [accounts, keys] = [staff.accounts.filter(each => !each.removeTime), apiKeys.filter(each => !each.revokeTime)];
    render();
  };
  const end = async (name: string): Promise<void> => {
    const { remainingAccess: left } = await (name.startsWith("staff/") ? api.staff.removeStaff({ name }, CALL) : api.apiKeys.revokeApiKey({ name }, CALL));
    remaining = left ? [...[...left.staff, ...left.apiKeys].map(shorten), ...left.scannerPerformances.map(each => text.scannersOf(shorten(each)))] : [];
    await read();
  };
  for (const part of [people, programs]) {
    onPress(part, (does, id) => {
      const confirmed = asked;
      asked = id;
      sender.dismiss();
      // The question names the account's keys as they are now.
      if (does === "ask") void sender.run(read);
      if (does === "confirm") void sender.run(() => end(confirmed));
      if (does === "retry") void sender.retry();
      render();
    });
  }
  update(head, describeMenu("staff"));
  // The change has succeeded, even if the list cannot be read again.
  const reread = (): Promise<void> => read().catch(() => {});
  update(main, [people, createInvitation(api, reread), programs, createKeyForm(api, reread)]);
  void sender.run(read);
}

const nameAccount = ({ displayName, email }: StaffAccount): string => displayName || email;
const describeRow = (name: string, cells: string[], action: HTMLElement | false): HTMLElement =>
  h("tr", { "data-key": name }, h("td", {}, h("b", { dir: "auto" }, cells[0])), cells.slice(1).map(cell => h("td", { class: "words" }, cell)), h("td", {}, action));
const describeAction = (name: string, label: string, about: string): HTMLElement => button("ask", label, { "data-id": name, "aria-label": `${label}: ${about}` });

// Nobody is offered to lock themselves out.
const describeAccount = (account: StaffAccount): HTMLElement =>
  describeRow(account.name, [account.displayName || shorten(account.name), account.email, text.roles[account.role], account.organiser || text.allOrganisers],
    account.name !== caller.subject && describeAction(account.name, text.remove, nameAccount(account)));

const describeKey = ({ name, roles, organiser, createdBy }: ApiKey): HTMLElement =>
  describeRow(name, [shorten(name), roles.map(role => text.roles[role]).join(", "), organiser || text.allOrganisers, createdBy],
    `key/${shorten(name)}` !== caller.subject && describeAction(name, text.revoke, shorten(name)));

const describeAccess = (roles: string[]): (HTMLElement | false)[] =>
  [choice("role", text.role, roles.map(role => [role, text.roles[role]])), caller.isOperator && field("organiser", text.onlyOrganiser, { maxlength: 61 })];
const readOrganiser = (form: FormReader): string => (caller.isOperator ? form.text("organiser") : "");

const createInvitation = (api: ConsoleApi, reread: () => Promise<void>): HTMLElement => createPanel("invite", {
  title: text.invite,
  action: text.inviteNow,
  open: async () => {},
  describe: () => [
    fields(field("name", text.name, { maxlength: 200 }), field("email", text.email, { required: true, inputmode: "email", maxlength: 254 }), ...describeAccess(["cashier", "admin"])),
    hint(text.rolesHint),
  ],
  prepare: form => {
    const request = { displayName: form.text("name"), email: form.text("email"), role: form.text("role"), organiser: readOrganiser(form), consoleUrl: location.origin + location.pathname, language };
    return async () => {
      const { email } = await api.staff.inviteStaff(request, CALL);
      await reread();
      return h("p", {}, text.invited(email));
    };
  },
});

const createKeyForm = (api: ConsoleApi, reread: () => Promise<void>): HTMLElement => createPanel("new-key", {
  title: text.newKey,
  action: text.createKey,
  open: async () => {},
  describe: () => [fields(field("id", text.keyId, { required: true, maxlength: 63, pattern: "[a-z]([a-z0-9\\-]*[a-z0-9])?", placeholder: "shop" }), ...describeAccess(["bff", "cashier", "admin"]))],
  prepare: form => {
    const request = { apiKeyId: form.text("id"), roles: [form.text("role")], organiser: readOrganiser(form) };
    return async () => {
      const { secret } = await api.apiKeys.createApiKey(request, CALL);
      await reread();
      return field("secret", text.secret, { readonly: true, value: secret });
    };
  },
});

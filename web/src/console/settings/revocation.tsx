// Ends a key or an account. If it has created other access, the question lists that and needs a choice about it.

import type { JSX } from "preact";
import { CreatedAccessChoice, type RemainingAccess } from "../../../api/earlybird/v1/api_keys_pb.js";
import { Refusal } from "../api/problem";
import { useDate } from "../api/queries";
import { shorten } from "../text/format";
import { Action } from "../ui/action";
import { nameShowing } from "../ui/date-page";
import { nameSubject, useStaff } from "./access";
import { words } from "./words";

interface RevocationFields {
  validateOnly?: boolean;
  createdAccess?: CreatedAccessChoice;
}

interface Plan {
  created?: RemainingAccess;
  choice?: CreatedAccessChoice;
}

interface RevocationProps {
  label: string;
  ariaLabel: string;
  confirmLabel: string;
  question: string;
  revoke: (fields: RevocationFields) => Promise<{ remainingAccess?: RemainingAccess }>;
}

function ScannersOf({ name }: { name: string }): JSX.Element {
  const { data: date } = useDate(name);
  return <li>{words.scannersOf(date ? nameShowing(date) : "…")}</li>;
}

function CreatedAccess({ access, plan }: { access: RemainingAccess; plan: Plan }): JSX.Element {
  const { data: accounts } = useStaff();
  const choices = [
    [CreatedAccessChoice.END_CREATED_ACCESS, words.endCreated],
    [CreatedAccessChoice.KEEP_CREATED_ACCESS, words.keepCreated],
  ] as const;
  return (
    <div class="stack" role="radiogroup" aria-label={words.createdAccess}>
      <p>{words.createdAccess}</p>
      <ul>
        {access.staff.map(name => (
          <li key={name}>{nameSubject(name, accounts)}</li>
        ))}
        {access.apiKeys.map(name => (
          <li key={name}>{words.keyNamed(shorten(name))}</li>
        ))}
        {access.scannerPerformances.map(name => (
          <ScannersOf key={name} name={name} />
        ))}
        {access.receivers.map(name => (
          <li key={name}>{words.receiverNamed(shorten(name))}</li>
        ))}
      </ul>
      {choices.map(([choice, label]) => (
        <label key={choice} class="tick">
          <input type="radio" name="created-access" onChange={() => Object.assign(plan, { choice })} />
          {label}
        </label>
      ))}
    </div>
  );
}

export function Revocation({ question, revoke, ...labels }: RevocationProps): JSX.Element {
  async function review(): Promise<Plan> {
    const { remainingAccess: access } = await revoke({ validateOnly: true });
    const lists = access ? [access.staff, access.apiKeys, access.scannerPerformances, access.receivers] : [];
    return lists.flat().length ? { created: access } : {};
  }
  async function run(_requestId: string, { created, choice }: Plan): Promise<void> {
    if (created && !choice) throw new Refusal(words.chooseAboutCreated);
    await revoke({ createdAccess: choice });
  }
  return (
    <Action
      {...labels}
      kind="danger"
      review={review}
      confirm={plan => (
        <>
          <p>{question}</p>
          {plan.created && <CreatedAccess access={plan.created} plan={plan} />}
        </>
      )}
      run={run}
    />
  );
}

// The profile of the house or of an organiser, and a test mail that shows it.

import type { JSX } from "preact";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { findOrganiser } from "../api/ids";
import { Refusal } from "../api/problem";
import { useVenues } from "../api/queries";
import { useRead } from "../api/reads";
import { navigate, type PageProps } from "../frame/route";
import { language } from "../text/language";
import { Action } from "../ui/action";
import { Choice, EmailField, type Option } from "../ui/fields";
import { Form, useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Page, Section } from "../ui/page";
import { useKeys, useStaff } from "./access";
import { ProfileForm } from "./profile-form";
import { words } from "./words";

/** The call waits for the mail server. */
const TEST_MAIL = { timeoutMs: 60_000 };

/** The API has no list of organisers, so these are all that have a hall, an account or a key. */
function OrganiserChoice({ organiser }: { organiser: string }): JSX.Element | null {
  const [{ data: venues = [] }, { data: accounts = [] }, { data: keys = [] }] = [useVenues(), useStaff(), useKeys()];
  const named = [
    ...venues.map(venue => findOrganiser(venue.name)),
    ...[...accounts, ...keys].map(each => each.organiser),
  ];
  const options = [...new Set([organiser, ...named])]
    .filter(Boolean)
    .sort()
    .map((name): Option => [name, name]);
  const form = new Form({ organiser }, chosen => navigate(`/settings?${new URLSearchParams(chosen)}`));
  return options.length ? (
    <Choice form={form} name="organiser" label={words.profileOf} options={[["", words.house], ...options]} />
  ) : null;
}

function TestMail({ organiser }: { organiser: string }): JSX.Element {
  const form = useForm("test-mail", { email: "" }, "page");
  async function send(): Promise<void> {
    const { accepted, answer } = await api.mail.sendTestMail(
      { email: form.text("email"), language, organiser },
      TEST_MAIL,
    );
    if (!accepted) throw new Refusal(words.testFailed(answer));
  }
  return (
    <Section title={words.testMail}>
      <Action label={words.sendTest} kind="plain" run={send} done={words.testSent} isRead>
        <p class="hint">{words.testHint}</p>
        <div class="fields">
          <EmailField form={form} name="email" label={words.sendTo} required />
        </div>
      </Action>
    </Section>
  );
}

export function Profile({ query }: PageProps): JSX.Element {
  const organiser = caller.organiser || (query.get("organiser") ?? "");
  const profile = useRead(api.catalog.getSeller, { organiser });
  return (
    <Page
      title={words.profile}
      subtitle={`${words.profileHint} ${organiser && words.organiserHint}`}
      tools={caller.isOperator && <OrganiserChoice organiser={organiser} />}
    >
      <Loaded query={profile}>{seller => <ProfileForm key={organiser} organiser={organiser} seller={seller} />}</Loaded>
      <TestMail organiser={organiser} />
    </Page>
  );
}

// Mails a text to the ticket holders of some dates.

import type { JSX } from "preact";
import { api } from "../api/client";
import type { ShowingDate } from "../api/queries";
import { Action } from "../ui/action";
import { LineField, TextArea } from "../ui/fields";
import { useForm } from "../ui/form";
import { nameSpan } from "./run";
import { deriveId, keepBatchId } from "./step-ids";
import { words } from "./words";

const SUBJECT_CHARS_MAX = 200;

interface Props {
  /** The name of the page's show or date. */
  subject: string;
  title: string;
  dates: ShowingDate[];
}

export function Announcement({ subject, title, dates }: Props): JSX.Element {
  const initial = { subject: words.usualSubject(title).slice(0, SUBJECT_CHARS_MAX), text: "", batch: "" };
  // If the tab closes halfway, a new one has the same text and ids.
  const form = useForm(`announce ${subject}`, initial, "browser");
  const mail = { subject: form.text("subject"), text: form.text("text") };

  async function send(_: string, batch: string): Promise<void> {
    for (const {
      performance: { name },
    } of dates) {
      await api.mail.sendAnnouncement({
        ...mail,
        performance: name,
        requestId: deriveId(batch, name, mail.subject, mail.text),
      });
    }
  }

  return (
    <Action
      opener={words.write}
      label={words.send}
      form={form}
      review={() => keepBatchId(form)}
      confirm={words.askSend}
      confirmLabel={words.sendNow}
      run={send}
      done={words.sent}
    >
      <p class="hint">
        {words.recipients(nameSpan(dates))} {dates.length > 1 && words.mailPerDate}
      </p>
      <LineField form={form} name="subject" label={words.subject} refusals="subject" required />
      <TextArea form={form} name="text" label={words.message} refusals="text" required maxLength={2000} rows={6} />
    </Action>
  );
}

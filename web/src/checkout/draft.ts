// Keeps what is typed in the tab, for a buyer who leaves the page by a link: another language, the seat map or the
// sign-in. It ends with the hold's time or the payment, so the next person at this computer does not get it.

import type { PayForm } from "./pay-form";

const FIELDS = ["buyerName", "email", "phone", "recipientName", "recipientEmail", "promo", "terms"];

interface Draft {
  untilMs: number;
  values: Record<string, string>;
}

/** A new hold of the same performance goes on with the draft. */
const key = `earlybird-checkout ${location.pathname.split("/holds/")[0]}`;

function restore(form: PayForm, { values }: Draft): void {
  for (const [name, value] of Object.entries(values)) {
    const field = form.field(name);
    if (!field || !value) continue;
    // A tick counts only for the version of the terms that was shown.
    if (field.type === "checkbox") field.checked ||= field.value === value;
    else field.value = value;
    field.closest("details")?.toggleAttribute("open", true);
  }
}

export function keepDraft(form: PayForm, remainingMs: number): void {
  const untilMs = Date.now() + remainingMs;
  const kept: Draft | null = JSON.parse(sessionStorage.getItem(key) ?? "null");
  const values = kept && Date.now() < kept.untilMs ? kept.values : {};
  restore(form, { untilMs, values });
  form.element.addEventListener("input", ({ target }: Event): void => {
    const field = target as HTMLInputElement;
    if (!FIELDS.includes(field.name)) return;
    values[field.name] = field.type === "checkbox" && !field.checked ? "" : field.value;
    sessionStorage.setItem(key, JSON.stringify({ untilMs, values }));
  });
  form.element.addEventListener("submit", ({ submitter }: SubmitEvent): void => {
    // The shop shows a code again if it refuses it.
    delete values.promo;
    if (submitter?.hasAttribute("formaction")) sessionStorage.setItem(key, JSON.stringify({ untilMs, values }));
    else sessionStorage.removeItem(key);
  });
}

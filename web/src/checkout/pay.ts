// The checkout: the time that is left to pay, the price of what is chosen, and the Enter key.

import { keepDraft } from "./draft";
import { fetchWithRetries, PayForm } from "./pay-form";
import { payInTossWindow } from "./toss";

const PRICED_PARTS = ".ticket p, .sums, button.main";

function countDown(clock: HTMLElement, endMs: number): void {
  const seconds = Math.max(0, Math.ceil((endMs - performance.now()) / 1000));
  const parts = seconds < 3600 ? [seconds / 60, seconds % 60] : [seconds / 3600, (seconds / 60) % 60, seconds % 60];
  clock.textContent = parts.map((part, index) => String(Math.floor(part)).padStart(index ? 2 : 1, "0")).join(":");
  // The node decides when a hold is over.
  if (!seconds) setTimeout(() => location.reload(), 1000);
  else setTimeout(countDown, 250, clock, endMs);
}

/** Counts the requests for a price, so that a late answer is ignored. */
let priceRequests = 0;

/** Copies the prices from the page that has the present choice. */
async function showPrice(form: PayForm): Promise<void> {
  const address = `${location.pathname}?${new URLSearchParams([["coupon", form.appliedCoupon], ...form.encode("ticket")])}`;
  const request = ++priceRequests;
  form.mark("pricing", true);
  const text = await fetchWithRetries(address).then(answer => answer.text()).catch(() => "");
  if (request !== priceRequests) return;
  const page = new DOMParser().parseFromString(text, "text/html");
  const next = page.querySelector<HTMLFormElement>("#pay");
  // That page has a failure to tell, or another way to pay.
  if (!next || page.querySelector("main > .notice") || !Number(next.amount.value) !== !form.amount) return location.assign(address);
  history.replaceState(null, "", address);
  for (const name of ["amount", "taxFree"]) form.field(name)?.setAttribute("value", next[name].value);
  const priced = next.querySelectorAll(PRICED_PARTS);
  for (const [index, part] of form.element.querySelectorAll(PRICED_PARTS).entries()) part.replaceChildren(...priced[index].childNodes);
  form.mark("pricing", false);
  form.element.dispatchEvent(new Event("priced"));
}

const clock = document.querySelector<HTMLElement>("[data-remaining]");
if (clock) countDown(clock, performance.now() + Number(clock.dataset.remaining));

const form = new PayForm();
form.element.addEventListener("change", ({ target }: Event): void => {
  if ((target as HTMLSelectElement).name === "ticket") void showPrice(form);
});
form.element.addEventListener("keydown", (event: KeyboardEvent): void => {
  const { target } = event;
  if (event.key !== "Enter" || event.isComposing || !(target instanceof HTMLInputElement)) return;
  event.preventDefault();
  if (target.name !== "promo") form.button.click();
  else if (form.text("promo")) form.element.querySelector<HTMLElement>("button[formaction]")?.click();
});

if (form.element.dataset.client && form.amount) payInTossWindow(form, form.element.dataset.client);
else if (!document.getElementById("stripe")) form.payWith(() => form.element.submit());

// On a slow connection, the buyer can choose a ticket type before this script runs.
if (form.element.querySelector("[name=ticket] option[selected]:not(:checked)")) void showPrice(form);

// Last, because a browser that blocks storage throws here.
keepDraft(form, Number(clock?.dataset.remaining));

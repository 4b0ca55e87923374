// The time that is left to pay, the price of what is chosen, and the provider's own window where the shop has a key for it.

const clock = document.querySelector("[data-remaining]");
const end = performance.now() + Number(clock.dataset.remaining);
const tick = () => {
  const seconds = Math.max(0, Math.ceil((end - performance.now()) / 1000));
  const parts = seconds < 3600 ? [seconds / 60, seconds % 60] : [seconds / 3600, (seconds / 60) % 60, seconds % 60];
  clock.textContent = parts.map((part, index) => String(Math.floor(part)).padStart(index ? 2 : 1, "0")).join(":");
  // The node decides when a hold is over.
  if (!seconds) setTimeout(() => location.reload(), 1000);
  else setTimeout(tick, 250);
};
tick();

const form = document.querySelector("#pay");
const { amount, coupon, taxFree } = form.elements;
const button = form.querySelector("button.main");
const { client, currency, order, title } = form.dataset;
const applied = [...(coupon?.options ?? [])].find(option => option.defaultSelected)?.value ?? "";
let turn = 0;
form.addEventListener("change", ({ target }) => {
  if (target.name === "ticket") showPrice();
  // To apply a coupon may be to take one, so that is left to its own button.
  if (target !== coupon) return;
  button.disabled = coupon.value !== applied;
  form.querySelector("#unapplied").hidden = !button.disabled;
});

/** Shows what the tickets cost that are chosen now, as the page with this choice does. */
async function showPrice() {
  const choice = new URLSearchParams([["coupon", applied], ...[...new FormData(form)].filter(([name]) => name === "ticket")]);
  const address = `${location.pathname}?${choice}`;
  const asked = ++turn;
  button.disabled = true;
  const text = await fetch(address).then(answer => answer.text()).catch(() => "");
  if (asked !== turn) return;
  const page = new DOMParser().parseFromString(text, "text/html");
  const next = page.querySelector("#pay");
  // What else there is to say or to ask, that page tells.
  if (!next || page.querySelector("main > .notice") || !Number(next.elements.amount.value) !== !Number(amount.value)) return location.assign(address);
  history.replaceState(null, "", address);
  amount.value = next.elements.amount.value;
  taxFree.value = next.elements.taxFree.value;
  const [old, priced] = [form, next].map(each => each.querySelectorAll(".ticket p, .sums, button.main"));
  old.forEach((part, index) => part.replaceChildren(...priced[index].childNodes));
  button.disabled = Boolean(coupon) && coupon.value !== applied;
  form.dispatchEvent(new Event("priced"));
  opening?.then(widgets => widgets.setAmount({ currency, value: Number(amount.value) })).catch(tell);
}

const opening = client && Number(amount.value) ? openWidgets() : null;
if (opening) {
  opening.catch(tell);
  form.addEventListener("submit", event => {
    if (event.submitter?.hasAttribute("formaction")) return;
    // The shop applies a typed promo code first, and shows the new total.
    if (form.elements.promo.value.trim()) return;
    event.preventDefault();
    const choice = new URLSearchParams([...new FormData(form)].filter(([name]) => ["coupon", "ticket", "seal"].includes(name)));
    const address = path => Object.assign(new URL(path, location.origin), { search: choice }).href;
    // The provider adds `paymentKey` and `amount`, or as `code` why it failed.
    const payment = {
      orderId: order,
      orderName: title,
      ...(Number(taxFree.value) && { taxFreeAmount: Number(taxFree.value) }),
      successUrl: address(location.pathname.replace("/pay/", "/paid/")),
      failUrl: address(location.pathname),
    };
    sendContact().then(() => opening).then(widgets => widgets.requestPayment(payment)).catch(tell);
  });
}

/** The provider's return address must not have personal data, so the shop gets it first. */
async function sendContact() {
  const answer = await fetch(location.pathname.replace("/pay/", "/contact/"), { method: "POST", body: new URLSearchParams(new FormData(form)) });
  if (answer.headers.has("location")) location.assign(answer.headers.get("location"));
  if (answer.status === 422) throw Object.assign(new Error(await answer.text()), { code: "CONTACT" });
  if (!answer.ok || answer.redirected) throw new Error("the contact was not stored");
}

async function openWidgets() {
  const widgets = TossPayments(client).widgets({ customerKey: TossPayments.ANONYMOUS });
  await widgets.setAmount({ currency, value: Number(amount.value) });
  await Promise.all([
    widgets.renderPaymentMethods({ selector: "#methods" }),
    widgets.renderAgreement({ selector: "#agreement" }),
  ]);
  return widgets;
}

/** Says why there is no payment. The provider's errors have a code, and words for buyers. */
function tell(error) {
  const problem = document.querySelector("#problem");
  if (error.code) problem.textContent = error.message;
  // Who has closed the window knows it.
  problem.hidden = error.code === "USER_CANCEL";
}

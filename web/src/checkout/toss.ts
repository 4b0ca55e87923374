// Pays in the widget of Toss Payments.

import { fetchWithRetries, type PayForm, showProblem } from "./pay-form";

interface Widgets {
  setAmount(amount: { currency?: string; value: number }): Promise<void>;
  renderPaymentMethods(place: { selector: string }): Promise<unknown>;
  renderAgreement(place: { selector: string }): Promise<unknown>;
  requestPayment(payment: { orderId?: string; orderName: string; taxFreeAmount?: number; successUrl: string; failUrl: string }): Promise<void>;
}

declare const TossPayments: { (key: string): { widgets(options: { customerKey: string }): Widgets }; ANONYMOUS: string };

const ORDER_NAME_LENGTH_MAX = 100;

export function payInTossWindow(form: PayForm, key: string): void {
  const { currency, order: orderId, title = "" } = form.element.dataset;
  const openWidgets = async (): Promise<Widgets> => {
    const widgets = TossPayments(key).widgets({ customerKey: TossPayments.ANONYMOUS });
    await widgets.setAmount({ currency, value: form.amount });
    await Promise.all([widgets.renderPaymentMethods({ selector: "#methods" }), widgets.renderAgreement({ selector: "#agreement" })]);
    return widgets;
  };
  const opening = openWidgets();
  opening.catch(showProblem);
  form.element.addEventListener("priced", () => opening.then(widgets => widgets.setAmount({ currency, value: form.amount })).catch(showProblem));
  form.payWith(async (): Promise<void> => {
    await sendContact(form);
    const [choice, taxFreeAmount] = [form.encode("coupon", "ticket", "seal"), Number(form.text("taxFree"))];
    // Toss adds `paymentKey` and `amount`, or the `code` of a failure.
    const [successUrl, failUrl] = ["paid", "pay"].map(page => `${linkTo(page)}?${choice}`);
    await (await opening).requestPayment({ orderId, orderName: shortenName(title), ...(taxFreeAmount && { taxFreeAmount }), successUrl, failUrl });
  });
}

function shortenName(title: string): string {
  // The cut must not leave half of a surrogate pair.
  return title.length <= ORDER_NAME_LENGTH_MAX ? title : `${title.slice(0, ORDER_NAME_LENGTH_MAX - 1).replace(/\p{Surrogate}$/u, "")}…`;
}

function linkTo(page: string): string {
  return location.origin + location.pathname.replace("/pay/", `/${page}/`);
}

/** The provider's return address must not have personal data, so the shop gets it first. */
async function sendContact(form: PayForm): Promise<void> {
  const answer = await fetchWithRetries(linkTo("contact"), { method: "POST", body: form.encode() });
  const remedy = answer.headers.get("location");
  if (remedy) location.assign(remedy);
  if (answer.status === 422) markWrongField(form, answer.headers.get("earlybird-field"));
  if (answer.status === 422) throw Object.assign(new Error(await answer.text()), { code: "CONTACT" });
  if (!answer.ok || answer.redirected) throw new Error("the contact was not stored");
}

function markWrongField(form: PayForm, name: string | null): void {
  for (const marked of form.element.querySelectorAll("[aria-invalid]")) marked.removeAttribute("aria-invalid");
  const field = name ? form.field(name) : null;
  field?.setAttribute("aria-invalid", "true");
  field?.focus();
}

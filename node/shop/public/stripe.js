// Stripe.js in the shop: it turns the Payment Element into a confirmation token, or runs the action that an order waits for.

/**
 * @typedef {{ error?: { message?: string } }} StripeResult
 * @typedef {{ create(kind: string): { mount(place: Element): void }, update(options: object): void, submit(): Promise<StripeResult> }} Elements
 * @typedef {{ elements(options: object): Elements, handleNextAction(options: object): Promise<StripeResult>,
 *   createConfirmationToken(options: object): Promise<StripeResult & { confirmationToken?: { id: string } }> }} StripeClient
 */

const place = /** @type {HTMLElement} */ (document.getElementById("stripe"));
const problem = /** @type {HTMLElement} */ (document.getElementById("problem"));

/** @type {(text?: string) => void} */
function showProblem(text) {
  if (text) problem.textContent = text;
  problem.hidden = false;
}

/** @type {(stripe: StripeClient, form: HTMLFormElement) => void} */
function collectPayment(stripe, form) {
  const { currency, decimals, methods = "" } = place.dataset;
  const readAmount = () => Math.round(Number(form.amount.value) * 10 ** Number(decimals));
  const elements = stripe.elements({ mode: "payment", currency, amount: readAmount(), allowedPaymentMethodTypes: methods.split(/[ ,]+/) });
  elements.create("payment").mount(place);
  form.addEventListener("priced", () => elements.update({ amount: readAmount() }));
  form.addEventListener("submit", async event => {
    // The shop applies a coupon or a promo code first, and shows the new total.
    if (event.submitter?.hasAttribute("formaction") || form.promo.value.trim()) return;
    event.preventDefault();
    const checked = await elements.submit();
    if (checked.error) return showProblem(checked.error.message);
    const { error, confirmationToken } = await stripe.createConfirmationToken({ elements });
    if (!confirmationToken) return showProblem(error?.message);
    form.paymentKey.value = confirmationToken.id;
    form.submit();
  });
}

/** @type {((key?: string) => StripeClient) | undefined} */
const connect = Reflect.get(window, "Stripe");
const client = connect?.(place.dataset.key);
if (!client) showProblem();
// The order's page reads the outcome from the node.
else if (place.dataset.secret) place.addEventListener("click", () => client.handleNextAction({ clientSecret: place.dataset.secret }).finally(() => location.reload()));
else collectPayment(client, /** @type {HTMLFormElement} */ (place.closest("form")));

// Turns Stripe's Payment Element into a confirmation token, or runs the action that a payment waits for.

import { PayForm, showProblem } from "./pay-form";

interface StripeResult {
  error?: { message?: string };
  confirmationToken?: { id: string };
}

interface Elements {
  create(kind: "payment"): { mount(place: Element): void };
  update(options: { amount: number }): void;
  submit(): Promise<StripeResult>;
}

interface StripeClient {
  elements(options: { mode: "payment"; currency?: string; amount: number; allowedPaymentMethodTypes: string[] }): Elements;
  handleNextAction(options: { clientSecret: string }): Promise<StripeResult>;
  createConfirmationToken(options: { elements: Elements; params: { payment_method_data: { billing_details: { name?: string; email?: string } } } }): Promise<StripeResult>;
}

declare const Stripe: (key: string | undefined, options: { locale: string }) => StripeClient;

function connect(place: HTMLElement): StripeClient {
  return Stripe(place.dataset.key, { locale: document.documentElement.lang });
}

function requireSuccess(result: StripeResult): StripeResult {
  if (result.error) throw Object.assign(new Error(result.error.message), { code: "STRIPE" });
  return result;
}

function collectPayment(place: HTMLElement, form: PayForm): void {
  const { currency, decimals, methods = "" } = place.dataset;
  const readAmount = (): number => Math.round(form.amount * 10 ** Number(decimals));
  const openElements = async (): Promise<[StripeClient, Elements]> => {
    const stripe = connect(place);
    const elements = stripe.elements({ mode: "payment", currency, amount: readAmount(), allowedPaymentMethodTypes: methods.split(/[ ,]+/) });
    elements.create("payment").mount(place);
    form.element.addEventListener("priced", () => elements.update({ amount: readAmount() }));
    return [stripe, elements];
  };
  const opening = openElements();
  opening.catch(showProblem);
  form.payWith(async (): Promise<void> => {
    const [stripe, elements] = await opening;
    requireSuccess(await elements.submit());
    const details = { name: form.text("buyerName") || undefined, email: form.text("email") || undefined };
    const { confirmationToken } = requireSuccess(await stripe.createConfirmationToken({ elements, params: { payment_method_data: { billing_details: details } } }));
    form.element.paymentKey.value = confirmationToken?.id ?? "";
    form.element.submit();
  });
}

async function runAction(place: HTMLElement, clientSecret: string): Promise<void> {
  // The page reads the outcome from the node.
  await connect(place).handleNextAction({ clientSecret }).finally(() => location.replace("?back=1"));
}

const place = document.getElementById("stripe") as HTMLElement;
const { secret } = place.dataset;
if (secret) place.addEventListener("click", () => runAction(place, secret).catch(showProblem));
else collectPayment(place, new PayForm());

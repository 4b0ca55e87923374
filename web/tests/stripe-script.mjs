// A stand-in for Stripe.js, which only Stripe serves. Its card is incomplete until the page sets `window.isComplete`.

export const STRIPE_SCRIPT = `window.Stripe = (key, { locale } = {}) => ({
  elements: options => ({
    options,
    create: () => ({ mount(place) { place.textContent = "Card number"; } }),
    update(changes) { Object.assign(options, changes); },
    submit: async () => (window.isComplete ? {} : { error: { message: "Your card number is incomplete." } }),
  }),
  createConfirmationToken: async ({ elements, params }) => {
    await window.onToken?.({ key, locale, ...params?.payment_method_data });
    return { confirmationToken: { id: "ctoken_" + elements.options.currency + elements.options.amount } };
  },
});`;

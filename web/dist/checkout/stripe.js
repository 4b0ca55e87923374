import { PayForm, showProblem } from "./pay-form.js";
// src/checkout/stripe.ts
function connect(place) {
	return Stripe(place.dataset.key, { locale: document.documentElement.lang });
}
function requireSuccess(result) {
	if (result.error) throw Object.assign(new Error(result.error.message), { code: "STRIPE" });
	return result;
}
function collectPayment(place, form) {
	const { currency, decimals, methods = "" } = place.dataset;
	const readAmount = () => Math.round(form.amount * 10 ** Number(decimals));
	const openElements = async () => {
		const stripe = connect(place);
		const elements = stripe.elements({
			mode: "payment",
			currency,
			amount: readAmount(),
			allowedPaymentMethodTypes: methods.split(/[ ,]+/)
		});
		elements.create("payment").mount(place);
		form.element.addEventListener("priced", () => elements.update({ amount: readAmount() }));
		return [stripe, elements];
	};
	const opening = openElements();
	opening.catch(showProblem);
	form.payWith(async () => {
		const [stripe, elements] = await opening;
		requireSuccess(await elements.submit());
		const details = {
			name: form.text("buyerName") || void 0,
			email: form.text("email") || void 0
		};
		const { confirmationToken } = requireSuccess(await stripe.createConfirmationToken({
			elements,
			params: { payment_method_data: { billing_details: details } }
		}));
		form.element.paymentKey.value = confirmationToken?.id ?? "";
		form.element.submit();
	});
}
async function runAction(place, clientSecret) {
	await connect(place).handleNextAction({ clientSecret }).finally(() => location.replace("?back=1"));
}
var place = document.getElementById("stripe");
var { secret } = place.dataset;
if (secret) place.addEventListener("click", () => runAction(place, secret).catch(showProblem));
else collectPayment(place, new PayForm());

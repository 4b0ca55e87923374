import { PayForm, fetchWithRetries, showProblem } from "./pay-form.js";
// src/checkout/draft.ts
var FIELDS = [
	"buyerName",
	"email",
	"phone",
	"recipientName",
	"recipientEmail",
	"promo",
	"terms"
];
/** A new hold of the same performance goes on with the draft. */
var key = `earlybird-checkout ${location.pathname.split("/holds/")[0]}`;
function restore(form, { values }) {
	for (const [name, value] of Object.entries(values)) {
		const field = form.field(name);
		if (!field || !value) continue;
		if (field.type === "checkbox") field.checked ||= field.value === value;
		else field.value = value;
		field.closest("details")?.toggleAttribute("open", true);
	}
}
function keepDraft(form, remainingMs) {
	const untilMs = Date.now() + remainingMs;
	const kept = JSON.parse(sessionStorage.getItem(key) ?? "null");
	const values = kept && Date.now() < kept.untilMs ? kept.values : {};
	restore(form, {
		untilMs,
		values
	});
	form.element.addEventListener("input", ({ target }) => {
		const field = target;
		if (!FIELDS.includes(field.name)) return;
		values[field.name] = field.type === "checkbox" && !field.checked ? "" : field.value;
		sessionStorage.setItem(key, JSON.stringify({
			untilMs,
			values
		}));
	});
	form.element.addEventListener("submit", ({ submitter }) => {
		delete values.promo;
		if (submitter?.hasAttribute("formaction")) sessionStorage.setItem(key, JSON.stringify({
			untilMs,
			values
		}));
		else sessionStorage.removeItem(key);
	});
}
// src/checkout/toss.ts
var ORDER_NAME_LENGTH_MAX = 100;
function payInTossWindow(form, key) {
	const { currency, order: orderId, title = "" } = form.element.dataset;
	const openWidgets = async () => {
		const widgets = TossPayments(key).widgets({ customerKey: TossPayments.ANONYMOUS });
		await widgets.setAmount({
			currency,
			value: form.amount
		});
		await Promise.all([widgets.renderPaymentMethods({ selector: "#methods" }), widgets.renderAgreement({ selector: "#agreement" })]);
		return widgets;
	};
	const opening = openWidgets();
	opening.catch(showProblem);
	form.element.addEventListener("priced", () => opening.then((widgets) => widgets.setAmount({
		currency,
		value: form.amount
	})).catch(showProblem));
	form.payWith(async () => {
		await sendContact(form);
		const [choice, taxFreeAmount] = [form.encode("coupon", "ticket", "seal"), Number(form.text("taxFree"))];
		const [successUrl, failUrl] = ["paid", "pay"].map((page) => `${linkTo(page)}?${choice}`);
		await (await opening).requestPayment({
			orderId,
			orderName: shortenName(title),
			...taxFreeAmount && { taxFreeAmount },
			successUrl,
			failUrl
		});
	});
}
function shortenName(title) {
	return title.length <= ORDER_NAME_LENGTH_MAX ? title : `${title.slice(0, 99).replace(/\p{Surrogate}$/u, "")}…`;
}
function linkTo(page) {
	return location.origin + location.pathname.replace("/pay/", `/${page}/`);
}
/** The provider's return address must not have personal data, so the shop gets it first. */
async function sendContact(form) {
	const answer = await fetchWithRetries(linkTo("contact"), {
		method: "POST",
		body: form.encode()
	});
	const remedy = answer.headers.get("location");
	if (remedy) location.assign(remedy);
	if (answer.status === 422) markWrongField(form, answer.headers.get("earlybird-field"));
	if (answer.status === 422) throw Object.assign(new Error(await answer.text()), { code: "CONTACT" });
	if (!answer.ok || answer.redirected) throw new Error("the contact was not stored");
}
function markWrongField(form, name) {
	for (const marked of form.element.querySelectorAll("[aria-invalid]")) marked.removeAttribute("aria-invalid");
	const field = name ? form.field(name) : null;
	field?.setAttribute("aria-invalid", "true");
	field?.focus();
}
// src/checkout/pay.ts
var PRICED_PARTS = ".ticket p, .sums, button.main";
function countDown(clock, endMs) {
	const seconds = Math.max(0, Math.ceil((endMs - performance.now()) / 1e3));
	clock.textContent = (seconds < 3600 ? [seconds / 60, seconds % 60] : [
		seconds / 3600,
		seconds / 60 % 60,
		seconds % 60
	]).map((part, index) => String(Math.floor(part)).padStart(index ? 2 : 1, "0")).join(":");
	if (!seconds) setTimeout(() => location.reload(), 1e3);
	else setTimeout(countDown, 250, clock, endMs);
}
/** Counts the requests for a price, so that a late answer is ignored. */
var priceRequests = 0;
/** Copies the prices from the page that has the present choice. */
async function showPrice(form) {
	const address = `${location.pathname}?${new URLSearchParams([["coupon", form.appliedCoupon], ...form.encode("ticket")])}`;
	const request = ++priceRequests;
	form.mark("pricing", true);
	const text = await fetchWithRetries(address).then((answer) => answer.text()).catch(() => "");
	if (request !== priceRequests) return;
	const page = new DOMParser().parseFromString(text, "text/html");
	const next = page.querySelector("#pay");
	if (!next || page.querySelector("main > .notice") || !Number(next.amount.value) !== !form.amount) return location.assign(address);
	history.replaceState(null, "", address);
	for (const name of ["amount", "taxFree"]) form.field(name)?.setAttribute("value", next[name].value);
	const priced = next.querySelectorAll(PRICED_PARTS);
	for (const [index, part] of form.element.querySelectorAll(PRICED_PARTS).entries()) part.replaceChildren(...priced[index].childNodes);
	form.mark("pricing", false);
	form.element.dispatchEvent(new Event("priced"));
}
var clock = document.querySelector("[data-remaining]");
if (clock) countDown(clock, performance.now() + Number(clock.dataset.remaining));
var form = new PayForm();
form.element.addEventListener("change", ({ target }) => {
	if (target.name === "ticket") showPrice(form);
});
form.element.addEventListener("keydown", (event) => {
	const { target } = event;
	if (event.key !== "Enter" || event.isComposing || !(target instanceof HTMLInputElement)) return;
	event.preventDefault();
	if (target.name !== "promo") form.button.click();
	else if (form.text("promo")) form.element.querySelector("button[formaction]")?.click();
});
if (form.element.dataset.client && form.amount) payInTossWindow(form, form.element.dataset.client);
else if (!document.getElementById("stripe")) form.payWith(() => form.element.submit());
if (form.element.querySelector("[name=ticket] option[selected]:not(:checked)")) showPrice(form);
keepDraft(form, Number(clock?.dataset.remaining));

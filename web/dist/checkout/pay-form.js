// src/checkout/pay-form.ts
var RETRY_MS = 2e3;
var PayForm = class {
	element = document.getElementById("pay");
	button = this.element.querySelector("button.main");
	field(name) {
		return this.element.querySelector(`[name=${name}]`);
	}
	text(name) {
		return this.field(name)?.value.trim() ?? "";
	}
	/** In major units. */
	get amount() {
		return Number(this.text("amount"));
	}
	get appliedCoupon() {
		return this.element.querySelector("[name=coupon] option[selected]")?.value ?? "";
	}
	/** All fields, or those with these names. */
	encode(...names) {
		const fields = [...new FormData(this.element)].filter(([name]) => !names.length || names.includes(name));
		return new URLSearchParams(fields.map(([name, value]) => [name, String(value)]));
	}
	/** The button works only while the shown price is right, and no payment is under way. */
	mark(state, isOn) {
		this.element.toggleAttribute(`data-${state}`, isOn);
		this.updateButton();
	}
	/** A venue's copy of a released `pay.js` calls this too. */
	updateButton() {
		const isBusy = this.element.matches("[data-paying], [data-pricing]");
		this.button.ariaBusy = String(isBusy);
		this.button.disabled = isBusy;
	}
	/** `pay` leaves the page, or fails. */
	payWith(pay) {
		this.element.addEventListener("submit", async (event) => {
			if (event.submitter?.hasAttribute("formaction") || !["", this.text("triedPromo")].includes(this.text("promo"))) return;
			event.preventDefault();
			if (this.button.disabled) return;
			this.mark("paying", true);
			document.getElementById("problem")?.toggleAttribute("hidden", true);
			try {
				await pay();
			} catch (error) {
				this.mark("paying", false);
				showProblem(error);
			}
		});
		addEventListener("pageshow", (event) => event.persisted && this.mark("paying", false));
	}
};
/** Repeats a request while the shop or its proxy says that it cannot answer yet. The form keeps what is typed meanwhile. */
async function fetchWithRetries(address, options) {
	for (;;) {
		const answer = await fetch(address, options).catch(() => null);
		if (answer && answer.status !== 502 && !answer.headers.has("retry-after")) return answer;
		await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
	}
}
/** An error with a code has words for buyers. For others, the page has its own. */
function showProblem(error) {
	const { code, message } = error ?? {};
	const problem = document.getElementById("problem");
	if (!problem) return;
	problem.dataset.general ??= problem.textContent ?? "";
	problem.textContent = code && message || problem.dataset.general;
	problem.hidden = code === "USER_CANCEL";
}
export { PayForm, fetchWithRetries, showProblem };

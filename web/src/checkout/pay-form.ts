// The checkout's form. Its state is kept in the page, because a venue may have replaced one of the two scripts that share it.

const RETRY_MS = 2_000;

export class PayForm {
  readonly element = document.getElementById("pay") as HTMLFormElement;
  readonly button = this.element.querySelector("button.main") as HTMLButtonElement;

  field(name: string): HTMLInputElement | null {
    return this.element.querySelector(`[name=${name}]`);
  }

  text(name: string): string {
    return this.field(name)?.value.trim() ?? "";
  }

  /** In major units. */
  get amount(): number {
    return Number(this.text("amount"));
  }

  get appliedCoupon(): string {
    return this.element.querySelector<HTMLOptionElement>("[name=coupon] option[selected]")?.value ?? "";
  }

  /** All fields, or those with these names. */
  encode(...names: string[]): URLSearchParams {
    const fields = [...new FormData(this.element)].filter(([name]) => !names.length || names.includes(name));
    return new URLSearchParams(fields.map(([name, value]) => [name, String(value)]));
  }

  /** The button works only while the shown price is right, and no payment is under way. */
  mark(state: "paying" | "pricing", isOn: boolean): void {
    this.element.toggleAttribute(`data-${state}`, isOn);
    this.updateButton();
  }

  /** A venue's copy of a released `pay.js` calls this too. */
  updateButton(): void {
    const isBusy = this.element.matches("[data-paying], [data-pricing]");
    this.button.ariaBusy = String(isBusy);
    this.button.disabled = isBusy;
  }

  /** `pay` leaves the page, or fails. */
  payWith(pay: () => Promise<void> | void): void {
    this.element.addEventListener("submit", async (event: SubmitEvent): Promise<void> => {
      // The shop applies a coupon or a promo code first, and shows the new total. A code that was refused does not stop the payment.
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
    addEventListener("pageshow", (event: PageTransitionEvent) => event.persisted && this.mark("paying", false));
  }
}

/** Repeats a request while the shop or its proxy says that it cannot answer yet. The form keeps what is typed meanwhile. */
export async function fetchWithRetries(address: string, options?: RequestInit): Promise<Response> {
  for (;;) {
    const answer = await fetch(address, options).catch(() => null);
    if (answer && answer.status !== 502 && !answer.headers.has("retry-after")) return answer;
    await new Promise(resolve => setTimeout(resolve, RETRY_MS));
  }
}

/** An error with a code has words for buyers. For others, the page has its own. */
export function showProblem(error?: unknown): void {
  const { code, message } = (error ?? {}) as { code?: string; message?: string };
  const problem = document.getElementById("problem");
  if (!problem) return;
  problem.dataset.general ??= problem.textContent ?? "";
  problem.textContent = (code && message) || problem.dataset.general;
  // A buyer who has closed Toss's window knows it.
  problem.hidden = code === "USER_CANCEL";
}

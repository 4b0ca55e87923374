// Asks for the address of offers before the seat map joins a waitlist. The shop decides whether one is needed.

/** @type {(markup: string) => Promise<string | null>} */
function askForAddress(markup) {
  const dialog = document.body.appendChild(document.createElement("dialog"));
  dialog.innerHTML = markup;
  dialog.setAttribute("aria-labelledby", "waitlist-title");
  dialog.showModal();
  return new Promise(resolve => dialog.addEventListener("close", () => {
    resolve(dialog.returnValue ? /** @type {HTMLInputElement} */ (dialog.querySelector("[name=email]")).value : null);
    dialog.remove();
  }));
}

/** @type {(seatMap: HTMLElement) => Promise<boolean>} */
async function storeAddress(seatMap) {
  const body = new URLSearchParams({ buyer: seatMap.getAttribute("buyer") ?? "" });
  for (;;) {
    const answer = await fetch(`/waitlist/${seatMap.getAttribute("performance")}`, { method: "POST", body });
    if (answer.status === 204) return true;
    if (answer.status === 205) {
      // A second person at this browser has got a buyer id of their own, and needs a map for it.
      location.search = "?failure=SECOND_GUEST";
      return false;
    }
    if (!answer.ok || answer.redirected) throw new Error("the address was not stored");
    const email = await askForAddress(await answer.text());
    if (email === null) return false;
    body.set("email", email);
  }
}

document.addEventListener("earlybird-wait", event => {
  const { detail, target } = /** @type {CustomEvent<{ waitUntil(mayJoin: Promise<boolean>): void }>} */ (event);
  detail.waitUntil(storeAddress(/** @type {HTMLElement} */ (target)));
});

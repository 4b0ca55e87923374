// Asks whether the mail server has refused the address of the code, and then shows the form for another one.

/** Each question costs the node two reads, and a server refuses an address at once if at all. */
const ASK_AFTER_MS = [4_000, 20_000];

const link = /** @type {HTMLAnchorElement} */ (document.getElementById("check"));
const code = /** @type {HTMLInputElement} */ (document.querySelector("[name=code]"));

/** @type {() => Promise<void>} */
async function checkDelivery() {
  if (code.value) return;
  const page = new DOMParser().parseFromString(await (await fetch(link.href)).text(), "text/html");
  if (page.querySelector("main > .notice") && page.querySelector("[name=email]")) location.replace(link.href);
}

for (const delay of ASK_AFTER_MS) setTimeout(() => checkDelivery().catch(() => {}), delay);

// Sends a form again that the shop could not serve.

const retryForm = /** @type {HTMLFormElement} */ (document.getElementById("retry"));
const retryTimer = setTimeout(() => retryForm.submit(), 1000 * Number(retryForm.dataset.wait));
retryForm.addEventListener("submit", () => clearTimeout(retryTimer));

// The page of an order that awaits a bank transfer. It copies the account number, and reloads only for news.

const LOOK_EVERY_MS = 10_000;
const copyButton = document.getElementById("copy");
const accountNumber = document.getElementById("account-number");

if (copyButton && accountNumber) {
  copyButton.hidden = false;
  copyButton.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(accountNumber.textContent);
      copyButton.textContent = copyButton.dataset.copied ?? "";
    } catch {
      // The browser of a messenger may refuse the clipboard. The buyer can then copy the selection.
      getSelection()?.selectAllChildren(accountNumber);
    }
  });
}

async function lookForNews() {
  if (document.hidden) return;
  const response = await fetch(location.href).catch(() => null);
  if (!response?.ok) return;
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  const hasNews = ["h1", "#account-number"].some(
    part => page.querySelector(part)?.textContent !== document.querySelector(part)?.textContent,
  );
  if (hasNews) location.reload();
}

setInterval(lookForNews, LOOK_EVERY_MS);
// The buyer returns from the bank's app.
document.addEventListener("visibilitychange", lookForNews);

// The page with the waiting room: sessions come from the backend, and an admitted buyer goes on to the seats.

const room = /** @type {HTMLElement} */ (document.querySelector("earlybird-waiting-room"));

/** @type {(event: Event) => string} */
const readPerformance = event => /** @type {CustomEvent<{ performance: string }>} */ (event).detail.performance;

room.addEventListener("earlybird-token", async () => {
  // The element asks again if no token comes.
  const response = await fetch(`/session/${room.getAttribute("performance")}`).catch(() => null);
  // The buyer has to sign in again.
  if (response?.redirected) return location.reload();
  if (!response?.ok) return;
  const { buyer, token } = await response.json();
  room.setAttribute("buyer", buyer);
  room.setAttribute("token", token);
});
// A reload keeps the selected date.
room.addEventListener("earlybird-date", event => history.replaceState(null, "", `/queue/${readPerformance(event)}`));
// Replaces the page, or the back button would lead straight to the seats again.
room.addEventListener("earlybird-admitted", event => location.replace(`/${readPerformance(event)}`));

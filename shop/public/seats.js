// The page with the seat map: sessions come from the backend, and what is held is paid for on a page of its own.

import "./waitlist.js";

const map = document.querySelector("earlybird-seat-map");
map.addEventListener("earlybird-token", async () => {
  const response = await fetch(`/session/${map.getAttribute("performance")}`);
  // The buyer has to sign in again.
  if (response.redirected) return location.reload();
  if (!response.ok) return;
  const { buyer, token, lastsS } = await response.json();
  // Somebody else may have logged in since the page was opened.
  map.setAttribute("buyer", buyer);
  map.setAttribute("token-lasts", lastsS);
  map.setAttribute("token", token);
});
map.addEventListener("earlybird-pay", event => location.assign(`/pay/${event.detail.hold}`));
map.addEventListener("earlybird-not-admitted", () => location.assign(`/queue/${map.getAttribute("performance")}`));

// Counts down the time in which a buyer from the waiting room can reserve seats.

const seatMap = /** @type {HTMLElement} */ (document.querySelector("earlybird-seat-map"));
const turn = /** @type {HTMLElement} */ (document.querySelector(".turn"));
const [running, over] = turn.querySelectorAll("p");
const timer = /** @type {HTMLElement} */ (running.querySelector("b"));

/** @type {(timeLeftMs: number) => Promise<void>} */
async function countDown(timeLeftMs) {
  const end = performance.now() + timeLeftMs;
  while (performance.now() < end) {
    const seconds = Math.ceil((end - performance.now()) / 1000);
    timer.textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
    await new Promise(resolve => setTimeout(resolve, 250));
  }
  // A pause of the sale extends the time.
  const response = await fetch(`/turn/${seatMap.getAttribute("performance")}`).catch(() => null);
  const answer = await response?.json().catch(() => null);
  if (answer?.timeLeftMs > 0) return countDown(answer.timeLeftMs);
  running.hidden = true;
  // Without an answer, the turn may go on. The seat map learns the truth when the buyer reserves.
  over.hidden = answer?.timeLeftMs !== 0;
}

if (!running.hidden) void countDown(Number(turn.dataset.timeLeft));

// A hold has its own clock, and paying needs no admission.
seatMap.addEventListener("earlybird-change", event => {
  turn.hidden = /** @type {CustomEvent<{ hold: string | null }>} */ (event).detail.hold !== null;
});

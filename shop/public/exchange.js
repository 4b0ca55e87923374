// The page on which new seats are picked: the form follows the seat map's selection.

const map = /** @type {HTMLElement} */ (document.querySelector("earlybird-seat-map"));
const field = /** @type {HTMLInputElement} */ (document.querySelector("#exchange [name=new]"));
const button = /** @type {HTMLButtonElement} */ (document.querySelector("#exchange button"));

map.addEventListener("earlybird-pick", event => {
  const { seats } = /** @type {CustomEvent<{ seats: number[] }>} */ (event).detail;
  field.value = seats.join(" ");
  button.disabled = seats.length !== Number(map.getAttribute("pick-max"));
});

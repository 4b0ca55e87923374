import { h } from "../element/dom";

/** A button that says by `data-do` what it does. */
export const button = (does: string, text: string, attributes: Record<string, string | number | boolean | undefined> = {}) =>
  h("button", { type: "button", "data-do": does, "data-key": does, ...attributes }, text);

/** Calls `run` with the data of each pressed `button` in `part`. The second half of a double click is ignored: it may land on a new button. */
export function onPress(part: HTMLElement, run: (does: string, id: string) => void): void {
  part.addEventListener("click", event => {
    const pressed = (event.target as Element).closest<HTMLElement>("[data-do]");
    if (!pressed?.dataset.do) return;
    // Parts may be nested.
    event.stopPropagation();
    if (event.detail > 1) return;
    run(pressed.dataset.do, pressed.dataset.id ?? "");
    // Keyboard users need a new focus if the button is gone or disabled.
    if (!pressed.isConnected || pressed.matches(":disabled")) (part.querySelector<HTMLElement>("[data-do=keep], [autofocus]") ?? part).focus({ preventScroll: true });
  });
}

// A table whose cells know their heading, so that a narrow screen can show each row as a list.

import { h } from "../element/dom";

export function describeTable(name: string, heads: string[], rows: HTMLElement[], totals: HTMLElement[] = []): HTMLElement {
  for (const row of [...rows, ...totals]) {
    for (const [index, cell] of [...row.children].entries()) cell.setAttribute("data-label", heads[index]);
  }
  return h("div", { class: "scroll stacks", tabindex: 0, role: "region", "aria-label": name, "data-key": name },
    h("table", {}, h("thead", {}, h("tr", {}, heads.map((text, index) => h(text ? "th" : "td", { class: rows[0]?.children[index]?.matches(".words") && "words" }, text)))), h("tbody", {}, rows), totals.length > 0 && h("tfoot", {}, totals)));
}

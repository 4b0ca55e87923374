// A button that opens a short form, whose request is sent once.

import { h, update } from "../element/dom";
import { button, onPress } from "./controls";
import { type FormReader, readForm } from "./form";
import { words } from "./format";
import { Sender } from "./sender";

export interface PanelTask<Context> {
  title: string;
  /** The label of the button that sends the form. */
  action: string;
  /** Reads what the form needs, when it is opened. */
  open(): Promise<Context>;
  describe(context: Context): (HTMLElement | false)[];
  /** Reads the form, and returns the request. That returns what the panel shows afterwards. */
  prepare(form: FormReader, context: Context): (requestId: string) => Promise<HTMLElement>;
}

export function createPanel<Context>(key: string, task: PanelTask<Context>): HTMLElement {
  const element = h("div", { class: "setting", "data-key": key, tabindex: -1 });
  let form: HTMLElement | null = null;
  let result: HTMLElement | null = null;
  const render = (): void => {
    const status = h("div", { role: "status", "data-key": "result", hidden: !result }, result?.cloneNode(true));
    update(element, [form ?? button("open", task.title), sender.describe(), status]);
  };
  const sender = new Sender(render);
  const open = async (): Promise<void> => {
    const context = await task.open();
    const opened = h("form", { class: "asked", "data-key": "form" },
      h("h2", {}, task.title), task.describe(context), h("div", { class: "acts" }, h("button", { class: "main" }, task.action), button("close", words.keep))) as HTMLFormElement;
    opened.addEventListener("submit", event => {
      event.preventDefault();
      const request = readForm(opened, reader => task.prepare(reader, context));
      if (!request) return;
      void sender.run(async requestId => {
        result = await request(requestId);
        form = null;
        element.focus();
      });
    });
    [form, result] = [opened, null];
    render();
    opened.querySelector("input")?.focus();
  };
  onPress(element, does => {
    sender.dismiss();
    if (does === "open") void sender.run(open);
    if (does === "retry") void sender.retry();
    if (does === "close") form = null;
    render();
  });
  render();
  return element;
}

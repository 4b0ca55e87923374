// The data that all parts of the door page share.

import type { Scanner } from "../../api/earlybird/v1/check_ins_pb.js";
import { h } from "../element/dom";
import type { Sale } from "../element/sale";
import type { ConsoleApi } from "./api";
import { button } from "./controls";
import { words } from "./format";
import type { SeatNames } from "./seat-names";
import type { Sender } from "./sender";

export interface DoorContext {
  api: ConsoleApi;
  sale: Sale;
  names: SeatNames;
  /** As last read. */
  scanners: Scanner[];
  /** Reads the page again after a change. Never fails. */
  refresh(): Promise<void>;
}

/** A question with the buttons `confirm` and `keep`, and any others between them. A locked sender would drop the confirmation. */
export const describeQuestion = ({ isLocked }: Sender, question: string, yes: string, ...others: HTMLElement[]): HTMLElement =>
  h("div", { class: "asked", "data-key": "asked" },
    h("p", { role: "alert" }, question), h("div", { class: "acts" }, button("confirm", yes, { class: "bad", disabled: isLocked }), others, button("keep", words.keep)));

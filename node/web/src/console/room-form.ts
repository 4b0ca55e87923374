// The form with the settings of a waiting room, for a new room and for an existing one.

import type { MessageInitShape } from "@bufbuild/protobuf";
import { durationFromMs, type Timestamp, timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { WaitingRoom, WaitingRoomSchema } from "../../api/earlybird/v1/waiting_rooms_pb.js";
import { h, update } from "../element/dom";
import { fromLocal, toLocal, toMs } from "../time";
import { button, onPress } from "./controls";
import { BROWSER_ZONE as TIME_ZONE, roomWords as text, words } from "./format";
import { Sender } from "./sender";

const MINUTE_MS = 60_000;
const ADMISSION_MINUTES = { usual: 10, max: 1_440 };

export interface RoomInput {
  /** Empty for an existing room. */
  id: string;
  waitingRoom: MessageInitShape<typeof WaitingRoomSchema>;
  /** The fields that the operator has changed. The form shows no seconds, so an untouched time must not be sent. */
  paths: string[];
}

export class RoomForm {
  readonly element = h("div", { class: "setting", "data-key": "form", tabindex: -1 });
  /** Built once when it is opened, so that typed text survives each render. */
  private form: HTMLElement | null = null;
  private readonly sender = new Sender(() => this.render());

  /** `current` returns the room to edit. Without it, the form creates a room. */
  constructor(save: (input: RoomInput) => Promise<void>, private readonly current?: () => WaitingRoom) {
    onPress(this.element, does => {
      this.sender.dismiss();
      if (does === "retry") void this.sender.retry();
      else this.form = does === "open" ? describeForm(current?.()) : null;
      this.render();
    });
    this.element.addEventListener("input", event => (event.target as HTMLInputElement).setCustomValidity(""));
    this.element.addEventListener("submit", event => {
      event.preventDefault();
      const input = readForm(event.target as HTMLFormElement);
      if (!input) return;
      void this.sender.run(async () => {
        await save(input);
        this.form = null;
        this.element.focus();
      });
    });
    this.render();
  }

  private render(): void {
    update(this.element, [this.form ?? button("open", this.current ? text.edit : text.create), this.sender.describe()]);
  }
}

function describeForm(room?: WaitingRoom): HTMLElement {
  const field = (name: string, label: string, value = "", attributes = {}) => h("label", {}, label, h("input", { name, value, autocomplete: "off", ...attributes }));
  const time = (name: string, label: string, value?: Timestamp) => field(name, label, value && toLocal(toMs(value)), { type: "datetime-local" });
  const minutes = toMs(room?.admissionTtl) / MINUTE_MS || ADMISSION_MINUTES.usual;
  return h("form", { class: "asked", "data-key": "fields" },
    h("div", { class: "fields" },
      !room && field("id", text.id, "", { required: true, maxlength: 63, pattern: "[a-z]([a-z0-9\\-]*[a-z0-9])?", autofocus: true }),
      field("display_name", text.name, room?.displayName, { maxlength: 200, autofocus: Boolean(room) }),
      time("open_time", text.openTime, room?.openTime),
      time("draw_time", text.drawTime, room?.drawTime),
      field("grades", text.grades, room?.grades.join(", ")),
      field("admission_ttl", text.admissionMinutes, String(minutes), { type: "number", required: true, min: 0.01, max: ADMISSION_MINUTES.max, step: "any" })),
    h("p", { class: "hint" }, text.timesIn(TIME_ZONE)),
    h("div", { class: "acts" }, h("button", { class: "main" }, room ? words.save : text.createNow), button("close", words.keep)));
}

/** Returns null, and shows the cause at its field, if a time does not exist. */
function readForm(form: HTMLFormElement): RoomInput | null {
  const inputs = [...form.querySelectorAll("input")];
  const read = (name: string): string => inputs.find(input => input.name === name)?.value.trim() ?? "";
  const skipped = inputs.find(({ type, value }) => type === "datetime-local" && value && fromLocal(value) === null);
  if (skipped) {
    skipped.setCustomValidity(words.noSuchTime(skipped.value.replace("T", " "), TIME_ZONE));
    skipped.reportValidity();
    return null;
  }
  const readTime = (name: string) => (read(name) ? timestampFromMs(fromLocal(read(name)) as number) : undefined);
  return {
    id: read("id"),
    waitingRoom: {
      displayName: read("display_name"), openTime: readTime("open_time"), drawTime: readTime("draw_time"),
      grades: read("grades").split(",").map(grade => grade.trim()).filter(Boolean),
      admissionTtl: durationFromMs(Math.round(Number(read("admission_ttl")) * MINUTE_MS)),
    },
    paths: inputs.filter(({ value, defaultValue }) => value !== defaultValue).map(({ name }) => name),
  };
}

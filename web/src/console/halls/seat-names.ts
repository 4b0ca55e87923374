// Seats by the names that people give them: "106 C 14", or "Lower 106 C 14".

import { isStanding } from "../../hall/standing";
import type { Hall } from "../../hall/types";
import { shortNames } from "../../map/labels";
import { toNameKey, toSearchKey } from "../../names";

/** From strict to loose: a hall may have the rows "a", "A" and "Ä". */
const KEYS = [(text: string) => text.normalize("NFC"), toNameKey, toSearchKey];

export class SeatNames {
  private readonly blocks: string[];
  /** One for each of `KEYS`, built when a search first needs it. */
  private readonly indexes: SeatIndex[] = [];

  constructor(private readonly hall: Hall) {
    this.blocks = shortNames(hall.blocks);
  }

  name(seat: number): string {
    const { hall } = this;
    if (isStanding(hall, seat)) return `${this.blocks[hall.block[seat]]} ${hall.number[seat]}`;
    return `${this.blocks[hall.block[seat]]} ${hall.row[seat]} ${hall.number[seat]}`;
  }

  /** The seat of this name, all from one number to another ("106 C 10-14"), or all of a row ("106 C"). None if there is no such seat. */
  find(name: string): number[] {
    for (const [level, toKey] of KEYS.entries()) {
      this.indexes[level] ??= new SeatIndex(this.hall, this.blocks, toKey);
      const seats = this.indexes[level].find(name);
      if (seats.length) return seats;
    }
    return [];
  }
}

/** Finds seats whose names have the same key as the typed name. */
class SeatIndex {
  /** The seats of each row, by its own name and the short or the full one of its block. */
  private readonly rows = new Map<string, number[]>();

  constructor(
    private readonly hall: Hall,
    private readonly blocks: string[],
    private readonly toKey: (text: string) => string,
  ) {
    hall.blocks.forEach(({ name, rows }, block) => {
      for (const { label, first, end } of rows) {
        const row = this.normalize(`${blocks[block]} ${label}`);
        const seats = this.rows.get(row) ?? [];
        for (let seat = first; seat < end; seat++) seats.push(seat);
        this.rows.set(row, seats).set(this.normalize(`${name} ${label}`), seats);
      }
    });
  }

  find(name: string): number[] {
    const typed = this.normalize(name);
    const named =
      /^(?:block )?(.*?) ?\brow (.+?)(?: seats? (.+))?$/i.exec(typed) ?? /^(.*?) ?(\S+)열(?: (\S+)번)?$/.exec(typed);
    // The only block of seats need not be named.
    const onlyBlock = this.blocks.length - this.hall.standing.length === 1 ? this.blocks[0] : "";
    if (named) return this.findInRow(`${named[1] || onlyBlock} ${named[2]}`, named[3]);
    const words = typed.split(" ");
    // Names of blocks, rows and seats may have several words.
    for (let end = words.length - 1; end > 0; end--) {
      const [row, wanted] = [words.slice(0, end).join(" "), words.slice(end).join(" ")];
      const found = [row, `${onlyBlock} ${row}`].map(each => this.findInRow(each, wanted)).find(seats => seats.length);
      if (found) return found;
    }
    return this.findInRow(typed);
  }

  /** `row` has the name of its block before its own. */
  private findInRow(row: string, wanted?: string): number[] {
    const { number } = this.hall;
    const seats = this.rows.get(this.normalize(row)) ?? [];
    if (!wanted) return seats;
    const named = seats.find(seat => this.normalize(number[seat]) === wanted);
    if (named !== undefined) return [named];
    const [, from, to] = /^(\d+) ?[-–~] ?(\d+)$/.exec(wanted) ?? [];
    return seats
      .filter(seat => Number(number[seat]) >= Number(from) && Number(number[seat]) <= Number(to))
      .sort((a, b) => Number(number[a]) - Number(number[b]));
  }

  private normalize(name: string): string {
    return this.toKey(name)
      .trim()
      .split(/[\s,]+/)
      .join(" ");
  }
}

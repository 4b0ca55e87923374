// Seats by the names that people give them: "106 C 14", or "Lower 106 C 14".

import type { Hall } from "../hall/hall";
import { shortNames } from "../map/labels";

export class SeatNames {
  private readonly blocks: string[];
  /** The seats of each row, by its own name and the short or the full one of its block. */
  private readonly rows = new Map<string, number[]>();

  constructor(private readonly hall: Hall) {
    this.blocks = shortNames(hall.blocks);
    hall.row.forEach((label, seat) => {
      const block = hall.block[seat];
      const row = normalize(`${this.blocks[block]} ${label}`);
      const seats = this.rows.get(row);
      if (seats) seats.push(seat);
      else this.rows.set(row, [seat]).set(normalize(`${hall.blocks[block].name} ${label}`), this.rows.get(row)!);
    });
  }

  name(seat: number): string {
    const { hall } = this;
    return `${this.blocks[hall.block[seat]]} ${hall.row[seat]} ${hall.number[seat]}`;
  }

  /** The seat of this name, all from one number to another ("106 C 10-14"), or all of a row ("106 C"). None if there is no such seat. */
  find(name: string): number[] {
    const typed = normalize(name);
    const named = /^(?:block )?(.*?) ?\brow (.+?)(?: seats? (.+))?$/.exec(typed) ?? /^(.*?) ?(\S+)열(?: (\S+)번)?$/.exec(typed);
    // The only block of a hall need not be named.
    const onlyBlock = this.blocks.length === 1 ? this.blocks[0] : "";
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
    const seats = this.rows.get(normalize(row)) ?? [];
    if (!wanted) return seats;
    const named = seats.find(seat => normalize(number[seat]) === wanted);
    if (named !== undefined) return [named];
    const [, from, to] = /^(\d+) ?[-–] ?(\d+)$/.exec(wanted) ?? [];
    return seats.filter(seat => Number(number[seat]) >= Number(from) && Number(number[seat]) <= Number(to)).sort((a, b) => Number(number[a]) - Number(number[b]));
  }
}

const normalize = (name: string): string => name.toLowerCase().trim().split(/[\s,]+/).join(" ");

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
    const bare = normalize(typed.replace(/\b(block|row|seats?)\b/g, " "));
    // The only block of a hall need not be named.
    const readings = [typed, bare, ...(this.blocks.length === 1 && bare.includes(" ") ? [normalize(`${this.blocks[0]} ${bare}`)] : [])];
    return readings.map(reading => this.findInRow(reading)).find(seats => seats.length) ?? [];
  }

  private findInRow(name: string): number[] {
    const { number } = this.hall;
    const words = name.split(" ");
    // Names of blocks, rows and seats may have several words.
    for (let end = words.length - 1; end > 0; end--) {
      const seats = this.rows.get(words.slice(0, end).join(" ")) ?? [];
      const wanted = words.slice(end).join(" ");
      const named = seats.find(seat => normalize(number[seat]) === wanted);
      if (named !== undefined) return [named];
      const [, from, to] = /^(\d+) ?[-–] ?(\d+)$/.exec(wanted) ?? [];
      const between = seats.filter(seat => Number(number[seat]) >= Number(from) && Number(number[seat]) <= Number(to));
      if (between.length) return between.sort((a, b) => Number(number[a]) - Number(number[b]));
    }
    return this.rows.get(name) ?? [];
  }
}

const normalize = (name: string): string => name.toLowerCase().trim().split(/[\s,]+/).join(" ");

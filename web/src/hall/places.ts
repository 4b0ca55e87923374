// Reads `/v1/venues/{venue}/places`, which `docs/api/browsers.md` describes.

import type { RowPlaces } from "./types";

interface Names {
  numberings: string[][];
  rows: [zone: string, row: string, numbering: number][];
  wheelchair?: number[];
  companions?: [seat: number, wheelchairPlace: number][];
}

/** Throws when the bytes are something else, or too few. */
export function unpackPlaces(packed: ArrayBuffer): RowPlaces[] {
  const [nameBytes] = new Uint32Array(packed, 0, 1);
  const { numberings, rows, wheelchair = [], companions = [] } = JSON.parse(new TextDecoder().decode(new Uint8Array(packed, 4, nameBytes))) as Names;
  const count = rows.reduce((sum, row) => sum + numberings[row[2]].length, 0);
  const begin = 4 + nameBytes;
  const x = sumSteps(new Int32Array(packed, begin, count));
  const y = sumSteps(new Int32Array(packed, begin + 4 * count, count));
  const categories = new Uint16Array(packed, begin + 8 * count, count);
  const isWheelchair = new Uint8Array(count);
  for (const seat of wheelchair) isWheelchair[seat] = 1;
  const companionOf = new Int32Array(count).fill(-1);
  for (const [seat, place] of companions) companionOf[seat] = place;
  let end = 0;
  return rows.map(({ 0: zone, 1: row, 2: numbering }) => {
    const first = end;
    const seats = numberings[numbering];
    end += seats.length;
    return {
      zone, row, seats, categories: categories.subarray(first, end), x: x.subarray(first, end), y: y.subarray(first, end),
      wheelchair: isWheelchair.subarray(first, end), companionOf: companionOf.subarray(first, end),
    };
  });
}

function sumSteps(steps: Int32Array): Float32Array {
  const places = new Float32Array(steps.length);
  for (let seat = 0, hundredths = 0; seat < steps.length; seat++) {
    hundredths = (hundredths + steps[seat]) | 0;
    places[seat] = hundredths / 100;
  }
  return places;
}

// Computes a queue number as `QueueDraw` in waiting_rooms.proto specifies, so that the draw does not make every buyer call the node.

const ROUNDS = 90;

const toBytes = (value: number): number[] => [24, 16, 8, 0].map(shift => (value >>> shift) & 0xff);

const hash = async (...bytes: number[]): Promise<Uint8Array> => new Uint8Array(await crypto.subtle.digest("SHA-256", Uint8Array.from(bytes)));

/** Needs WebCrypto, which only a secure context has. `randomness` is in Base64. */
export async function computeNumber(room: string, count: number, randomness: string, arrival: number): Promise<number> {
  if (arrival > count) return arrival;
  const label = new TextEncoder().encode(`earlybird draw 1\0${room}\0`);
  const seed = await hash(...label, ...toBytes(count), ...Array.from(atob(randomness), each => each.charCodeAt(0)));
  let index = arrival - 1;
  for (let round = 0; round < ROUNDS; round++) {
    const pivot = Number(new DataView((await hash(...seed, round)).buffer).getBigUint64(0) % BigInt(count));
    const partner = (pivot + count - index) % count;
    const [coin] = await hash(...seed, round, ...toBytes(Math.max(index, partner)));
    if (coin % 2) index = partner;
  }
  return index + 1;
}

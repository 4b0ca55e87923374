// Measures the holds a second of this one process, by unary calls and through the stream, in turns.
//
//   PROGRAMS=../../target/release npm run bench [-- concurrency]

import { openNode, runAll } from "./node.mjs";

const CONCURRENCY = Number(process.argv[2] ?? 512);
const SEATS = 10_000;
const ROUNDS = 5;

const node = await openNode({ payments: false });
let sales = 0;

/** Holds every seat of new performances, each seat for another buyer. */
async function measure(via, count) {
  const names = [];
  while (names.length < count) names.push(await node.sell(`sale-${sales++}`, "arena"));
  const holds = count * SEATS;
  const [start, cpu] = [performance.now(), process.cpuUsage()];
  await runAll(holds, CONCURRENCY, async index => {
    await via.holdSeats({ performance: names[Math.floor(index / SEATS)], buyerId: `buyer-${index}`, seats: [index % SEATS] });
  });
  const { user, system } = process.cpuUsage(cpu);
  return { rate: (holds * 1000) / (performance.now() - start), cpuUs: (user + system) / holds };
}

const format = ({ rate, cpuUs }) => `${rate.toFixed(0)} holds/s (${cpuUs.toFixed(0)} µs of client CPU each)`;
try {
  console.log(`Node.js ${process.version}, ${CONCURRENCY} holds in flight. Round 0 is the warm-up.`);
  const ratios = [];
  for (let round = 0; round <= ROUNDS; round++) {
    // The stream gets more seats, so that both turns take a similar time.
    const unary = await measure(node.client.seating, 1);
    const stream = await measure(node.client.session, 5);
    if (round > 0) ratios.push(stream.rate / unary.rate);
    console.log(`round ${round}: unary ${format(unary)}, stream ${format(stream)}, ratio ${(stream.rate / unary.rate).toFixed(1)}`);
  }
  console.log(`median ratio: ${ratios.sort((a, b) => a - b)[Math.floor(ROUNDS / 2)].toFixed(1)}, retries: ${node.retries.length}`);
} finally {
  await node.close();
}

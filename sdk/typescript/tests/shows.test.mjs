// Applying and listing shows, and waiting for jobs.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { JobFailed, timestampFromDate, waitForJob } from "@earlybird/sdk";
import { openNode } from "./node.mjs";

const node = await openNode({ payments: false });
after(() => node.close());
const { client } = node;

test("a reviewed show is applied by a job, and then listed with its dates", async () => {
  const startTime = timestampFromDate(new Date("2099-05-01T19:30Z"));
  const request = {
    show: { show: { name: "shows/tosca", title: "Tosca" } },
    venue: { venue: { name: "venues/club", timeZone: "UTC" } },
    groups: [{ original: await node.sell("model"), dates: [{ isIdDerived: true, startTime }] }],
  };
  const plan = await client.productions.applyShow({ ...request, validateOnly: true });
  assert.deepEqual(plan.performances, ["performances/tosca-20990501-1930"]);
  await assert.rejects(waitForJob(client, plan.job), /starts none/);

  const { job } = await client.productions.applyShow({ ...request, planEtag: plan.planEtag });
  await waitForJob(client, job);
  const [show] = await client.shows.listShows.all({}).toArray();
  assert.deepEqual(show.dates.map(date => [date.performance, date.draft]), [[plan.performances[0], false]]);
});

test("the wait for a job that fails throws its cause", async () => {
  const performance = await node.sell("held");
  await client.seating.holdSeats({ performance, buyerId: "ann", seats: [0] });
  const job = await client.jobs.startJob({ kind: "buyer-erasure", arguments: { buyer: "ann" } });
  await assert.rejects(waitForJob(client, job), error => error instanceof JobFailed && /held/.test(error.message));
});

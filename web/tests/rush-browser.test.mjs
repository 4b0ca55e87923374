// `rush onsale --shop` must send the requests that a browser sends. Both buy through proxies that record them.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { connect, createServer as listen } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { test } from "node:test";
import { promisify } from "node:util";
import { eventually, findFreePort, PROGRAMS } from "./house.mjs";
import { openMailingShop } from "./http-browser.mjs";
import { element, findMap, page, press, visit } from "./seat-map.mjs";

const HEADERS = ["authorization", "cookie", "grpc-timeout", "origin", "x-grpc-web"];
/** Their number depends on the time that passes. */
const POLLED = /\/seats |\/v1\/waitingRooms|TakeTurn/;

async function openRecordedShop(context, { hasOneHost, streamsMax }) {
  const [port, smtpPort, log] = [await findFreePort(), await findFreePort(), []];
  const forward = (incoming, response) => {
    const { method, url, headers } = incoming;
    const path = url.split("?")[0].replace(/(performances|waitingRooms|holds|orders)\/[^/]+/g, "$1/*");
    log.push(`${method} ${path} ${headers["content-type"]?.split(";")[0] ?? ""} ${HEADERS.filter(name => headers[name])}`);
    const target = /^\/(v1\/|earlybird\.v1\.)/.test(url) ? house.browsers : `http://127.0.0.1:${port}`;
    const passOn = answer => {
      response.writeHead(answer.statusCode, answer.headers).flushHeaders();
      pipeline(answer, response, () => {});
    };
    incoming.pipe(request(target + url, { method, headers }, passOn).on("error", () => response.destroy()));
  };
  const proxies = [0, 1].map(() => createServer(forward).listen(0, "127.0.0.1"));
  await Promise.all(proxies.map(proxy => once(proxy, "listening")));
  const [url, second] = proxies.map(proxy => `http://127.0.0.1:${proxy.address().port}`);
  const nodeSettings = { EARLYBIRD_MAIL__SMTP_URL: `smtp://127.0.0.1:${smtpPort}`, EARLYBIRD_BROWSERS__SEAT_MAP_STREAMS_MAX: streamsMax };
  const house = await openMailingShop({ port, url, browsersUrl: hasOneHost ? url : second, nodeSettings });
  const relay = listen(socket => pipeline(socket, connect(house.inbox.port, "127.0.0.1"), socket, () => {}));
  context.after(async () => {
    await house.close();
    for (const server of [...proxies, relay]) server.close().closeAllConnections?.();
  });
  const takeLog = () => log.splice(0).filter((line, index, all) => !(POLLED.test(line) || line.includes("icon.svg")) || all.indexOf(line) === index).filter(line => !line.includes("/payment/")).sort();
  return {
    house,
    takeLog,
    hasSent: text => log.some(line => line.includes(text)),
    async runRush(flags) {
      const fixed = `onsale --shop ${url} --endpoint ${house.node} --smtp-listen 127.0.0.1:${smtpPort} --venue club --seats 1 --tries 1 --multi 1 --best-available 0`;
      const buyer = "--pay 1 --abandon 0 --release 0 --decline 0 --coupon 1 --duration 1s --burst 0s --presale 0s --think-time 10s";
      await promisify(execFile)(join(PROGRAMS, "rush"), `${fixed} ${buyer} ${flags}`.split(" "));
      relay.listen(smtpPort, "127.0.0.1");
      return takeLog();
    },
  };
}

/** As rush's buyers, this one comes back with an empty cache. */
async function arrive(house, performance, email) {
  await visit(`${house.url}/sign-in?next=/`);
  await house.inbox.signIn(page, email);
  await visit(`${house.url}/${performance}`, { storageState: await page.context().storageState() });
}

async function buySeat() {
  await findMap();
  await element().evaluate(map => map.press(0));
  await press("Reserve 1 seat");
  await press(/^Pay ₩/);
  await page.waitForURL(/\/pay\//);
  await page.getByRole("button", { name: /^Apply Welcome/ }).click();
  await page.waitForURL(/coupon=/);
  await page.getByLabel("Name", { exact: true }).fill("Buyer");
  await page.getByLabel("I accept the terms").check();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/orders\//);
}

test("rush queues and buys with Chromium's requests, with a stream and preflights", async context => {
  const { house, runRush, takeLog } = await openRecordedShop(context, { hasOneHost: false, streamsMax: "100" });
  const played = await runRush("--buyers 1 --room");
  const inSeconds = seconds => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + seconds) });
  const room = await house.api.waitingRooms.createWaitingRoom({ name: "waitingRooms/gala", waitingRoom: { displayName: "Gala", drawTime: inSeconds(0), tick: { nanos: 2e8 } } });
  // rush first asks whether the shop is there.
  await fetch(`${house.url}/sign-in`, { method: "POST", body: new URLSearchParams(), headers: { origin: house.url } });
  await arrive(house, await house.sellDate({ phases: [{ kind: 2, openTime: inSeconds(0), closeTime: inSeconds(3_600), waitingRoom: room.name }] }), "first@example.com");
  await buySeat();
  assert.deepEqual(played.map(line => line.replace("HoldBestAvailable", "HoldSeats")).sort(), takeLog());
});

test("rush buys and waits for a seat with Chromium's requests, with polls on one host", async context => {
  const { house, hasSent, runRush, takeLog } = await openRecordedShop(context, { hasOneHost: true, streamsMax: "0" });
  const [played, performance] = [await runRush("--buyers 2 --vip-share 1"), await house.sellDate()];
  await fetch(`${house.url}/sign-in`, { method: "POST", body: new URLSearchParams(), headers: { origin: house.url } });
  await arrive(house, performance, "first@example.com");
  await buySeat();
  await arrive(house, performance, "second@example.com");
  await findMap();
  // The buyer has chosen the seat just before it was taken.
  await element().evaluate(({ state: { buyer } }) => buyer.chosen.add(0) && buyer.holdChosen());
  await press("Join the waitlist");
  await eventually("stream of offers", () => hasSent("WatchOffers"));
  assert.deepEqual(played, takeLog());
});

// One person under several ids: signing in halfway, member imports, new addresses, and sessions that end.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { timestampFromDate } from "@earlybird/sdk";
import { eventually } from "./house.mjs";
import { HttpBrowser, importMember, openMailingShop } from "./http-browser.mjs";

let house;
before(async () => (house = await openMailingShop()));
after(() => house?.close());

const openBrowser = () => new HttpBrowser(house);
const signIn = email => openBrowser().signIn(email);
const isSignedIn = async browser => (await browser.open("account")).path === "account";
const inDays = days => timestampFromDate(new Date(Date.now() + days * 86_400_000));
const sellPhase = phase => house.sellDate({ phases: [{ kind: 2, openTime: inDays(-1), closeTime: inDays(9), ...phase }] });

test("a guest who signs in keeps the queue number and the admission, for that date only", async () => {
  const [{ api }, name, guest] = [house, "waitingRooms/lobby", openBrowser()];
  await api.waitingRooms.createWaitingRoom({ name, waitingRoom: { displayName: "Lobby", paused: true } });
  const performance = await sellPhase({ waitingRoom: name });
  const buyerId = await guest.readBuyer(performance);
  await api.waitingRooms.enterWaitingRoom({ name, buyerIds: [buyerId] });
  await guest.signIn("ann@example.com");
  assert.ok((await guest.open(`queue/${performance}`)).text.includes(buyerId));
  await api.waitingRooms.admitBuyer({ name, buyerId, performance });
  const order = await guest.buy(performance, [0], "work@example.com");
  assert.deepEqual(await (await signIn("ann@example.com")).listOrders(), [order]);
  assert.notEqual(await guest.readBuyer(await house.sellDate()), buyerId);
});

test("a guest who signs in keeps a personal code, and a member's presale uses the member", async () => {
  const [performance, guest] = [await sellPhase({ kind: 1, grades: ["fan", "gold"] }), openBrowser()];
  const codes = { parent: "accessCodeSets/fans", grade: "fan", freesWhenUnused: false, codes: ["FAN-CLUB-1"] };
  await house.api.accessCodes.createAccessCodes(codes);
  await guest.open(performance);
  await guest.open(`code/${performance}`, { code: "FAN-CLUB-1" });
  await guest.signIn("bo@example.com");
  assert.match((await guest.open(performance)).text, /FAN-CLUB-1/);
  await house.api.accessCodes.redeemAccessCode({ performance, buyerId: await guest.readBuyer(performance), code: "FAN-CLUB-1" });
  await importMember(house, "bo", "bo@example.com");
  assert.equal(await guest.readBuyer(performance), "bo");
});

test("a hold from before the sign-in becomes the account's order, and a sign-out needs no node", async () => {
  const [date, shared] = [await house.sellDate(), openBrowser()];
  const hold = await shared.hold(date, [0]);
  const order = await (await shared.signIn("cy@example.com")).pay(hold, "office@example.com");
  await house.withoutNode(() => shared.open("sign-out", {}));
  assert.deepEqual([await shared.listOrders(), (await shared.open(order)).status], [[], 404]);
  assert.doesNotMatch((await shared.open(`pay/${await shared.hold(date, [1])}`)).text, /office@|cy@/);
  assert.deepEqual(await (await signIn("cy@example.com")).listOrders(), [order]);
});

test("a corrected import, an erasure and a sign-out everywhere end sessions", async () => {
  await importMember(house, "di", "wrong@example.com");
  const [stranger, erased, lost] = [await signIn("wrong@example.com"), await signIn("ed@example.com"), await signIn("flo@example.com")];
  await importMember(house, "di", "di@example.com");
  assert.equal(await isSignedIn(stranger), false);
  await house.api.jobs.startJob({ kind: "buyer-erasure", arguments: { buyer: await erased.readBuyer(await house.sellDate()) } });
  await eventually("ended session", async () => !(await isSignedIn(erased)));
  assert.equal(await isSignedIn(lost), true);
  await (await signIn("flo@example.com")).open("account/sign-out", {});
  assert.equal(await isSignedIn(lost), false);
});

test("a new address needs its code, and leaves nothing to the next owner of the old one", async () => {
  const [gus, other] = [await signIn("old@example.com"), await signIn("old@example.com")];
  const order = await gus.buy(await house.sellDate(), [0], "old@example.com");
  const link = await house.takeLink("old@example.com");
  await gus.open("account", { buyerName: "Gus", email: "unproven@example.com" });
  assert.match((await gus.open("account/address", { code: "1" })).text, /This code is wrong/);
  await signIn("taken@example.com");
  assert.match((await gus.changeAddress("taken@example.com")).text, /has an account already/);
  await gus.changeAddress("gus@example.com");
  assert.deepEqual([await isSignedIn(gus), await isSignedIn(other), await openBrowser().canOpen(link)], [true, false, false]);
  assert.deepEqual([await (await signIn("old@example.com")).listOrders(), await (await signIn("gus@example.com")).listOrders()], [[], [order]]);
});

test("an imported member keeps the session, order, limit and application from before", async () => {
  const [{ api }, hal, ballot] = [house, await signIn("hal@example.com"), "ballots/fans"];
  const performance = await house.sellDate({ limits: { seatsPerBuyerMax: 2, seatsPerHoldMax: 2 }, allotments: [{ id: "fans", seats: [50, 51] }] });
  await api.ballots.createBallot({ name: ballot, ballot: { displayName: "Fans", performances: [performance], allotment: "fans", closeTime: inDays(9) } });
  const { category } = (await api.ballots.getBallot({ name: ballot })).status.options[0];
  const apply = seats => hal.open(ballot, { seats, "choice-1": `${performance} ${category}`, buyerName: "Hal", email: "hal@example.com" });
  await apply(1);
  const order = await hal.buy(performance, [0, 1], "hal@example.com");
  await importMember(house, "1001", "hal@example.com");

  await hal.hold(await sellPhase({ kind: 1, grades: ["gold"] }), [0]);
  assert.match((await hal.open(ballot)).text, /name="withdraw"/);
  await apply(2);
  assert.deepEqual((await api.ballots.listApplications({ ballot })).applications.map(each => each.seats), [2]);
  const hold = await hal.hold(performance, [2]);
  await hal.open(`pay/${hold}`, await hal.fillCheckout(hold, "hal@example.com"));
  assert.deepEqual(await hal.listOrders(), [order]);
});

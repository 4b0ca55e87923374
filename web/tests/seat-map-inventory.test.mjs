// <earlybird-seat-map> with standing areas, companion seats, allotments, access codes and picking.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { AccessCodes } from "../api/earlybird/v1/access_codes_pb.js";
import { Allotments } from "../api/earlybird/v1/allotments_pb.js";
import { checkPage, eventually } from "./house.mjs";
import { COMPANION, FLOOR, fromNow, photograph, range, sellInventory, WHEELCHAIR } from "./inventory.mjs";
import {
  chosen, element, enterSharedHouse, hears, holdFor as hold, house, isAt, locate, page, panel, PHONE, press, rest,
  seesFree, showMap, shows, tabTo,
} from "./seat-map.mjs";

async function openInventory(terms, attributes, browser) {
  const id = await enterSharedHouse();
  await sellInventory(house, { id, ...terms });
  await showMap(attributes, browser);
}

const createCode = code => house.client(AccessCodes).createAccessCodes({
  parent: "accessCodeSets/fans", grade: "fan", codes: [code], freesWhenUnused: false, requestId: randomUUID(),
});

/** The map ignores a press on a seat until the node has answered. */
async function release() {
  await press("Release seats");
  await eventually("release", () => element().evaluate(map => !map.state.buyer.isBusy));
}

const click = async seat => page.mouse.click(...(await locate(seat)));
const held = async () =>
  (await house.seating.listHolds({ parent: house.performance, buyerId: "ann" })).holds.flatMap(({ seats }) => seats);
const entryNumbers = () => panel().locator(".entry div:last-child dd").allTextContents();
const lastPick = () => page.evaluate(() => window.told.findLast(([name]) => name === "pick")?.[1].seats);
const FAN_CLUB = { id: "fan-club", displayName: "Fan club", seats: [0, 1, ...range(FLOOR, 10)], grades: ["fan"] };

test("a buyer presses a standing area, chooses a quantity and gets entry numbers", async () => {
  await openInventory();
  await hold("bob", [FLOOR]);
  await click(FLOOR);
  await panel().getByRole("button", { name: /Floor.*199 left.*₩40,000/ }).waitFor();
  await press("More places");
  await shows("₩120,000");
  await photograph(page, "standing");
  await press("Reserve 3 standing places");
  await shows("Pay ₩120,000");
  assert.deepEqual(await entryNumbers(), ["2", "3", "4"]);
  await hears(/Floor, entry number 2\./);
  await checkPage(page);
  await photograph(page, "standing-held");
  assert.deepEqual(page.faults, []);
});

test("a standing area is reached by keyboard and from the list", async () => {
  await openInventory();
  await tabTo();
  await eventually("the floor", async () => {
    await page.keyboard.press("ArrowUp");
    return /Floor, Standing, ₩40,000, 200 left/.test(await element().locator(".spoken").textContent());
  });
  await page.keyboard.press("Enter");
  await isAt("area");
  await tabTo("Reserve 2 standing places");
  await page.keyboard.press("Enter");
  await isAt("pay");
  assert.deepEqual(await held(), [FLOOR, FLOOR + 1]);

  await showMap({ buyer: "bob" });
  await press("List");
  await element().getByRole("combobox").selectOption("1");
  await press("Choose a quantity of standing places");
  await press("Reserve 2 standing places");
  await shows("Pay ₩80,000");
  assert.deepEqual(await entryNumbers(), ["3", "4"]);
});

test("50,000 standing places are sold on a phone, in Korean, without listing them", async () => {
  await openInventory({ hasSeats: false, capacity: 50_000 }, { lang: "ko" }, PHONE);
  await shows("잔여 50,000매");
  assert.deepEqual(await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name).filter(name => name.includes("ListSeats"))), []);
  await page.touchscreen.tap(...(await locate(0)));
  await hears(/Floor, 스탠딩, 40,000원, 잔여 50,000매/);
  await checkPage(page);
  await photograph(page, "standing-only-phone");
  await element().getByRole("button", { name: "스탠딩 2매 선택 완료" }).tap();
  await shows("80,000원 결제하기");
  assert.deepEqual(await entryNumbers(), ["1", "2"]);
  assert.deepEqual(page.faults, []);
});

test("a full standing area has a waitlist, which offers a place that comes back", async () => {
  await openInventory({ capacity: 2 });
  await hold("bob", [FLOOR]);
  const { name } = await hold("cy", [FLOOR + 1]);
  await panel().getByRole("button", { name: /^Standing/ }).click();
  await shows("No places are available in this area.");
  await press("Join the waitlist");
  await panel().locator(".waiting").getByText(/^Floor.*position #1/).waitFor();
  await house.seating.releaseHold({ name, buyerId: "cy", requestId: randomUUID() });
  await shows("Buy for ₩40,000");
  assert.deepEqual(await entryNumbers(), ["2"]);
});

test("a companion seat is chosen with its wheelchair place, and refused without it", async () => {
  // So few standing places that the hall comes from `/places`.
  await openInventory({ capacity: 10 });
  await click(COMPANION);
  assert.deepEqual(await chosen(), [WHEELCHAIR, COMPANION]);
  await hears(/companion seat.*Only with wheelchair space C 1/);
  await shows("A companion seat is sold only together with its wheelchair space.");
  await click(WHEELCHAIR);
  assert.deepEqual(await chosen(), []);
  await click(WHEELCHAIR);
  await photograph(page, "companion");
  await press("Add companion seat C 2");
  await press("Reserve 2 seats");
  await shows("Pay ₩60,000");
  await release();
  await shows("Find the best 2 seats");

  await hold("bob", [WHEELCHAIR]);
  await showMap({ buyer: "cy" });
  // The map may begin with the released hold, which had both seats.
  await eventually("a taken place with a free companion seat", () => element().evaluate(
    ({ state: { sale } }, [place, companion]) => sale.states[place] !== 0 && sale.states[companion] === 0,
    [WHEELCHAIR, COMPANION],
  ));
  await click(COMPANION);
  await press("Reserve 1 seat");
  await panel().locator(".notice").getByText(/only together with its wheelchair space.*Stalls, row C, seat 1/).waitFor();
});

test("the wheelchair category gives a place with its companion seat, and a small phone keeps room for the map", async () => {
  await openInventory({ bookingFeeMinor: 1_000n }, {}, { ...PHONE, viewport: { width: 320, height: 500 } });
  const heightOf = async part => (await element().locator(part).boundingBox()).height;
  await panel().getByRole("button", { name: /^Companion/ }).click();
  await shows("A companion seat is sold only together with its wheelchair space.");
  await panel().getByRole("button", { name: /^Wheelchair/ }).click();
  await press("Find the best 2 seats");
  await shows("Pay ₩62,000");
  assert.deepEqual(await held(), [WHEELCHAIR, COMPANION]);
  assert.ok((await heightOf(".map")) >= (await heightOf(".panel")));
  const [clock, pay] = await Promise.all([".clock", ".main"].map(part => panel().locator(part).boundingBox()));
  assert.ok(clock.y >= 500 - (await heightOf(".panel")) && pay.y + pay.height <= 500, "the clock and the main button are in sight");
  await photograph(page, "wheelchair-phone");
});

test("a released companion seat is chosen alone", async () => {
  await openInventory({ companionReleaseTime: fromNow(-60) });
  await click(COMPANION);
  await press("Reserve 1 seat");
  await shows("Pay ₩30,000");
  assert.deepEqual(await held(), [COMPANION]);
});

test("an access code opens an allotment, whose seats return to it until it is released", async () => {
  await openInventory({ allotments: [FAN_CLUB] });
  await shows("210 of 222 places left");
  await click(0);
  assert.deepEqual(await chosen(), []);
  await createCode("TIDE-FAN");
  await element().evaluate(map => map.setAttribute("access-code", "tide fan"));
  await shows("set aside for: Fan club");
  await shows("222 of 222 places left");
  await rest();
  await photograph(page, "allotment");
  await page.mouse.move(...(await locate(0)));
  await element().locator(".tip").getByText("available (Fan club)").waitFor();
  await click(0);
  await click(5);
  await shows("must be reserved separately");
  await press("Reserve 1 seat");
  await shows("Pay ₩50,000");
  await release();
  await seesFree(0);

  await click(FLOOR);
  await press("Reserve 2 standing places");
  await shows("Pay ₩80,000");
  assert.deepEqual(await entryNumbers(), ["1", "2"]);
  await release();
  const allotment = { performance: house.performance, allotment: "fan-club" };
  await house.client(Allotments).releaseAllotment({ ...allotment, requestId: randomUUID() });
  await panel().locator(".allotments").waitFor({ state: "detached" });
  await seesFree(1);
  await click(1);
  await click(5);
  await press("Reserve 2 seats");
  await shows("Pay ₩100,000");
});

test("a wrong code, a used code and an allotment that opens later are explained", async () => {
  await openInventory({ allotments: [{ ...FAN_CLUB, openTime: fromNow(1_800) }] }, { "access-code": "WRONG" });
  await shows("This access code is not valid for this performance.");
  await createCode("LATE-FAN");
  await showMap({ "access-code": "LATE-FAN" });
  await shows(/Fan club\. You can book from/);
  await click(0);
  await press("Reserve 1 seat");
  await shows(/not available to you right now\. You can book from/);
  const { performance } = house;
  await house.client(AccessCodes).redeemAccessCode({ performance, buyerId: "ann", code: "LATE-FAN" });
  await showMap({ buyer: "bob", "access-code": "LATE-FAN", lang: "ko" });
  await press("2석 자동 배정");
  await shows("이미 사용된 인증 코드입니다.");
});

test("picking tells the selection, keeps to its limit and holds nothing", async () => {
  await openInventory({}, { mode: "pick", "pick-max": "2" });
  for (const seat of [4, 3, 2]) await click(seat);
  await shows("You cannot select more seats.");
  assert.deepEqual(await lastPick(), [4, 3]);
  assert.equal(await panel().locator(".main").count(), 0);
  await checkPage(page);
  await hold("bob", [4]);
  await shows("1 of 2 selected");
  assert.deepEqual(await lastPick(), [3]);
  await click(FLOOR);
  await press("Select 1 standing place");
  assert.deepEqual(await lastPick(), [3, FLOOR]);
  await photograph(page, "pick");
  assert.deepEqual(await held(), []);
  assert.deepEqual(page.faults, []);
});

test("a standing area of another price cannot be picked, and is not called sold out", async () => {
  await openInventory({}, { mode: "pick", "pick-prices": "50000" });
  await click(FLOOR);
  await shows("No places are available in this area.");
  assert.doesNotMatch(await panel().innerText(), /Sold out/);
  const painted = await element().evaluate(({ map, state }, seat) => map.skin.styleStanding(state.sale.hall.block[seat]), FLOOR);
  assert.doesNotMatch(JSON.stringify(painted), /Sold out/);
});

test("a full hall names no number, a concession has a price for anybody, and seats say when they open", async () => {
  const prices = [{ category: "R", amountMinor: 25_000n }, { category: "Wheelchair", amountMinor: 9_000n }];
  const releaseTime = { seconds: BigInt(Date.parse("2099-03-01T10:00Z") / 1000) };
  const allotments = [{ id: "late", seats: range(0, 20), releaseTime }];
  await openInventory({ ticketTypes: [{ name: "Child", prices }], allotments }, { counts: "few", "time-zone": "UTC" });
  await panel().getByRole("button", { name: /^R.*On sale from 1 Mar 2099, 10:00/ }).waitFor();
  await shows("Child from ₩25,000");
  await shows("Select your seats");
  assert.equal(await element().getByText(/\d\d left|places left|\b0 left/).count(), 0);
});

test("a seat's note is in its tip, on its ticket, in the list and in speech", async () => {
  await openInventory({ seatNotes: [{ seats: [0], text: "Behind a <pillar>" }] });
  await page.mouse.move(...(await locate(0)));
  await element().locator(".tip").getByText("Behind a <pillar>").waitFor();
  await click(0);
  await panel().locator(".ticket").getByText("Behind a <pillar>").waitFor();
  await element().evaluate(map => map.reach({ seat: 0, block: 0 }));
  await hears(/Behind a <pillar>/);
  await press("List");
  await element().getByRole("button", { name: /^Row A 1 .*Behind a <pillar>/ }).waitFor();
});

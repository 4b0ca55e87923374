// The picture of odd halls, and after what browsers and people rarely do to it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "./house.mjs";
import { element, hears, locate, open, openBlockOf, page, readPicture, rest, shows } from "./seat-map.mjs";

test("the map is painted anew when the browser has lost its pixels, or has more of them", async () => {
  // No other test uses this device, whose density changes.
  await open({ browser: { deviceScaleFactor: 1 } });
  await rest();
  const before = await readPicture();
  // As after a reset of the graphics card, which this browser does not use.
  await element().evaluate(({ map: { layers } }) => {
    for (const canvas of [layers.easels[0].element, layers.whole.canvas]) {
      canvas.getContext("2d").reset();
      canvas.dispatchEvent(new Event("contextrestored"));
    }
  });
  await eventually("picture", async () => before.equals(await readPicture()));

  const session = await page.context().newCDPSession(page);
  await session.send("Emulation.setDeviceMetricsOverride", { width: 1280, height: 800, deviceScaleFactor: 2, mobile: false });
  await element().evaluate(({ map }) => map.redraw());
  await eventually("sharper picture", () => element().evaluate(({ map }) => map.layers?.density === 2));
});

test("the hall cannot be dragged out of sight", async () => {
  await open();
  for (let drags = 0; drags < 3; drags++) {
    await page.mouse.move(100, 100);
    await page.mouse.down();
    await page.mouse.move(800, 700);
    await page.mouse.up();
  }
  const corner = await element().evaluate(({ map: { size, view }, state: { sale: { hall: { box } } } }) =>
    [((box[0] - view.x) * view.scale) / size.width, ((box[1] - view.y) * view.scale) / size.height]);
  assert.ok(corner.every(part => part > 0.4 && part < 0.7), `its corner is at ${corner}`);
});

test("a plan whose seats are all on one spot can be sold", async () => {
  const change = ({ zones }) => {
    for (const each of zones.flatMap(zone => [zone, ...zone.rows, ...zone.rows.flatMap(row => row.seats)])) each.position = { x: 0, y: 0 };
    for (const zone of zones) zone.areas = [];
  };
  await open({ change });
  await shows("seats left");
  await rest();
  assert.equal(await element().evaluate(({ map }) => map.layers.enlargement), 1);
  assert.deepEqual(page.faults, []);
});

test("tiles of a hall far from the origin of its plan lie side by side", async () => {
  await open({ change: ({ zones }) => zones.forEach(zone => (zone.position.x += 900_000)) });
  const overlaps = await element().evaluate(({ map: { layers }, state: { sale: { hall } } }) => {
    layers.draw({ scale: 50, x: hall.x[0], y: hall.y[0] }, false, Infinity);
    const places = [...layers.exact.element.children].map(tile => JSON.stringify(tile.getBoundingClientRect()));
    return places.length - new Set(places).size;
  });
  assert.equal(overlaps, 0);
});

test("a long drag uses the same few canvases, and leaves the picture that is painted anew", async () => {
  await open({ plan: "arena" });
  await openBlockOf(400);
  await rest();
  const canvases = await element().evaluate(({ map: { layers, view } }) => {
    for (let turn = 0; turn < 2 * Math.PI; turn += 0.02) layers.draw({ ...view, x: view.x + 1_500 * Math.sin(turn), y: view.y + 900 * Math.sin(2 * turn) }, true, Infinity);
    return layers.exact.element.children.length;
  });
  assert.ok(canvases <= 30, `${canvases} canvases`);
  await element().evaluate(({ map }) => map.redraw());
  await rest();
  const dragged = await readPicture();
  await element().evaluate(each => each.restyle());
  await rest();
  assert.ok(dragged.equals(await readPicture()));
});

test("there is a way back to the whole hall while its blocks are still shown", async () => {
  await open({ plan: "arena", browser: { viewport: { width: 360, height: 740 } } });
  await element().evaluate(({ map }) => map.zoomBy(1.3));
  await rest();
  assert.ok(await element().evaluate(({ map }) => map.showsBlocks));
  await shows("All blocks");
  assert.ok(await element().locator(".bar").evaluate(bar => bar.scrollWidth <= bar.clientWidth));
  await element().getByRole("button", { name: "All blocks" }).click();
  await eventually("whole hall", () => element().evaluate(({ map }) => map.showsHall));
});

test("the bar names the block that the wheel has led to", async () => {
  await open({ plan: "arena" });
  const name = await element().evaluate(({ state: { sale: { hall } } }) => hall.blocks[hall.block[6_000]].name);
  await page.mouse.move(...(await locate(6_000)));
  for (let notch = 0; notch < 8; notch++) await page.mouse.wheel(0, -300);
  await rest();
  await element().evaluate(({ map, state: { sale: { hall } } }) => map.lookAt(...hall.blocks[hall.block[6_000]].middle));
  await element().locator(".bar").getByText(name).waitFor();
  await element().getByRole("button", { name: "List" }).focus();
  await page.keyboard.press("Tab");
  await hears(new RegExp(name));
});

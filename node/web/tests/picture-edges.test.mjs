// The picture of odd halls, and after what browsers and people rarely do to it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "./house.mjs";
import { element, open, page, readPicture, rest, shows } from "./seat-map.mjs";

test("the map is painted anew when the browser has lost its pixels, or has more of them", async () => {
  await open();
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
  await shows("places left");
  await rest();
  assert.equal(await element().evaluate(({ map }) => map.layers.enlargement), 1);
  assert.deepEqual(page.faults, []);
});

test("tiles of a hall far from the origin of its plan lie side by side", async () => {
  await open({ change: ({ zones }) => zones.forEach(zone => (zone.position.x += 900_000)) });
  const overlaps = await element().evaluate(({ map: { layers }, state: { sale: { hall } } }) => {
    layers.draw({ scale: 50, x: hall.x[0], y: hall.y[0] }, false, Infinity);
    const places = [...layers.exact.element.children].map(tile => `${tile.offsetLeft} ${tile.offsetTop}`);
    return places.length - new Set(places).size;
  });
  assert.equal(overlaps, 0);
});

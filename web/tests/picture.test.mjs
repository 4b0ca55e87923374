// What is on the screen. The map keeps its tiles and paints those again in which something changes, and the browser puts them together.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { PNG } from "pngjs";
import { ANIMATED } from "./browser.mjs";
import { eventually } from "./house.mjs";
import { element, house, locate, open, openBlockOf, page, readPicture, rest, seatInSight } from "./seat-map.mjs";
import { chooseSize } from "./sizes.mjs";

const block = seats => house.admin.blockSeats({ performance: house.performance, seats, requestId: randomUUID() });

/** The colour on the screen in a seat, above its number: red, green and blue. */
async function readColor(seat) {
  const [x, y] = await locate(seat);
  const unit = await page.evaluate(() => {
    const { map, state } = document.querySelector("earlybird-seat-map");
    return map.view.scale * state.sale.hall.pitch;
  });
  const picture = await page.screenshot({ clip: { x: Math.floor(x), y: Math.floor(y - unit * 0.27), width: 1, height: 1 } });
  return PNG.sync.read(picture).data.subarray(0, 3).join(" ");
}

test("a hall that has changed looks as one that is painted anew", async () => {
  await open({ plan: "arena" });
  await rest();
  const before = await readPicture();
  // Few in each tile, and some in each block, whose count changes.
  await block(Array.from({ length: 100 }, (_, index) => index * 97));
  await element().getByText("9,900 of 10,000").waitFor();
  await rest();
  const changed = await readPicture();
  assert.ok(!changed.equals(before));
  await page.evaluate(() => document.querySelector("earlybird-seat-map").restyle());
  await rest();
  assert.ok(changed.equals(await readPicture()));
});

for (const deviceScaleFactor of chooseSize([1.5], [1, 1.5])) {
  test(`a seat is seen where it is pressed after a drag, at ${deviceScaleFactor} times the density`, async () => {
    await open({ plan: "arena", browser: { deviceScaleFactor } });
    await openBlockOf(400);
    await locate(400);
    await page.mouse.move(500, 450);
    await page.mouse.down();
    await page.mouse.move(430, 410, { steps: 5 });
    await page.mouse.up();
    const seat = await seatInSight();
    const shows = (what, colors) => eventually(what, async () => colors.includes(await readColor(seat)));
    const prices = ["84 0 149", "38 83 216"];
    await shows("free seat", prices);
    await page.mouse.click(...(await locate(seat)));
    await shows("chosen seat", ["23 22 29"]);
    await page.mouse.click(...(await locate(seat)));
    await shows("seat that is free again", prices);
    await block([seat]);
    await shows("plate around a dot", ["243 243 247"]);
    assert.deepEqual(page.faults, []);
  });
}

test("a machine that paints one tile for each change still shows all of them, and gets a sharp picture", async () => {
  await open({ plan: "arena" });
  await rest();
  const { enlargement, neglected } = await page.evaluate(() => {
    const { layers, view } = document.querySelector("earlybird-seat-map").map;
    const near = { ...view, scale: view.scale * 1.3 };
    const drawFrames = count => {
      for (let frame = 0; frame < count; frame++) {
        layers.markStale(null);
        layers.draw(near, false, 0);
        // Clocks of pages are coarse.
        for (const until = performance.now() + 1; performance.now() < until; );
      }
    };
    drawFrames(40);
    const since = performance.now();
    drawFrames(40);
    return { enlargement: layers.enlargement, neglected: [...(layers.exact?.tiles.values() ?? [])].filter(tile => tile.paintedAt < since).length };
  });
  assert.deepEqual({ enlargement, neglected }, { enlargement: 1, neglected: 0 });
});

test("a zoom shows seats where they are, and as they are now", async () => {
  await open({ plan: "arena" });
  await rest();
  // Towards a seat, and then to and fro by a hair, so that the map never rests.
  await page.evaluate(() => {
    const shop = document.querySelector("earlybird-seat-map");
    const { map, state } = shop;
    const [pivot, near] = [map.locate(400), 50 / state.sale.hall.pitch];
    Object.defineProperty(map, "isMoving", { value: true });
    const zoom = () => {
      if (!shop.isConnected) return;
      map.zoomTo(map.view.scale < near ? Math.min(map.view.scale * 1.2, near) : near * 0.9999, ...pivot, false);
      requestAnimationFrame(zoom);
    };
    zoom();
  });
  const isSharp = () => page.evaluate(() => {
    const { exact, enlargement, steps } = document.querySelector("earlybird-seat-map").map.layers;
    return !exact && steps.size > 0 && enlargement <= 2;
  });
  await eventually("free seat", async () => (await isSharp()) && ["84 0 149", "38 83 216"].includes(await readColor(400)));
  await block([400]);
  await eventually("plate around a dot", async () => (await readColor(400)) === "243 243 247");
  assert.deepEqual(page.faults, []);
});

test("a window that grows shows the hall as large as it fits, and what changes in it", async () => {
  await open({ browser: { viewport: { width: 360, height: 640 } } });
  await element().evaluate(({ map }) => map.zoomBy(1.2));
  await rest();
  await page.setViewportSize({ width: 1920, height: 1080 });
  await eventually("whole hall", () => element().evaluate(({ map }) => map.size.width > 1000 && map.view.scale === map.home));
  await block([10]);
  await eventually("plate around a dot", async () => (await readColor(10)) === "243 243 247");
});

test("a zoom shows nothing that was painted for an earlier one", async () => {
  await open({ plan: "arena", browser: ANIMATED });
  await element().evaluate(({ map }) => map.zoomBy(1.8));
  await rest();
  await element().evaluate(({ map }) => map.showHall());
  await rest();
  const shown = await element().evaluate(({ map: { layers, view } }) => {
    layers.markStale(null);
    layers.draw({ ...view, scale: view.scale * 1.1 }, true, 0);
    return layers.element.querySelectorAll("canvas").length;
  });
  assert.equal(shown, 1);
});

test("two fingers that drag, and hardly zoom, have a sharp picture to the edge", async () => {
  await open({ plan: "arena" });
  await element().evaluate(({ map }) => map.zoomBy(8.2));
  await rest();
  const sharp = await element().evaluate(({ map: { layers, view } }) => {
    const frames = Array.from({ length: 90 }, (_, frame) => {
      layers.draw({ ...view, scale: view.scale * 1.003 ** frame, x: view.x + (frame * 12) / view.scale }, true, 0);
      return layers.enlargement;
    });
    return frames.filter(enlargement => enlargement < 2).length;
  });
  assert.ok(sharp > 60, `only ${sharp} of 90 frames are sharp`);
});

test("a machine that paints one tile a frame paints ahead of a drag, however many seats change", async () => {
  await open({ plan: "arena" });
  await element().evaluate(({ map }) => map.zoomBy(8.2));
  await rest();
  const blurred = await element().evaluate(({ map: { layers, view } }) => {
    const frames = Array.from({ length: 90 }, (_, frame) => {
      layers.markStale(null);
      layers.draw({ ...view, x: view.x + (frame * 12) / view.scale }, true, 0);
      return layers.enlargement;
    });
    // Nobody foresees where it begins to go.
    return frames.slice(10).filter(enlargement => enlargement > 1).length;
  });
  assert.equal(blurred, 0);
});

test("colours of a page may be in oklch(), depend on the theme, and be translucent", async () => {
  await open();
  const { ground, plate, ink } = await page.evaluate(() => {
    const shop = document.querySelector("earlybird-seat-map");
    shop.style.cssText += "--ground: oklch(1 0 0); --soft: rgb(0 0 255 / 20%); --ink: light-dark(navy, lime); transition: all 1s";
    shop.restyle();
    return shop.map.skin;
  });
  assert.deepEqual({ ground, plate, ink }, { ground: "#ffffff", plate: "#ccccff", ink: "#000080" });
});

test("the name of an area is not written over seats", async () => {
  const showFloor = async text => {
    const change = ({ zones: [{ areas, rows }] }) => {
      const [row, seat] = [rows[1].position ?? { x: 0, y: 0 }, rows[1].seats[2].position];
      const position = { x: row.x + seat.x - 80, y: row.y + seat.y - 20 };
      areas.push({ shape: "rectangle", position, rectangle: { width: 160, height: 40 }, ...(text && { text: { text, size: 24, position: { x: 80, y: 20 } } }) });
    };
    await open({ change });
    await element().getByText("seats left").first().waitFor();
    await rest();
    return page.screenshot({ clip: { x: 170, y: 120, width: 600, height: 600 } });
  };
  assert.ok((await showFloor("FLOOR")).equals(await showFloor("")));
});

test("a text without a shape is drawn, also as the last of many areas", async () => {
  const count = chooseSize(300, 10_000);
  const showText = async text => {
    const change = ({ zones: [zone, ...others] }) => {
      for (const other of others) other.areas = [];
      const at = index => ({ x: (index % 100) * 6, y: -400 + Math.floor(index / 100) * 2 });
      const pillar = index => ({ shape: "circle", position: at(index), circle: { radius: 2 } });
      const sign = (index, letters) => ({ shape: "text", position: at(index), text: { text: letters, position: { x: 0, y: 0 } } });
      const draw = (_, index) => (index % 2 ? pillar(index) : sign(index, `${index}`));
      zone.areas = [...Array.from({ length: count - 1 }, draw), sign(13_050, text)];
    };
    await open({ change });
    await element().getByText("seats left").first().waitFor();
    await rest();
    assert.equal(await element().evaluate(map => map.state.sale.hall.areas.length), count);
    assert.deepEqual(page.faults, []);
    return readPicture();
  };
  assert.ok(!(await showText("EXIT")).equals(await showText("DOOR")));
});

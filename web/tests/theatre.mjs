// A theatre in London, set up with the command line.

import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { PNG } from "pngjs";
import { PROGRAMS } from "./house.mjs";
import { openMailingShop } from "./http-browser.mjs";

export const SELLER = "Lantern & Co <Theatre>";
export const DESCRIPTION = "A storm, an <b>island</b> and *one* spell.\n\nWith one interval.";

const listRows = (zone, rows, seats, category) => [...rows].flatMap(row => Array.from({ length: seats }, (_, seat) => `${zone},${row},${seat + 1},${category}`));

function drawPicture(width, height, paint) {
  const picture = new PNG({ width, height });
  for (let at = 0; at < width * height; at++) picture.data.set(paint((at % width) / width, at / width / height), at * 4);
  return PNG.sync.write(picture);
}

/** London's clocks go forward on 29 March 2099. All shows start at one time, so each has its own hall. */
export const writeSale = (id, { title = "The Tempest", terms = "", more = "", code = `${id}10`, poster = "poster.png" } = {}) => `
[venue]
id = "main-${id.replace("--", "-")}"
display_name = "Main House"
time_zone = "Europe/London"
seating_plan = "hall.csv"
[show]
id = "${id}"
title = "${title}"
description = ${JSON.stringify(DESCRIPTION)}
poster = "${poster}"
running_time = "2h"
[[performances]]
id = "${id}-1"
display_name = "${title}"
start_time = 2099-03-21 19:30
currency_code = "GBP"
prices = [{ category = "Premium", amount_minor = 32_00 }, { category = "Upper", amount_minor = 20_00 }]
ticket_types = [{ name = "Senior", prices = [{ category = "Premium", amount_minor = 24_00 }] }]
booking_fee_minor = 1_50
tax_rates = [{ name = "VAT", basis_points = 2_000 }]
phases = [{ kind = "GENERAL", open_time = 2020-01-01 00:00, close_time = "start" }]
limits = { seats_per_hold_max = 50, seats_per_buyer_max = 50 }
refund_policy = { close_time = "1day before start" }
allotments = [{ id = "house", grades = ["friend"], seats = [{ zone = "Circle", row = "C" }], open_time = "10h before start", release_time = "2h before start" }]
exchanges_max = 1
transfer_policy = {}
resale_policy = { only_when_sold_out = true }
return_policy = {}
${terms}
[[access_codes]]
id = "${id}"
grade = "friend"
codes = ["${id}-friend"]
buyers_max = 9
performances = ["${id}-1"]
[[campaigns]]
id = "${id}"
promo_code = "${code}"
percent_basis_points = 1_000
valid_days = 30
performances = ["${id}-1"]
${more}`;

export async function openTheatre(settings) {
  const house = await openMailingShop(settings);
  const write = (name, content) => writeFile(join(house.folder, name), content);
  const ctl = (...args) => promisify(execFile)(join(PROGRAMS, "earlybirdctl"), ["--endpoint", house.node, "--yes", ...args], { cwd: house.folder });
  await write("hall.csv", ["zone,row,seat,category", ...listRows("Lower 106", "ABCDEF", 22, "Premium"), ...listRows("Circle", "ABC", 30, "Upper")].join("\n"));
  await write("logo.png", drawPicture(96, 96, (x, y) => [200, 120, 20, Math.hypot(x - 0.5, y - 0.5) < 0.5 ? 255 : 0]));
  await write("poster.png", drawPicture(200, 280, (x, y) => [20, 60 + 120 * y, y > 0.6 + Math.sin(x * 12) / 20 ? 200 : 110, 255]));
  const apply = text => write("sale", text).then(() => ctl("apply", "sale"));
  return {
    ...house, ctl, write, apply,
    stage: (id, options) => apply(writeSale(id, options)).then(() =>  `performances/${id}-1`),
    setProfile: () => ctl("seller", "--name", SELLER, "--postal-address", "1 Quay Street\nBristol", "--tax-number", "GB123", "--logo", "logo.png", "--colour", "#7a1f3d", "--time-zone", "Europe/London"),
    update: (name, fields, ...paths) => house.api.admin.updatePerformance({ performance: { name, ...fields }, updateMask: { paths } }),
  };
}

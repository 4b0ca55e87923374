// Serves the shop before a node that there is. All settings are variables of the environment.

import { openShop } from "./server.mjs";

const { NODE = "http://127.0.0.1:50051", BROWSERS = "http://127.0.0.1:8080", TOKEN, TOSS_CLIENT_KEY, PICTURES, TIME_ZONE, SHOP_URL, HOST, PORT = "8000" } = process.env;

const shop = await openShop({
  node: NODE, browsers: BROWSERS, token: TOKEN, tossClientKey: TOSS_CLIENT_KEY, pictures: PICTURES, timeZone: TIME_ZONE, url: SHOP_URL, host: HOST, port: Number(PORT),
});
console.log(`The shop is open: ${shop.url}`);

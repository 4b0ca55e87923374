// Serves the shop before a node that there is. All settings are variables of the environment.

import { openShop } from "./server.mjs";

const { NODE = "http://127.0.0.1:50051", BROWSERS = "http://127.0.0.1:8080", TOKEN, TOSS_CLIENT_KEY, STRIPE_KEY, STRIPE_METHODS = "card", PICTURES, TIME_ZONE, SHOP_URL, HOST, PORT = "8000" } = process.env;

// The key is written into every payment page.
if (STRIPE_KEY && !STRIPE_KEY.startsWith("pk_")) {
  console.error("STRIPE_KEY must be a publishable key, which begins with pk_. The secret key belongs to the node.");
  process.exit(1);
}
const stripe = STRIPE_KEY ? { key: STRIPE_KEY, methods: STRIPE_METHODS } : undefined;
const shop = await openShop({
  node: NODE, browsers: BROWSERS, token: TOKEN, tossClientKey: TOSS_CLIENT_KEY, stripe, pictures: PICTURES, timeZone: TIME_ZONE, url: SHOP_URL, host: HOST, port: Number(PORT),
});
console.log(`The shop is open: ${shop.url}`);

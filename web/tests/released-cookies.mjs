// Cookies, seals and link keys as the last release writes them. Browsers keep them through an upgrade.

import { createHash, createHmac } from "node:crypto";

export const SHOP_SECRET = "the secret of a shop before its upgrade";

const hash = text => createHash("sha256").update(text).digest("hex");
const encode = text => Buffer.from(text).toString("base64url");

export function signValue(purpose, value) {
  const body = encode(JSON.stringify([Date.now() + 600_000, value]));
  return `${body}.${createHmac("sha256", SHOP_SECRET).update(`${purpose} ${body}`).digest("base64url")}`;
}

export const nameGuest = secret => `guest-${hash(secret).slice(0, 20)}`;
export const sealAsGuest = (hold, secret) => hash(`checkout ${hold} ${secret}`).slice(0, 32);
export const writeSession = buyer =>
  `session=${signValue("session", { buyer, email: `${buyer}@example.com`, generation: 0 })}`;
export const writeLinks = order => `links=${hash(`${order.name} ${order.buyerId}`).slice(0, 32)}`;
export const writeCodes = (performance, code) => `codes=${encode(`${performance} ${code}`)}`;

/** Makes the account that a session of `writeSession` names, and returns its buyer id. */
export async function createAccount(api) {
  return (await api.signIn.signInWithIdentity({ issuer: "https://id.example", subject: "member" })).buyerId;
}

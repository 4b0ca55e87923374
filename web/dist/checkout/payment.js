// src/checkout/payment.ts
var ASK_EVERY_MS = 5e3;
async function leaveIfEnded() {
	if ((await fetch(location.href, { redirect: "manual" }).catch(() => null))?.type === "opaqueredirect") location.reload();
	else setTimeout(leaveIfEnded, ASK_EVERY_MS);
}
setTimeout(leaveIfEnded, ASK_EVERY_MS);

// Leaves the page of a payment once that has ended. A timed reload would interrupt a buyer who is choosing how to go on.

const ASK_EVERY_MS = 5_000;

async function leaveIfEnded(): Promise<void> {
  const answer = await fetch(location.href, { redirect: "manual" }).catch(() => null);
  if (answer?.type === "opaqueredirect") location.reload();
  else setTimeout(leaveIfEnded, ASK_EVERY_MS);
}

setTimeout(leaveIfEnded, ASK_EVERY_MS);

export {};

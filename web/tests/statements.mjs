// A relay in front of PostgreSQL that lists the statements which its clients run.

import { once } from "node:events";
import { connect, createServer } from "node:net";

/** Calls `onStatement` with the text of each `Query` and `Bind` message of one connection. */
function readMessages(socket, onStatement) {
  const prepared = new Map();
  // Only the first message has no type.
  let [rest, typeBytes] = [Buffer.alloc(0), 0];
  socket.on("data", bytes => {
    rest = Buffer.concat([rest, bytes]);
    while (rest.length >= typeBytes + 4 && rest.length >= typeBytes + rest.readUInt32BE(typeBytes)) {
      const end = typeBytes + rest.readUInt32BE(typeBytes);
      const [type, [first, second]] = [
        rest.toString("utf8", 0, typeBytes),
        rest.toString("utf8", 5, end).split("\0", 2),
      ];
      if (type === "P") prepared.set(first, second);
      if (type === "B") onStatement(prepared.get(second));
      if (type === "Q") onStatement(first);
      [rest, typeBytes] = [rest.subarray(end), 1];
    }
  });
}

export async function watchStatements(url) {
  const [target, statements] = [new URL(url), []];
  const relay = createServer({ noDelay: true }, client => {
    const server = connect({ port: target.port, host: target.hostname, noDelay: true });
    readMessages(client, text => statements.push(text.replace(/--.*/g, "").replace(/\s+/g, " ").trim()));
    for (const [from, to] of [
      [client, server],
      [server, client],
    ])
      from.on("error", () => to.destroy()).pipe(to);
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  return {
    url: Object.assign(new URL(url), { port: relay.address().port, search: "sslmode=disable" }).href,
    async listDuring(work) {
      const start = statements.length;
      await work();
      return statements.slice(start);
    },
    close: () => relay.close(),
  };
}

// A client that came through TLS or a tunnel must not carry its tokens to a plain address.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Account } from "./client/account.js";
import { Connection } from "./client/connection.js";

const store = { update: async () => {} };
const plain = ["http://10.0.0.2:8081", "http://localhost.example", "http://127.0.0.1.example"];
const safe = ["https://n3.chat.example", "http://127.0.0.2:8081", "http://[::1]:8081"];

for (const [given, wanted] of [
  ["http://localhost:8081", safe],
  ["https://chat.example", safe],
  ["http://10.0.0.1:8081", [...plain, ...safe]],
]) {
  test(`the nodes that a client of ${given} uses`, async () => {
    const account = new Account({ urls: [given], store });
    await account.rememberNodes([...plain, ...safe]);
    assert.deepEqual(account.nodes, [...wanted, given]);
    assert.deepEqual(account.endpoints.all, [given, ...wanted]);
  });
}

test("a goaway to a plain address leads back into the tunnel", async () => {
  const opened = [];
  const secondSession = new Promise((resolve) => {
    globalThis.WebSocket = class {
      constructor(url) {
        opened.push(url);
        if (opened.length === 2) resolve();
        else setImmediate(() => this.onopen());
      }

      send(text) {
        const answer = (frame) => this.onmessage({ data: JSON.stringify(frame) });
        const { op, id } = JSON.parse(text);
        if (op !== "hello") return;
        setImmediate(() => answer({ op: "welcome", id, time: Date.now(), others: plain }));
        setImmediate(() => answer({ op: "goaway", reason: "ring", url: plain[0] }));
      }

      close() {}
    };
  });
  const account = new Account({ urls: ["http://localhost:8081"], store });
  const connection = new Connection({ account, hello: {}, report: () => {} });
  connection.start();
  await secondSession;
  connection.stop();
  assert.deepEqual(opened, Array(2).fill("ws://localhost:8081/v1/socket"));
});

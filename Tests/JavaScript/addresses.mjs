// A client that came through TLS or a tunnel must not carry its tokens to a plain address.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Account } from "./client/account.js";
import { Connection } from "./client/connection.js";
import { fetchJSON } from "./client/http.js";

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

test("a client whose home is out of reach keeps its session", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const opened = [];
  globalThis.WebSocket = class {
    constructor(url) {
      opened.push(url);
      const isHome = url.startsWith("wss:");
      setImmediate(() => (isHome ? this.onclose({ code: 1006 }) : this.onopen()));
    }

    send(text) {
      const answer = (frame) => setImmediate(() => this.onmessage({ data: JSON.stringify(frame) }));
      const { op, id } = JSON.parse(text);
      if (op === "ping") answer({ op: "pong", time: Date.now() });
      if (op !== "hello") return;
      answer({ op: "welcome", id, time: Date.now(), heartbeat_ms: 30_000 });
      answer({ op: "goaway", reason: "ring", url: safe[0] });
    }

    close() {}
  };
  const account = new Account({ urls: ["http://localhost:8081"], store });
  const connection = new Connection({ account, hello: {}, report: () => {} });
  connection.start();
  for (let second = 0; second < 200; second++) {
    await new Promise((resolve) => setImmediate(resolve));
    context.mock.timers.tick(1000);
  }
  connection.stop();
  assert.deepEqual(opened, ["ws://localhost:8081/v1/socket", "wss://n3.chat.example/v1/socket"]);
});

test("no password or token goes to a node that refuses plain text", async (context) => {
  const asked = [];
  let isTrusted = false;
  context.mock.method(globalThis, "fetch", async (url) => {
    asked.push(url);
    if (isTrusted) return Response.json({});
    return Response.json({ code: "not_allowed", retry: "no" }, { status: 403 });
  });
  const logIn = (node) => fetchJSON("POST", `${node}/v1/sessions`, { body: { password: "tea" } });
  const node = `${plain[0]}/chat`;
  await assert.rejects(logIn(node), { code: "not_allowed" });
  const own = fetchJSON("GET", `${node}/v1/users/me`, { token: "AQEA" });
  await assert.rejects(own, { code: "not_allowed" });
  assert.deepEqual(asked.splice(0), Array(2).fill(`${node}/v1/logins`));

  isTrusted = true;
  const nodes = [node, node, ...safe];
  for (const one of nodes) await logIn(one);
  assert.deepEqual(asked, [`${node}/v1/logins`, ...nodes.map((one) => `${one}/v1/sessions`)]);
});

test("a refresh goes on to the next node if one refuses plain text", async (context) => {
  const [refusing, trusting] = ["http://10.0.0.8:8081", "http://10.0.0.9:8081"];
  context.mock.method(globalThis, "fetch", async (url) =>
    url.startsWith(trusting)
      ? Response.json({ token: "new" })
      : Response.json({ code: "not_allowed", retry: "no" }, { status: 403 }),
  );
  const saved = { ...store, get: async () => ({ refresh: "old" }) };
  const account = new Account({ urls: [refusing, trusting], store: saved });
  await account.refresh();
  assert.equal(account.token, "new");
});

// A server's deletion of a chat succeeds although the answer to its first request is lost.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BackEnd } from "./client/back-end.js";
import { Endpoints } from "./client/endpoints.js";
import { Events } from "./client/events.js";

const nodes = ["https://n1.chat.example", "https://n2.chat.example"];

function loseAnswer() {
  throw new Error("the connection was reset");
}

function refusal(code, status) {
  return () => Response.json({ code, retry: "same" }, { status });
}

/** The first `failedCount` requests end as `fail` does, and all others get `not_found`. */
function backEnd(context, urls, failedCount, fail = loseAnswer) {
  let count = 0;
  context.mock.method(globalThis, "fetch", async () => {
    count += 1;
    if (count <= failedCount) return fail();
    return Response.json({ code: "not_found", message: "gone", retry: "no" }, { status: 404 });
  });
  const account = { hasKey: true, token: "key", endpoints: new Endpoints(urls, () => []) };
  return new BackEnd(account, { time: 0 }, new Events());
}

test("the retry at the same node finds the chat gone", async (context) => {
  await backEnd(context, nodes.slice(0, 1), 1).deleteChat("ext:order/7");
});

test("the retry at another node finds the chat gone", async (context) => {
  await backEnd(context, nodes, 1).deleteChat("ext:order/7");
});

test("a chat that is missing at the first request is an error", async (context) => {
  await assert.rejects(backEnd(context, nodes, 0).deleteChat("7"), { code: "not_found" });
});

test("the retry after an unknown outcome finds the chat gone", async (context) => {
  const proxyError = () => Response.json({}, { status: 502 });
  for (const fail of [refusal("timeout", 504), refusal("internal", 500), proxyError]) {
    await backEnd(context, nodes, 1, fail).deleteChat("7");
  }
});

test("a request that a node has refused has deleted nothing", async (context) => {
  for (const code of ["no_quorum", "not_ready", "overloaded"]) {
    const deletion = backEnd(context, nodes, 1, refusal(code, 503)).deleteChat("7");
    await assert.rejects(deletion, { code: "not_found" });
  }
});

test("a request to a node that is down has deleted nothing", async (context) => {
  const refuseConnection = () => {
    throw new TypeError("fetch failed", { cause: { code: "ECONNREFUSED" } });
  };
  const deletion = backEnd(context, nodes, 1, refuseConnection).deleteChat("7");
  await assert.rejects(deletion, { code: "not_found" });
});

test("a failed check of plain text has deleted nothing", async (context) => {
  const deletion = backEnd(context, ["http://n1.chat.example", ...nodes], 1).deleteChat("7");
  await assert.rejects(deletion, { code: "not_found" });
});

test("the retry of another deletion keeps its error", async (context) => {
  await assert.rejects(backEnd(context, nodes, 1).removeMember("7", "8"), { code: "not_found" });
});

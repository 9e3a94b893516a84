// A server's deletion of a chat succeeds although the answer to its first request is lost.
import assert from "node:assert/strict";
import { test } from "node:test";
import { BackEnd } from "./client/back-end.js";
import { Endpoints } from "./client/endpoints.js";
import { Events } from "./client/events.js";

const nodes = ["https://n1.chat.example", "https://n2.chat.example"];

/** The first `lostCount` requests get no answer, and all others `not_found`. */
function backEnd(context, urls, lostCount) {
  let count = 0;
  context.mock.method(globalThis, "fetch", async () => {
    count += 1;
    if (count <= lostCount) throw new Error("the connection was reset");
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

test("the retry of another deletion keeps its error", async (context) => {
  await assert.rejects(backEnd(context, nodes, 1).removeMember("7", "8"), { code: "not_found" });
});

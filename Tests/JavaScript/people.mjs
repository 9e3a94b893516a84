// Profiles that the cluster withholds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { pass } from "./clock.mjs";
import { Events } from "./client/events.js";
import { People } from "./client/people.js";
import { openStore } from "./client/store.js";

const DAY = 86_400_000;
const jon = { user: "7", name: "jon", avatar: "a-0123456789abcdef" };
const start = Date.now();
let skipped = 0;
Date.now = () => start + skipped + performance.now();

async function elapse(milliseconds) {
  for (let left = milliseconds; left > 0; left -= 50) {
    await new Promise(setImmediate);
    pass(50);
  }
}

/** A tab. Its cluster finds Jon by name, and gives by id only what is in `given`. */
async function open(store) {
  const [events, given, requests] = [new Events(), [], []];
  const server = {
    async call(method, path) {
      if (path.includes("name=")) return { users: [jon] };
      requests.push("ids");
      return { users: given };
    },
    request: async ({ op }) => requests.push(op),
  };
  store ??= await openStore(null);
  const people = new People({ events, store, server, link: { isOnline: true } });
  await people.restore();
  return { people, events, given, requests, store };
}

async function afterSearch() {
  const tab = await open();
  await tab.people.find("jon");
  await elapse(500);
  return tab.store;
}

test("a found profile outlasts a reload, and gives way to that of the cluster", async () => {
  const { people, events, given, store } = await open(await afterSearch());
  people.get("7");
  await elapse(500);
  assert.deepEqual(people.get("7"), jon);
  given.push({ user: "7", deleted: true });
  events.emit("status", true);
  await elapse(500);
  assert.deepEqual((await open(store)).people.list(), given);
});

test("a profile that the cluster never gives again is dropped after 90 days", async () => {
  const store = await afterSearch();
  for (const [days, expected] of [[89, jon], [2, undefined]]) {
    skipped += days * DAY;
    const { people } = await open(store);
    people.add([{ user: "1" }]);
    assert.deepEqual(people.get("7"), expected);
    await elapse(500);
    assert.equal((await store.get("people")).has("7"), Boolean(expected));
  }
});

test("a tab keeps and uses what another tab has found", async () => {
  const first = await open();
  const second = await open(first.store);
  await first.people.find("jon");
  await elapse(500);
  second.people.get("7");
  await elapse(500);
  assert.deepEqual([second.people.get("7"), (await open(first.store)).people.get("7")], [jon, jon]);
});

test("the store has the 5,000 newest profiles, also from an earlier release", async () => {
  const store = await openStore(null);
  await store.put("people", new Map([["7", jon]]));
  const { people } = await open(store);
  assert.deepEqual(people.list(), [jon]);
  await elapse(50);
  people.add(Array.from({ length: 5000 }, (_, index) => ({ user: `${100 + index}` })));
  await elapse(500);
  const stored = await store.get("people");
  assert.deepEqual([stored.size, stored.has("7")], [5000, false]);
});

for (const frame of [
  { op: "entry", chat: "1", seq: 5, from: "7" },
  { op: "receipt", user: "7", read: 4 },
  { op: "typing", user: "7" },
  { op: "signal", from: "7" },
  { op: "friend", user: "7", change: "accepted" },
]) {
  test(`${frame.op} brings the name, even if it overtakes the acceptance`, async () => {
    const { people, events, given } = await open();
    people.get("7");
    await elapse(500);
    events.emit("frame", frame);
    await elapse(500);
    assert.equal(people.get("7"), undefined);
    given.push(jon);
    await elapse(2000);
    assert.equal(people.name("7"), "jon");
  });
}

test("drawing, deliveries and reading an entry again cause no requests", async () => {
  const { people, events, requests } = await open();
  const users = Array.from({ length: 50 }, (_, index) => `${index + 2}`);
  for (let round = 0; round < 20; round += 1) {
    events.emit("entries read", [{ chat: "1", seq: 1, from: "2", users }]);
    events.emit("frame", { op: "receipt", user: "7", delivered: round });
    for (const user of users) people.get(user);
    await elapse(500);
  }
  assert.deepEqual(requests, ["ids", "get"]);
});

test("a flood of frames causes one request in two seconds, and then none", async () => {
  const { people, events, requests } = await open();
  people.get("7");
  for (let round = 0; round < 200; round += 1) {
    await elapse(50);
    events.emit("frame", { op: "receipt", user: "7", read: round + 1 });
  }
  await elapse(60_000);
  assert.equal(requests.length, 1 + 5 + 2);
});

// The bounds of the pictures that a device keeps.
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { Events } from "./client/events.js";
import { openStore } from "./client/store.js";
import { StoredPictures } from "./client/stored-pictures.js";

const settle = () => new Promise(setImmediate);

async function open(name = "database") {
  const [store, events] = [Object.assign(await openStore(null), { name }), new Events()];
  const pictures = new StoredPictures({ store, events });
  async function add(id, size, type = "image/png") {
    pictures.add(id, 0, { size, type, arrayBuffer: async () => new ArrayBuffer(1) });
    await settle();
  }
  return { pictures, events, add, count: async () => (await store.list("picture/")).length };
}

test("a picture stays for a day", async () => {
  const { pictures, events, add, count } = await open();
  await add("a", 1);
  const blob = await pictures.get("a", 0);
  assert.deepEqual([blob.type, blob.size, await pictures.get("a", 9)], ["image/png", 1, undefined]);
  const tomorrow = Date.now() + 86_400_000;
  mock.method(Date, "now", () => tomorrow);
  assert.equal(await pictures.get("a", 0), undefined);
  events.emit("status", true);
  await settle();
  assert.equal(await count(), 0);
});

test("a deleted picture goes at once", async () => {
  const { pictures, add, count } = await open();
  for (const id of ["a", "ab"]) await add(id, 1);
  await pictures.delete("a");
  assert.deepEqual([await count(), await pictures.get("a", 0)], [1, undefined]);
});

test("the oldest pictures go beyond 64 MiB or 500 pictures", async () => {
  for (const [size, kept] of [[4 << 20, 16], [1, 500]]) {
    const { pictures, add, count } = await open();
    for (let id = 0; id <= kept; id += 1) await add(id, size);
    assert.deepEqual([await count(), await pictures.get(0, 0)], [kept, undefined]);
  }
});

test("other files, large pictures and a client without a database store nothing", async () => {
  const [browser, program] = [await open(), await open(null)];
  await browser.add("a", 1, "application/octet-stream");
  await browser.add("b", (4 << 20) + 1);
  await program.add("c", 1);
  assert.deepEqual([await browser.count(), await program.count()], [0, 0]);
});

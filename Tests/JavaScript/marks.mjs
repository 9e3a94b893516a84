// Which marks go as frames and which as calls, with a simulated clock.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Events } from "./client/events.js";
import { Marks } from "./client/marks.js";
import { pass } from "./clock.mjs";

/** @type {(chat: string, delivered: number) => object} */
const frame = (chat, delivered) => ({ op: "mark", chat, delivered });
/** @type {(chat: string, body: object) => object} */
const call = (chat, body) => ({ path: `/v1/chats/${chat}/marks`, body });

function reader() {
  /** @type {object[]} */
  const sent = [];
  const record = (/** @type {object} */ one) => sent.push(JSON.parse(JSON.stringify(one)));
  const events = new Events();
  const link = { isOnline: true, isHolder: true, hasSocket: true, notify: record };
  /** @type {{call: (method: string, path: string, body: object) => Promise<unknown>}} */
  const server = { call: async (method, path, body) => record({ path, body }) };
  const marks = new Marks({ events, link, server });

  /** Resolves to what the client sends in this time. It sends once in each second. */
  async function sentIn(seconds = 5) {
    for (let second = 0; second < seconds; second++) {
      pass(1000);
      await new Promise(setImmediate);
    }
    return sent.splice(0);
  }

  return { marks, link, events, sentIn, reconnect: () => events.emit("status", true) };
}

test("a delivery alone goes as a frame", async () => {
  const { marks, sentIn } = reader();
  marks.markDelivered("1", 6);
  marks.markDelivered("1", 7);
  marks.markDelivered("2", 8);
  assert.deepEqual(await sentIn(), [frame("1", 7), frame("2", 8)]);
});

test("a read is a call, which carries the delivery if it is about the whole chat", async () => {
  const { marks, sentIn } = reader();
  for (const chat of ["1", "2"]) marks.markDelivered(chat, 7);
  for (const place of ["1", "2/0"]) marks.markRead(place, 5);
  const calls = [call("1", { read: 5, delivered: 7 }), call("2", { read: 5, threads: false })];
  assert.deepEqual(await sentIn(), [...calls, frame("2", 7)]);
  assert.equal(marks.read.size, 0);
});

test("each new session repeats a frame, until a call has confirmed its position", async () => {
  const { marks, sentIn, reconnect } = reader();
  marks.markDelivered("1", 7);
  assert.deepEqual(await sentIn(), [frame("1", 7)]);
  for (let session = 0; session < 2; session++) {
    reconnect();
    assert.deepEqual(await sentIn(), [frame("1", 7)]);
  }
  marks.markRead("1", 5);
  assert.deepEqual(await sentIn(), [call("1", { read: 5, delivered: 7 })]);
  reconnect();
  assert.deepEqual(await sentIn(), []);
});

test("a polled session makes calls, also for the frames of an earlier socket", async () => {
  const { marks, link, sentIn, reconnect } = reader();
  marks.markDelivered("1", 7);
  assert.deepEqual(await sentIn(), [frame("1", 7)]);
  link.hasSocket = false;
  reconnect();
  marks.markDelivered("2", 8);
  assert.deepEqual(await sentIn(), [call("2", { delivered: 8 }), call("1", { delivered: 7 })]);
  reconnect();
  assert.deepEqual(await sentIn(), []);
});

test("twelve frames are repeated, six in a second and behind new marks", async () => {
  const { marks, sentIn, reconnect } = reader();
  const chats = Array.from({ length: 30 }, (_, index) => String(index));
  for (const chat of chats) marks.markDelivered(chat, 7);
  assert.equal((await sentIn(10)).length, 30);
  reconnect();
  const newest = chats.slice(-12).map((chat) => frame(chat, 7));
  assert.deepEqual([await sentIn(1), await sentIn()], [newest.slice(0, 6), newest.slice(6)]);
  reconnect();
  marks.markDelivered("29", 8);
  // This mark displaces the oldest one, whose repeat is due in the same second.
  marks.markDelivered("30", 9);
  assert.deepEqual(await sentIn(), [frame("29", 8), frame("30", 9), ...newest.slice(1, -1)]);
});

test("a chat that the user has left gets no more frames", async () => {
  const { marks, events, sentIn, reconnect } = reader();
  for (const chat of ["1", "2"]) marks.markDelivered(chat, 7);
  assert.equal((await sentIn()).length, 2);
  events.emit("removed", "1");
  reconnect();
  assert.deepEqual(await sentIn(), [frame("2", 7)]);
});

test("a mark waits for a session, and a reset ends its repeats", async () => {
  const { marks, link, events, sentIn, reconnect } = reader();
  link.isOnline = false;
  marks.markDelivered("1", 7);
  assert.deepEqual(await sentIn(), []);
  link.isOnline = true;
  reconnect();
  assert.deepEqual(await sentIn(), [frame("1", 7)]);
  events.emit("reset");
  reconnect();
  assert.deepEqual(await sentIn(), []);
});

// A page of history that arrives after many newer pushes must not move the window back.
import assert from "node:assert/strict";
import { Timeline } from "./client/timeline.js";

const entry = (seq) => ({ chat: 1, seq, kind: "message", digest: `${seq}` });
const frames = {};
const ignore = () => {};
let head = 1;
const request = async ({ after = 0 }) => ({ head, entries: [entry(after + 1)] });
const context = {
  events: {
    on: ignore,
    onSession: ignore,
    background: ignore,
    onFrame: (name, listener) => (frames[name] = listener),
  },
  history: { read: async () => [], add: ignore },
  server: { request },
  link: { isOnline: true },
  chats: { get: () => ({ head }) },
  expiry: { presentRun: (run) => run },
};

const timeline = new Timeline(context, 1);
await timeline.jump();
// The store is so slow that 500 messages are pushed while it reads.
context.history.read = async () => {
  while (head < 501) frames.entry(entry(++head));
  return [];
};
await timeline.loadNewer();
assert.equal(timeline.error, null);
assert.equal(timeline.entries.at(-1).seq, 501);

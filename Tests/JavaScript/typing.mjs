// Which `typing` frames go with a message, with a simulated clock.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Events } from "./client/events.js";
import { Typing } from "./client/typing.js";
import { pass } from "./clock.mjs";

for (const [milliseconds, expected] of [[490, [true, false]], [500, [true]]]) {
  test(`a message ${milliseconds} ms after typing leaves the frames ${expected}`, async () => {
    const [events, states] = [new Events(), []];
    const typing = new Typing({ events, link: { notify: (frame) => states.push(frame.on) } });
    typing.start("1");
    await new Promise(setImmediate);
    pass(milliseconds);
    events.emit("sending", "1");
    await new Promise(setImmediate);
    assert.deepEqual(states, expected);
  });
}

// The nodes' events. The routine ones of Raft are read and shown apart from the others, because one
// restart logs enough of them to fill the list.
import { clock, plural } from "./formats.js";

/** @typedef {{time: number, level: string, event?: string, group?: number}} LogEvent */

const EVENTS_LIMIT = 100;

/**
 * @param {import("./cells.js").Read} read
 * @param {string} level
 */
export async function readEvents(read, level) {
  /** @param {boolean} ofRaft */
  async function readPart(ofRaft) {
    /** @type {{events: LogEvent[]}} */
    const { events } = await read(`events?level=${level}&limit=${EVENTS_LIMIT}&raft=${ofRaft}`);
    return events;
  }
  const [others, raft] =
    await Promise.all([readPart(false), level === "info" ? readPart(true) : []]);
  return { others, raft };
}

/** @param {LogEvent[]} events The oldest first; at least one. */
export function raftSummary(events) {
  const count = (events.length < EVENTS_LIMIT ? "" : "the last ") + plural(events.length, "event");
  const groups = plural(new Set(events.map(({ group }) => group)).size, "group");
  return `Raft: ${count} of ${groups}, the newest at ${clock(events.at(-1)?.time)}`;
}

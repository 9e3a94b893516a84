import { coalesced } from "./timing.js";

/** Leaves most of the connection's rate to messages. */
const MARKS_PER_SECOND = 6;

/**
 * The user's positions that the cluster has not confirmed yet.
 *
 * A read position belongs to a place: "17" is all of chat 17, "17/0" its main column, and "17/3041"
 * one of its threads.
 */
export class Marks {
  /** Place to `seq`. */
  read = new Map();
  /** The highest marks of this client, also those that the cluster has confirmed. */
  #highest = new Map();
  #delivered = new Map();
  #context;
  #flushSoon;

  constructor(context) {
    this.#context = context;
    this.#flushSoon = coalesced(context.events, 1000, () => this.#flush());
    context.events.onSession(this.#flushSoon);
    context.events.on("reset", () => [this.read, this.#highest].forEach((map) => map.clear()));
  }

  /** Returns whether this is further than the place was marked before. */
  markRead(place, seq) {
    if (!(seq > (this.#highest.get(place) ?? 0))) return false;
    this.#highest.set(place, seq);
    this.read.set(place, Math.max(seq, this.read.get(place) ?? 0));
    this.#flushSoon();
    return true;
  }

  markDelivered(chat, seq) {
    if (!this.#context.link.isHolder) return;
    this.#delivered.set(chat, seq);
    this.#flushSoon();
  }

  async #flush() {
    if (!this.#context.link.isOnline) return;
    const places = [...new Set([...this.read.keys(), ...this.#delivered.keys()])];
    if (places.length > MARKS_PER_SECOND) this.#flushSoon();
    await Promise.all(places.slice(0, MARKS_PER_SECOND).map((place) => this.#send(place)));
  }

  async #send(place) {
    const [chat, thread] = place.split("/");
    const column = thread === "0" ? { threads: false } : thread && { thread: Number(thread) };
    const marks = { read: this.read.get(place), delivered: this.#delivered.get(place), ...column };
    try {
      await this.#context.server.call("PUT", `/v1/chats/${chat}/marks`, marks);
    } catch (error) {
      // A user has no positions in a chat that she has left, or in a thread that she cannot read.
      if (error.code !== "not_found" && error.field !== "thread") throw error;
    }
    if (this.read.get(place) === marks.read) this.read.delete(place);
    if (this.#delivered.get(place) === marks.delivered) this.#delivered.delete(place);
  }
}

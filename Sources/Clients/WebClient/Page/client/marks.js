import { coalesced } from "./timing.js";

/** Leaves most of the connection's rate to messages. */
const MARKS_PER_SECOND = 6;
/** A broken connection loses its last frames, but each repeat adds to a reconnect's cost. */
const REPEATED_MARKS_MAXIMUM = 12;

/**
 * The user's positions that the cluster has not confirmed yet.
 *
 * A read position belongs to a place: "17" is all of chat 17, "17/0" its main column, and "17/3041"
 * one of its threads.
 *
 * Each recipient marks each message as delivered, and nobody waits for the answers. So these marks
 * go as frames, which cost the cluster less than calls. Nothing confirms a frame, so each new
 * session repeats the newest ones.
 */
export class Marks {
  /** Place to `seq`. */
  read = new Map();
  /** The highest marks of this client, also those that the cluster has confirmed. */
  #highest = new Map();
  /** Chat to `seq`, until the mark is sent. */
  #delivered = new Map();
  /** These marks went as frames. The newest comes last. */
  #framed = new Map();
  /** This session has not yet repeated the marks of these chats. */
  #repeats = new Set();
  #context;
  #flushSoon;

  constructor(context) {
    this.#context = context;
    this.#flushSoon = coalesced(context.events, 1000, () => this.#flush());
    context.events.onSession(() => {
      this.#repeats = new Set(this.#framed.keys());
      this.#flushSoon();
    });
    context.events.on("reset", () => {
      for (const marks of [this.read, this.#highest, this.#framed, this.#repeats]) marks.clear();
    });
    context.events.on("removed", (chat) => {
      for (const marks of [this.#delivered, this.#framed, this.#repeats]) marks.delete(chat);
    });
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
    const places = [...new Set([...this.read.keys(), ...this.#delivered.keys(), ...this.#repeats])];
    if (places.length > MARKS_PER_SECOND) this.#flushSoon();
    await Promise.all(places.slice(0, MARKS_PER_SECOND).map((place) => this.#send(place)));
  }

  async #send(place) {
    const read = this.read.get(place);
    const delivered = this.#delivered.get(place) ?? this.#framed.get(place);
    // A newer frame may have displaced this repeat.
    if (!read && !delivered) return;
    if (!read && this.#context.link.hasSocket) {
      this.#sendFrame(place, delivered);
    } else {
      await this.#call(place, { read, delivered });
      this.#framed.delete(place);
    }
    this.#repeats.delete(place);
    if (this.read.get(place) === read) this.read.delete(place);
    if (this.#delivered.get(place) === delivered) this.#delivered.delete(place);
  }

  #sendFrame(chat, delivered) {
    this.#context.link.notify({ op: "mark", chat, delivered });
    this.#framed.delete(chat);
    this.#framed.set(chat, delivered);
    if (this.#framed.size <= REPEATED_MARKS_MAXIMUM) return;
    const [oldest] = this.#framed.keys();
    this.#framed.delete(oldest);
    this.#repeats.delete(oldest);
  }

  async #call(place, positions) {
    const [chat, thread] = place.split("/");
    const column = thread === "0" ? { threads: false } : thread && { thread: Number(thread) };
    const marks = { ...positions, ...column };
    try {
      await this.#context.server.call("PUT", `/v1/chats/${chat}/marks`, marks);
    } catch (error) {
      // A user has no positions in a chat that she has left, or in a thread that she cannot read.
      if (error.code !== "not_found" && error.field !== "thread") throw error;
    }
  }
}

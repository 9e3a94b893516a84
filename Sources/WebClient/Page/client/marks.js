import { coalesced } from "./timing.js";

/** Leaves most of the connection's rate to messages. */
const MARKS_PER_SECOND = 6;

/** The user's positions that the cluster has not confirmed yet. */
export class Marks {
  /** Chat id to `seq`. */
  read = new Map();
  #delivered = new Map();
  #context;
  #flushSoon;

  constructor(context) {
    this.#context = context;
    this.#flushSoon = coalesced(context.events, 1000, () => this.#flush());
    context.events.onSession(this.#flushSoon);
  }

  markRead(chat, seq) {
    this.read.set(chat, Math.max(seq, this.read.get(chat) ?? 0));
    this.#flushSoon();
  }

  markDelivered(chat, seq) {
    if (!this.#context.link.isHolder) return;
    this.#delivered.set(chat, seq);
    this.#flushSoon();
  }

  async #flush() {
    if (!this.#context.link.isOnline) return;
    const chats = [...new Set([...this.read.keys(), ...this.#delivered.keys()])];
    if (chats.length > MARKS_PER_SECOND) this.#flushSoon();
    await Promise.all(chats.slice(0, MARKS_PER_SECOND).map((chat) => this.#send(chat)));
  }

  async #send(chat) {
    const marks = { read: this.read.get(chat), delivered: this.#delivered.get(chat) };
    try {
      await this.#context.server.call("PUT", `/v1/chats/${chat}/marks`, marks);
    } catch (error) {
      // A user who has left the chat has no positions in it.
      if (error.code !== "not_found") throw error;
    }
    if (this.read.get(chat) === marks.read) this.read.delete(chat);
    if (this.#delivered.get(chat) === marks.delivered) this.#delivered.delete(chat);
  }
}

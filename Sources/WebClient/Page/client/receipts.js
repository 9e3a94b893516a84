import { coalesced } from "./timing.js";

/** `client.receipts`: how far other members have received and read chats. */
export class Receipts {
  #context;
  /** For each chat, the highest `{delivered, read}` of any other member. */
  #positions = new Map();
  #requested = new Set();
  /** The last chat comes first, because it is most likely still in view. */
  #wanted = [];
  #fetchSoon;

  constructor(context) {
    const { events } = (this.#context = context);
    this.#fetchSoon = coalesced(events, 150, () => this.#fetchNext());
    events.onFrame("receipt", (receipt) => this.#raise(receipt.chat, [receipt]));
    events.onFrame("gap", ({ chat }) => this.#requested.delete(chat));
    events.on("reset", () => this.#positions.clear());
    events.on("status", () => {
      this.#requested.clear();
      this.#wanted = [];
    });
  }

  /**
   * "read" or "delivered" if that is true of any other member, else "sent". Fetches the chat's
   * positions once in each session, and then emits `receipts`.
   */
  state({ chat, seq }) {
    const positions = this.#positions.get(chat);
    if (positions?.read >= seq) return "read";
    if (this.#context.link.isOnline && !this.#requested.has(chat)) {
      this.#requested.add(chat);
      this.#wanted.push(chat);
      this.#fetchSoon();
    }
    return positions?.delivered >= seq ? "delivered" : "sent";
  }

  /** @param {string} chat Resolves to `[{user, delivered, read}]` of its other members. */
  async fetch(chat) {
    return (await this.#context.server.call("GET", `/v1/chats/${chat}/receipts`)).receipts ?? [];
  }

  async #fetchNext() {
    const chat = this.#wanted.pop();
    if (!chat) return;
    this.#fetchSoon();
    try {
      this.#raise(chat, await this.fetch(chat));
    } catch (error) {
      // The user may have left the chat in the meantime.
      if (error.code !== "not_found") throw error;
    }
  }

  #raise(chat, receipts) {
    const all = [this.#positions.get(chat) ?? {}, ...receipts];
    const highest = (name) => Math.max(...all.map((positions) => positions[name] ?? 0));
    this.#positions.set(chat, { delivered: highest("delivered"), read: highest("read") });
    this.#context.events.emit("receipts", chat);
  }
}

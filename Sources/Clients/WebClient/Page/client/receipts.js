import { coalesced } from "./timing.js";

/** `client.receipts`: how far other members have received and read chats. */
export class Receipts {
  #context;
  /**
   * The highest `{delivered, read}` of any other member: "17" has those of chat 17, "17/3041" those
   * of one thread, and "17/all" the position that holds for all its threads.
   */
  #positions = new Map();
  #requested = new Set();
  /** The last place comes first, because it is most likely still in view. */
  #wanted = [];
  #fetchSoon;

  constructor(context) {
    const { events } = (this.#context = context);
    this.#fetchSoon = coalesced(events, 150, () => this.#fetchNext());
    events.onFrame("receipt", (receipt) => {
      const { chat, thread = "all", thread_read: read } = receipt;
      if (read) this.#raise(`${chat}/${thread}`, [{ read }]);
      this.#raise(chat, [receipt]);
    });
    events.onFrame("gap", ({ chat }) => {
      for (const place of this.#requested) {
        if (place.split("/")[0] === chat) this.#requested.delete(place);
      }
    });
    events.on("reset", () => this.#positions.clear());
    events.on("status", () => {
      this.#requested.clear();
      this.#wanted = [];
    });
  }

  /**
   * "read" or "delivered" if that is true of any other member, else "sent". Fetches the positions
   * in the message's chat or thread once in each session, and then emits `receipts`.
   */
  state({ chat, seq, thread }) {
    const place = thread ? `${chat}/${thread}` : `${chat}`;
    const hasPassed = (name, ...places) =>
      places.some((one) => this.#positions.get(one)?.[name] >= seq);
    if (hasPassed("read", place, thread && `${chat}/all`)) return "read";
    if (this.#context.link.isOnline && !this.#requested.has(place)) {
      this.#requested.add(place);
      this.#wanted.push(place);
      this.#fetchSoon();
    }
    return hasPassed("delivered", place, chat) ? "delivered" : "sent";
  }

  /** @param {string} chat Resolves to `[{user, delivered, read}]` of its other members. */
  fetch(chat) {
    return this.fetchThread(chat);
  }

  /** The same, with `read` in one thread. */
  async fetchThread(chat, thread) {
    const path = `/v1/chats/${chat}/receipts${thread ? `?thread=${thread}` : ""}`;
    return (await this.#context.server.call("GET", path)).receipts ?? [];
  }

  async #fetchNext() {
    const place = this.#wanted.pop();
    if (!place) return;
    this.#fetchSoon();
    this.#raise(place, await this.fetchThread(...place.split("/")));
  }

  #raise(place, receipts) {
    const all = [this.#positions.get(place) ?? {}, ...receipts];
    const highest = (name) => Math.max(...all.map((positions) => positions[name] ?? 0));
    this.#positions.set(place, { delivered: highest("delivered"), read: highest("read") });
    this.#context.events.emit("receipts", place.split("/")[0]);
  }
}

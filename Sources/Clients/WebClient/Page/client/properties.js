import { isDataChange } from "./changes.js";
import { coalesced } from "./timing.js";

const DEFAULT_PROPERTIES = { about: "", post: "all", slow_s: 0, pins: [], deletable: false };
const KINDS_THAT_CHANGE_PROPERTIES = ["pin", "delete", "settings", "role"];

/** `client.properties`: what only the call for one chat returns, and `sync` does not. */
export class Properties {
  #context;
  #known = new Map();
  #requested = new Set();
  #wanted = new Set();
  #fetchSoon;

  constructor(context) {
    const { events } = (this.#context = context);
    this.#fetchSoon = coalesced(events, 150, () => this.#fetchWanted());
    events.onFrame("entry", (entry) => {
      if (entry.devices || isDataChange(entry)) return;
      if (KINDS_THAT_CHANGE_PROPERTIES.includes(entry.kind)) this.#outdate(entry.chat);
    });
    events.onFrame("gap", ({ chat }) => this.#outdate(chat));
    events.onFrame("chat", ({ chat, change }) => change === "added" && this.#outdate(chat));
    events.onSession(() => {
      this.#requested.clear();
      for (const chat of new Set([...this.#known.keys(), ...this.#wanted])) this.#outdate(chat);
      this.#wanted.clear();
    });
    events.on("expired", ({ chat, seq }) => {
      const known = this.#known.get(chat);
      if (!known?.pins.includes(seq)) return;
      this.#known.set(chat, { ...known, pins: known.pins.filter((pin) => pin !== seq) });
      this.#outdate(chat);
    });
    events.on("removed", (chat) => {
      this.#known.delete(chat);
      this.#requested.delete(chat);
    });
  }

  /**
   * `{about, post, slow_s, pins, deletable}` as last fetched, and before that their defaults.
   * Fetches them if they may have changed. The event `properties` says when to call again.
   */
  get(chat) {
    if (this.#context.link.isOnline && !this.#requested.has(chat)) {
      this.#requested.add(chat);
      this.#wanted.add(chat);
      this.#fetchSoon();
    }
    if (!this.#known.has(chat)) this.#known.set(chat, DEFAULT_PROPERTIES);
    return this.#known.get(chat);
  }

  /** Resolves to the properties as the cluster has them now. */
  async fetch(chat) {
    const row = await this.#context.server.call("GET", `/v1/chats/${chat}`);
    const { about, post, slow_s, pins, deletable } = { ...DEFAULT_PROPERTIES, ...row };
    return { about, post, slow_s, pins: pins.toSorted((left, right) => left - right), deletable };
  }

  #outdate(chat) {
    this.#requested.delete(chat);
    if (this.#known.has(chat)) this.#context.events.emit("properties", chat);
  }

  async #fetchWanted() {
    // The last chat comes first, because it is most likely still in view.
    const chat = [...this.#wanted].at(-1);
    if (!this.#wanted.delete(chat)) return;
    if (this.#wanted.size > 0) this.#fetchSoon();
    try {
      const fetched = await this.fetch(chat);
      if (JSON.stringify(fetched) === JSON.stringify(this.#known.get(chat))) return;
      this.#known.set(chat, fetched);
      this.#context.events.emit("properties", chat);
    } catch (error) {
      if (error.retry === "same") this.#wanted.add(chat);
      throw error;
    }
  }
}

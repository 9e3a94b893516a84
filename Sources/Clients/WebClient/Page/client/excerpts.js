import { positionOfState, statesAsOf } from "./changes.js";

const EXCERPTS_MAXIMUM = 300;

/** Resolves to the first entry from `seq` on that the user can read, whole. */
export async function fetchEntryFrom({ server, expiry }, chat, seq) {
  const request = { op: "get", chat, after: seq - 1, limit: 1 };
  const { entries = [], head } = await server.request(request);
  return expiry.present(statesAsOf(head, entries)[0]);
}

export async function fetchEntry(context, chat, seq) {
  const entry = await fetchEntryFrom(context, chat, seq);
  return entry?.seq === seq ? entry : undefined;
}

/** Single entries outside of a timeline's window, such as quoted and pinned messages. */
export class Excerpts {
  #context;
  #fetch;
  #changed;
  /** By `seq`, the least recently used first: `{entry, isRequested}`. */
  #slots = new Map();

  /** `fetch(seq)` resolves to an entry, and `changed` is called when it has arrived. */
  constructor(context, fetch, changed) {
    this.#context = context;
    this.#fetch = fetch;
    this.#changed = changed;
  }

  /** Returns `inWindow` if there is one, and keeps it for the moment after the window moves. */
  get(seq, inWindow) {
    const slot = this.#slots.get(seq) ?? {};
    this.#slots.delete(seq);
    this.#slots.set(seq, slot);
    if (this.#slots.size > EXCERPTS_MAXIMUM) this.#slots.delete(this.#slots.keys().next().value);
    if (inWindow) {
      slot.entry = inWindow;
    } else if (!slot.isRequested && this.#context.link.isOnline) {
      slot.isRequested = true;
      this.#context.events.background(this.#fill(slot, seq));
    }
    return slot.entry;
  }

  /** Lets the next `get` fetch the entry again, or without `seq` any entry. */
  outdate(seq) {
    const slots = seq ? [this.#slots.get(seq) ?? {}] : this.#slots.values();
    for (const slot of slots) slot.isRequested = false;
  }

  expire() {
    for (const slot of this.#slots.values()) slot.entry = this.#context.expiry.present(slot.entry);
  }

  async #fill(slot, seq) {
    const entry = await this.#fetch(seq);
    // Answers can overtake each other.
    if (entry && slot.entry && positionOfState(entry) < positionOfState(slot.entry)) return;
    slot.entry = entry;
    if (entry?.expired) this.#context.events.emit("expired", entry);
    this.#changed();
  }
}

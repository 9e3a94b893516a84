import { positionOfState, statesAsOf, withChangesApplied } from "./changes.js";
import { coalesced, pause } from "./timing.js";

const STORED_CHATS_MAXIMUM = 50;
const STORED_ENTRIES_MAXIMUM = 200;
/** For each chat, so 20 MB in all. */
const STORED_BYTES_MAXIMUM = 400_000;
/** The start of the app comes first. */
const FIRST_SWEEP_MILLISECONDS = 500;

/**
 * Joins two runs of consecutive entries, and applies the changes in them. Returns `null` if a hole
 * lies between them, or if their digests differ because the cluster was restored from a backup.
 */
export function joinEntries(known, added, user) {
  if (known.length === 0 || added.length === 0) return [...known, ...added];
  const [first, last] = [added[0].seq, added.at(-1).seq];
  if (first > known.at(-1).seq + 1 || last < known[0].seq - 1) return null;
  const twinOf = (entry) => known[entry.seq - known[0].seq] ?? entry;
  if (added.some((entry) => twinOf(entry).digest !== entry.digest)) return null;
  const later = (entry) =>
    positionOfState(twinOf(entry)) > positionOfState(entry) ? twinOf(entry) : entry;
  const before = known.filter((entry) => entry.seq < first);
  const after = known.filter((entry) => entry.seq > last);
  return withChangesApplied([...before, ...added.map(later), ...after], user);
}

/** The newest consecutive entries of the most recent chats, in the store. */
export class StoredHistory {
  #store;
  #user;
  #events;
  #link;
  #expiry;
  /** When the next stored entry expires, by chat. */
  #expiries = new Map();
  /** Pushed entries that are not stored yet, by chat. */
  #pushed = new Map();
  /** Chats that the user has lost. A page or a push that was on its way must not be stored. */
  #removed = new Set();

  constructor({ store, events, link, user, expiry }) {
    this.#events = events;
    this.#link = link;
    this.#expiry = expiry;
    this.#user = user;
    this.#store = store;
    const flush = () => Promise.all([...this.#pushed.keys()].map((chat) => this.#flush(chat)));
    const flushSoon = coalesced(events, 250, flush);
    events.onFrame("entry", (entry) => {
      if (!link.isHolder) return;
      const run = joinEntries(this.#pushed.get(entry.chat) ?? [], [entry], user) ?? [entry];
      this.#pushed.set(entry.chat, run.slice(-STORED_ENTRIES_MAXIMUM));
      flushSoon();
    });
    events.on("entries expire", ({ chat, time }) => {
      this.#expiries.set(chat, Math.min(time, this.#expiries.get(chat) ?? time));
      events.background(this.#expireDue());
    });
    events.on("expiry", () => events.background(this.#expireDue()));
    events.on("removed", (chat) => {
      this.#removed.add(chat);
      events.background(this.forget(chat));
    });
    events.on("row counted", ({ chat }) => this.#removed.delete(chat));
    events.on("reset", () => events.background(this.#keepChats(() => [])));
  }

  async read(chat) {
    const pushed = this.#pushed.get(chat) ?? [];
    const stored = (await this.#store.get(`entries/${chat}`)) ?? [];
    const run = joinEntries(stored, pushed, this.#user) ?? pushed;
    this.#events.emit("entries read", run);
    return statesAsOf(run.at(-1)?.seq, this.#expiry.presentRun(run));
  }

  /** Removes what has expired while no client ran, also in chats that nobody opens. */
  async expireAll() {
    await pause(FIRST_SWEEP_MILLISECONDS);
    for (const chat of (await this.#store.get("recent chats")) ?? []) await this.#rewrite(chat);
  }

  /** Stores consecutive entries. Of two runs with a hole between them, the newer one stays. */
  async add(chat, entries) {
    if (this.#removed.has(chat) || entries.length === 0) return;
    const merge = (stored) => {
      const known = hasOtherLifetimes(stored, entries) ? [] : stored;
      const isOlder = entries.at(-1).seq < known[0]?.seq;
      return newestThatFit(joinEntries(known, entries, this.#user) ?? (isOlder ? known : entries));
    };
    await Promise.all([
      this.#rewrite(chat, merge),
      this.#keepChats((chats) => [...new Set([chat, ...chats])].slice(0, STORED_CHATS_MAXIMUM)),
    ]);
  }

  forget(chat) {
    this.#pushed.delete(chat);
    return this.#store.delete(`entries/${chat}`);
  }

  #expireDue() {
    const due = [...this.#expiries].filter(([, time]) => this.#expiry.isDue(time));
    return Promise.all(due.map(([chat]) => this.#rewrite(chat)));
  }

  /** Changes the stored entries of a chat, and leaves out what has expired. */
  #rewrite(chat, change = (stored) => stored) {
    return this.#store.update(`entries/${chat}`, (stored = []) => {
      const run = this.#expiry.presentRun(change(stored));
      const time = Math.min(...run.map(({ expires = Infinity }) => expires));
      if (time === Infinity) {
        this.#expiries.delete(chat);
      } else if (time !== this.#expiries.get(chat)) {
        this.#expiries.set(chat, time);
        // This tab may close before that time.
        this.#link.broadcast("entries expire", { chat, time });
      }
      return run === stored ? undefined : run;
    });
  }

  #flush(chat) {
    const entries = this.#pushed.get(chat);
    this.#pushed.delete(chat);
    return this.add(chat, entries);
  }

  async #keepChats(choose) {
    let dropped = [];
    await this.#store.update("recent chats", (chats = []) => {
      const kept = choose(chats);
      dropped = chats.filter((chat) => !kept.includes(chat));
      return kept;
    });
    await Promise.all(dropped.map((chat) => this.forget(chat)));
  }
}

/** Whether the operator has changed the retention since the entries were stored. */
function hasOtherLifetimes(stored, fetched) {
  return fetched.some(({ seq, expires, expired, deleted }) => {
    const twin = stored[seq - stored[0]?.seq];
    if (!twin || twin.deleted) return false;
    return deleted ? expired && !twin.expires : expires !== twin.expires;
  });
}

function newestThatFit(entries) {
  let bytes = 0;
  const firstTooMuch = entries.findLastIndex((entry) => {
    bytes += 2 * JSON.stringify(entry).length;
    return bytes > STORED_BYTES_MAXIMUM;
  });
  return entries.slice(firstTooMuch + 1).slice(-STORED_ENTRIES_MAXIMUM);
}

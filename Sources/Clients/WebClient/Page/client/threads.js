import { fetchEntry } from "./excerpts.js";
import { unreadOf } from "./rows.js";
import { coalesced } from "./timing.js";

/** @typedef {{read: number, unread: number, mentions: number, following: boolean}} ThreadState */
/** @typedef {{chat: string, thread: number} & Record<string, any>} ThreadFields */

const KNOWN_THREADS_MAXIMUM = 2000;
const NOTHING_UNREAD = { unread: 0, mentions: 0 };

/** `client.threads`: the user's position in each thread, and whether she follows it. */
export class Threads {
  #context;
  #chats;
  #people;
  /** @type {Map<string, ThreadFields & ThreadState>} By chat and thread, the oldest first. */
  #states = new Map();
  /** The states that no missed frame can have changed. */
  #current = new WeakSet();
  /** @type {Map<string, boolean>} Chats whose unread threads are wanted, and whether requested. */
  #counted = new Map();
  /** @type {string | undefined} The chat whose unread threads are on their way. */
  #counting;
  #countSoon;

  /**
   * @param {Record<string, any>} context
   * @param {{get: (chat: string) => any}} chats
   * @param {{add: (profiles: unknown) => void}} people
   */
  constructor(context, chats, people) {
    const { events, user } = (this.#context = context);
    this.#chats = chats;
    this.#people = people;
    this.#countSoon = coalesced(events, 250, () => this.#countNext());
    const doubt = () => (this.#current = new WeakSet());
    events.onSession(doubt);
    events.onSession(() => this.#counted.clear());
    events.onFrame("gap", doubt);
    events.on("reset", () => this.#states.clear());
    events.on("removed", (/** @type {string} */ chat) => {
      for (const [key, state] of this.#states) if (state.chat === chat) this.#states.delete(key);
    });
    events.on("row counted", (/** @type {any} */ row) => {
      this.#counted.delete(row.chat);
      if (unreadOf(row) === 0) this.#clear(this.unreadIn(row.chat));
    });
    events.onFrame("chat", (/** @type {ThreadFields} */ frame) => this.#receive(frame));
    events.onFrame("entry", (/** @type {any} */ { chat, kind, from, seq, thread = seq }) => {
      if (kind === "message" && from === user) this.#change(chat, thread, { following: true });
    });
  }

  /**
   * What is known of a thread. Fetches the chat's unread threads, and then emits `threads`.
   *
   * @type {(chat: string, thread: number) => ThreadState | undefined}
   */
  get(chat, thread) {
    const [row, state] = [this.#chats.get(chat), this.#states.get(`${chat}/${thread}`)];
    if (row && unreadOf(row) > 0 && !this.#counted.has(chat)) {
      this.#counted.set(chat, false);
      this.#countSoon();
    }
    return state;
  }

  /** @param {string} chat Those of its threads that are known to have unread replies. */
  unreadIn(chat) {
    return [...this.#states.values()].filter((state) => state.chat === chat && state.unread > 0);
  }

  /**
   * Like `get`, but asks the cluster about a thread that is not known in this session.
   *
   * @type {(chat: string, thread: number) => Promise<ThreadState | undefined>}
   */
  async fetch(chat, thread) {
    const isKnown = () => this.#current.has(this.#states.get(`${chat}/${thread}`) ?? {});
    if (isKnown()) return this.get(chat, thread);
    const row = this.#chats.get(chat);
    const { from, replies } = (await fetchEntry(this.#context, chat, thread)) ?? {};
    // Only the list tells of a thread that has no replies, or whose first message is hidden.
    if (row && !replies) await this.#listAll({ chat });
    const hasWritten = [from, ...(replies?.users ?? [])].includes(this.#context.user);
    const following = hasWritten || row?.kind === "direct";
    if (!isKnown()) this.#note({ chat, thread, ...(replies ?? { following }) });
    return this.get(chat, thread);
  }

  /**
   * Resolves to a page of the user's threads: `{threads, cursor, done}`, the newest reply first.
   *
   * @param {{chat?: string, unread?: boolean, cursor?: string, limit?: number}} [options]
   * @returns {Promise<{threads: ThreadFields[], cursor?: string, done: boolean}>}
   */
  async list(options = {}) {
    const query = Object.entries(options)
      .filter(([, value]) => value)
      .map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    const page = await this.#context.server.call("GET", `/v1/threads?${query.join("&")}`);
    this.#people.add(page.people);
    for (const row of (page.threads ??= [])) this.#note(row);
    return page;
  }

  /**
   * Records that the user has seen this thread up to `seq`, also offline.
   *
   * @type {(chat: string, thread: number, seq: number) => void}
   */
  markRead(chat, thread, seq) {
    const row = this.#chats.get(chat);
    if (!row || !this.#context.marks.markRead(`${chat}/${thread}`, seq)) return;
    if (seq >= row.head) this.#change(chat, thread, { read: seq, ...NOTHING_UNREAD });
  }

  /** @type {(chat: string, thread: number, following: boolean) => Promise<void>} */
  async setFollowing(chat, thread, following) {
    await this.#context.server.call("PUT", `/v1/chats/${chat}/threads/${thread}`, { following });
    this.#change(chat, thread, { following });
  }

  /** @param {ThreadFields} frame */
  #receive({ chat, thread, thread_read: read, thread_unread: unread, ...frame }) {
    if (read === undefined) return;
    const { thread_mentions: mentions, following } = frame;
    // An answer that is on its way may be older than this frame.
    if (unread === undefined || this.#counting === chat) this.#counted.delete(chat);
    if (unread !== undefined) this.#note({ chat, thread, read, unread, mentions, following });
    else if (unreadOf(this.#chats.get(chat) ?? {}) === 0) this.#clear(this.unreadIn(chat));
  }

  async #countNext() {
    const [chat] = [...this.#counted].findLast(([, isRequested]) => !isRequested) ?? [];
    if (!chat || !this.#context.link.isOnline) return;
    this.#countSoon();
    const before = this.unreadIn(chat);
    this.#counted.set((this.#counting = chat), true);
    await this.#listAll({ chat, unread: true }).finally(() => (this.#counting = undefined));
    this.#clear(this.unreadIn(chat).filter((state) => before.includes(state)));
  }

  /** @param {ThreadFields[]} threads */
  #clear(threads) {
    for (const { chat, thread } of threads) this.#change(chat, thread, NOTHING_UNREAD);
  }

  /** @param {{chat: string, unread?: boolean}} options */
  async #listAll(options) {
    /** @type {{cursor?: string, done?: boolean}} */
    let page = {};
    while (!page.done) page = await this.list({ ...options, cursor: page.cursor });
  }

  /** @param {ThreadFields} fields All that the cluster says about a thread. */
  #note({ chat, thread, read = 0, unread = 0, mentions = 0, following = false }) {
    this.#change(chat, thread, { read, unread, mentions, following });
  }

  /** @type {(chat: string, thread: number, changes: Partial<ThreadState>) => void} */
  #change(chat, thread, changes) {
    const key = `${chat}/${thread}`;
    const known = this.#states.get(key);
    const blank = { chat, thread, read: 0, ...NOTHING_UNREAD, following: false };
    const state = { ...blank, ...known, ...changes };
    if ("following" in changes || (known && this.#current.has(known))) this.#current.add(state);
    this.#states.delete(key);
    const [oldest] = this.#states.set(key, state).keys();
    if (this.#states.size > KNOWN_THREADS_MAXIMUM) this.#states.delete(oldest);
    this.#context.events.emit("threads", chat);
  }
}

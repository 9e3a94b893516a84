import { RookeryError } from "./errors.js";
import { nextEvent } from "./waiting.js";

const INBOX_PAGE_ENTRIES = 200;
const INBOX_RETRY_MILLISECONDS = 500;

/**
 * @typedef {{seq: number, time: number, digest: string}} Position `digest` reveals a restore of the
 *     cluster, and `time` then says where to go on.
 * @typedef {Position & {kind: string, from: string, users?: string[], deleted?: boolean}} Entry
 * @typedef {{entries: Entry[], head: number}} Page
 * @typedef {{chat: string, head: number, read: number, last?: Entry}} Row
 */

/**
 * `client.inbox`: each message of others once, in the order of its chat.
 *
 * The chat list only says where to look, and the messages come from `get`. So lost pushes and
 * previews do not matter, and a slow reader holds one page in memory.
 */
export class Inbox {
  #context;
  #chats;
  #isClosed = false;
  /** @type {string | undefined} */
  #endReason;

  /**
   * @param {import("./waiting.js").Context} context
   * @param {{list: () => Row[]}} chats
   */
  constructor(context, chats) {
    this.#context = context;
    this.#chats = chats;
    context.events.on("closing", () => (this.#isClosed = true));
    context.events.on("ended", (/** @type {string} */ reason) => (this.#endReason ??= reason));
  }

  /**
   * Yields messages until the client closes or `signal` aborts. Throws if the log-in is revoked.
   *
   * @param {Record<string, string>} [stored] For each chat, the `position` of the last message that
   *     was handled. Other chats begin where the user joined them.
   * @param {{signal?: AbortSignal}} [options]
   */
  async *read(stored = {}, { signal } = {}) {
    const isOver = () => this.#isClosed || Boolean(signal?.aborted);
    for await (const entry of this.#entries(decodePositions(stored), isOver, signal)) {
      if (isOver()) break;
      if (entry.kind !== "message" || entry.deleted || entry.from === this.#context.user) continue;
      yield { ...entry, position: encodePosition(entry) };
    }
    if (!this.#endReason || this.#endReason === "logout") return;
    const message = `the log-in has ended: ${this.#endReason}`;
    throw new RookeryError({ code: "unauthenticated", retry: "no", message });
  }

  /** Resolves to the positions from which only future messages come. */
  async heads() {
    /** @type {Record<string, string>} */
    const positions = {};
    /** @type {{chats?: Row[], cursor?: string, done?: boolean}} */
    let page = {};
    while (!page.done) {
      page = await this.#context.server.request({ op: "sync", cursor: page.cursor });
      for (const { chat, last } of page.chats ?? []) {
        const entry = last ?? (await this.#get(chat, { limit: 1 }).catch(pageIfLeft)).entries[0];
        if (entry) positions[chat] = encodePosition(entry);
      }
    }
    return positions;
  }

  /**
   * Chats take turns page by page, so that a long history does not hold up the others.
   *
   * @param {Map<string, Position>} positions
   * @param {() => boolean} isOver
   * @param {AbortSignal} [signal]
   */
  async *#entries(positions, isOver, signal) {
    /** @type {WeakMap<Row, number>} When to look at a row again. A change makes a new row. */
    const dueAt = new WeakMap();
    const isDue = (/** @type {Row} */ row) =>
      (!row.last || row.last.digest !== positions.get(row.chat)?.digest) &&
      (dueAt.get(row) ?? 0) <= performance.now();
    while (!isOver()) {
      const rows = this.#chats.list().filter(isDue);
      if (rows.length === 0) {
        await nextEvent(this.#context, "chats", { signal, milliseconds: INBOX_RETRY_MILLISECONDS });
      }
      for (const row of rows) {
        if (isOver()) return;
        const page = await this.#nextPage(row, positions.get(row.chat)).catch((error) => {
          if (!error.isTemporary) return pageIfLeft(error);
          dueAt.set(row, performance.now() + INBOX_RETRY_MILLISECONDS);
        });
        if (!page) continue;
        if ((page.entries.at(-1)?.seq ?? page.head) >= page.head) dueAt.set(row, Infinity);
        for (const entry of page.entries) {
          positions.set(row.chat, { seq: entry.seq, time: entry.time, digest: entry.digest });
          yield this.#context.expiry.present(entry);
        }
      }
    }
  }

  /** @type {(row: Row, position?: Position) => Promise<Page>} */
  async #nextPage({ chat, read }, position) {
    const { user } = this.#context;
    if (!position) {
      // The read position starts at the join, and only moves forward.
      const isOwnJoin = (/** @type {Entry} */ { kind, users = [] }) =>
        kind === "join" && users.includes(user);
      return this.#get(chat, { after: await this.#findLast(chat, read, isOwnJoin) });
    }
    const { seq, time, digest } = position;
    const { entries, head } = await this.#get(chat, { after: seq - 1 });
    if (head < seq || (entries[0]?.seq === seq && entries[0].digest !== digest)) {
      const after = await this.#findLast(chat, head, (entry) => entry.time <= time);
      return this.#get(chat, { after });
    }
    const later = entries.filter((entry) => entry.seq > seq);
    // A long message can fill a page by itself.
    if (later.length === 0 && head > seq) return this.#get(chat, { after: seq });
    return { entries: later, head };
  }

  /**
   * Resolves to the highest `seq` up to `through` whose entry is wanted, or to 0.
   *
   * @type {(chat: string, through: number, isWanted: (entry: Entry) => boolean) => Promise<number>}
   */
  async #findLast(chat, through, isWanted) {
    for (let before = through + 1; before > 1; ) {
      const { entries } = await this.#get(chat, { before });
      const found = entries.findLast(isWanted);
      if (found) return found.seq;
      before = entries[0]?.seq ?? 0;
    }
    return 0;
  }

  /** @type {(chat: string, range: object) => Promise<Page>} */
  async #get(chat, range) {
    const request = { op: "get", chat, limit: INBOX_PAGE_ENTRIES, ...range };
    const { entries = [], head = 0 } = await this.#context.server.request(request);
    return { entries, head };
  }
}

/**
 * A chat that the user has left in the meantime has no entries. Other failures are thrown.
 *
 * @type {(error: any) => Page}
 */
function pageIfLeft(error) {
  if (error.code !== "not_found") throw error;
  return { entries: [], head: 0 };
}

/** @param {Position} position Programs store the result, so its form must stay readable. */
function encodePosition({ seq, time, digest }) {
  return `${seq}-${time}-${digest}`;
}

/** @type {(stored: Record<string, string>) => Map<string, Position>} */
function decodePositions(stored) {
  const pairs = stored instanceof Map ? [...stored] : Object.entries(stored);
  return new Map(pairs.map(([chat, text]) => {
    const [, seq, time, digest] = /^([1-9]\d*)-(\d+)-(\w+)$/.exec(text) ?? [];
    if (!digest) throw new TypeError(`the position of chat ${chat} is not from the inbox: ${text}`);
    return [chat, { seq: Number(seq), time: Number(time), digest }];
  }));
}

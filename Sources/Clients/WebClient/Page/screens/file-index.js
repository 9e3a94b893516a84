// Collects the messages of a chat that have files. The cluster has no such list, so this reads
// pages of all messages, from the newest backwards.
import { listen } from "../page/elements.js";
import { filesOf } from "../page/names.js";

/** @typedef {import("./downloads.js").Album} Album */
/** @typedef {import("./downloads.js").FileMessage} FileMessage */

const FILE_PAGE_MESSAGES = 200;

export class FileIndex {
  /** Whether the pages have reached the start of the chat. */
  isComplete = false;
  /** @type {FileMessage | undefined} The oldest message that a page has had. */
  oldest;
  #client;
  #chat;
  #changed;
  #signal;
  /** @type {Map<number, {album: Album, cancelExpiry: () => void}>} By `seq`. */
  #found = new Map();
  /** @type {Promise<unknown>} Changes wait for pages, or a late page would undo a deletion. */
  #lastWork = Promise.resolve();

  /**
   * @param {import("../client.js").RookeryClient} client
   * @param {string} chat
   * @param {{changed: () => void, signal: AbortSignal}} view It follows the chat until `signal`.
   */
  constructor(client, chat, { changed, signal }) {
    this.#client = client;
    this.#chat = chat;
    this.#changed = changed;
    this.#signal = signal;
    const follow = (/** @type {any} */ entry) => entry.chat === chat && this.#follow(entry);
    const reload = () => client.isOnline && this.#inTurn(() => this.#readAgain()).catch((error) => {
      console.info("The list may be outdated until the next session.", error);
    });
    const stops = [listen(client, ["message", "change"], follow), client.on("status", reload)];
    signal.addEventListener("abort", () => {
      for (const stop of stops) stop();
      for (const { cancelExpiry } of this.#found.values()) cancelExpiry();
    });
  }

  /** The newest first. */
  get albums() {
    return [...this.#found]
      .filter(([seq]) => seq > this.#hiddenThrough)
      .sort(([first], [second]) => second - first)
      .map(([, { album }]) => album);
  }

  readOlderPage() {
    return this.#inTurn(async () => {
      const position = { before: this.oldest?.seq, limit: FILE_PAGE_MESSAGES };
      const messages = await this.#client.messages.list(this.#chat, position);
      for (const message of messages) this.#keep(message);
      // A page also ends at a size, so a short one need not be the last.
      const [first] = messages;
      this.isComplete = !first || first.ord === 1 || first.seq <= this.#hiddenThrough;
      this.oldest = first ?? this.oldest;
    });
  }

  /** No event tells what has changed between two sessions. */
  async #readAgain() {
    const oldestSeq = this.oldest?.seq ?? (this.isComplete ? 0 : Infinity);
    let end = Infinity;
    while (end > oldestSeq && !this.#signal.aborted) {
      const position = { before: end < Infinity ? end : undefined, limit: FILE_PAGE_MESSAGES };
      const messages = await this.#client.messages.list(this.#chat, position);
      const start = messages[0]?.seq ?? 0;
      for (const seq of this.#found.keys()) if (seq >= start && seq < end) this.#forget(seq);
      for (const message of messages) this.#keep(message);
      end = start;
    }
  }

  /** Pages still have the messages that the user has cleared. */
  get #hiddenThrough() {
    const row = this.#client.chats.get(this.#chat);
    return row ? (row.hidden_through ?? 0) : Infinity;
  }

  /** @param {{kind: string, seq: number, target?: number, attachments?: string[]}} entry */
  #follow({ kind, seq, target = seq, attachments }) {
    if (kind !== "delete" && !attachments) return;
    const update = async () => {
      this.#forget(target);
      if (kind === "delete") return;
      // A pushed entry may lack the descriptions of its files.
      const position = { after: target - 1, limit: 1 };
      const [message] = await this.#client.messages.list(this.#chat, position);
      if (message?.seq === target) this.#keep(message);
    };
    this.#inTurn(update).catch((error) => {
      console.info("The list lacks this message until it is opened again.", error);
    });
  }

  /** @param {() => Promise<void>} work */
  #inTurn(work) {
    return (this.#lastWork = this.#lastWork.then(work, work).finally(this.#changed));
  }

  /** @param {FileMessage} message */
  #keep(message) {
    const [client, { seq = 0, expires }] = [this.#client, message];
    if (!message.attachments || this.#found.has(seq) || this.#signal.aborted) return;
    const files = filesOf(/** @type {any} */ (message));
    const album = { client, files, expires, message: { ...message, chat: this.#chat } };
    const cancelExpiry = client.messages.onExpiry(message, () => {
      this.#forget(seq);
      this.#changed();
    });
    this.#found.set(seq, { album, cancelExpiry });
  }

  /** @param {number} seq */
  #forget(seq) {
    this.#found.get(seq)?.cancelExpiry();
    this.#found.delete(seq);
  }
}

import { REPLY_USERS_MAXIMUM } from "./changes.js";
import { fetchEntry } from "./excerpts.js";

/** @typedef {{chat: string, seq: number, from: string, thread?: number}} ThreadMessage */

const KNOWN_THREADS_MAXIMUM = 1000;
const SEARCHED_THREAD_PAGES_MAXIMUM = 10;

/** Knows in which threads the user has written, since only those notify her. */
export class OwnThreads {
  #context;
  /** @type {Map<string, true | Promise<boolean>>} By chat and first message, the oldest first. */
  #known = new Map();

  /** @param {import("./waiting.js").Context} context */
  constructor(context) {
    const { events, user } = (this.#context = context);
    events.onFrame("entry", (/** @type {ThreadMessage} */ entry) => {
      if (entry.from === user) this.#note(entry, true);
    });
    // Another of her devices may have written meanwhile.
    const doubt = () => this.#known.forEach((own, key) => own === true || this.#known.delete(key));
    events.onSession(doubt);
    events.onFrame("gap", doubt);
  }

  /** @param {ThreadMessage} reply */
  has(reply) {
    return this.#known.get(keyOfThread(reply)) === true;
  }

  /** @param {ThreadMessage} reply `has` then knows its thread. */
  async learn(reply) {
    const key = keyOfThread(reply);
    if (!this.#known.has(key)) this.#note(reply, this.#search(reply));
    try {
      if (await this.#known.get(key)) this.#note(reply, true);
    } catch (error) {
      this.#known.delete(key);
      throw error;
    }
  }

  /** @type {(message: ThreadMessage, isOwn: true | Promise<boolean>) => void} */
  #note(message, isOwn) {
    const [oldest] = this.#known.set(keyOfThread(message), isOwn).keys();
    if (this.#known.size > KNOWN_THREADS_MAXIMUM) this.#known.delete(oldest);
  }

  /** @param {ThreadMessage} reply */
  async #search({ chat, thread, seq: before }) {
    const { server, user } = this.#context;
    const first = await fetchEntry(this.#context, chat, thread);
    const users = first?.replies?.users ?? [];
    if (first?.from === user || users.includes(user)) return true;
    if (users.length < REPLY_USERS_MAXIMUM) return false;
    for (let page = 0; before && page < SEARCHED_THREAD_PAGES_MAXIMUM; page += 1) {
      const request = { op: "get", chat, thread, before, limit: 200 };
      /** @type {{entries?: ThreadMessage[]}} */
      const { entries = [] } = await server.request(request);
      if (entries.some(({ from }) => from === user)) return true;
      before = entries[0]?.seq;
    }
    return false;
  }
}

/** @param {ThreadMessage} message */
function keyOfThread({ chat, seq, thread = seq }) {
  return `${chat}/${thread}`;
}

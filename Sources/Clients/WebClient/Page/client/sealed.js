import { confirmation } from "./confirmations.js";
import { fetchEntry } from "./excerpts.js";

/** @typedef {{sealed: Uint8Array, in_epoch: number}} Encrypted */

/** `client.sealed`: carries the bytes of an app's MLS library. It encrypts nothing itself. */
export class Sealed {
  #context;
  #outbox;

  /**
   * @param {import("./waiting.js").Context} context
   * @param {import("./outbox.js").Outbox} outbox
   */
  constructor(context, outbox) {
    this.#context = context;
    this.#outbox = outbox;
  }

  /** @type {(chat: string, bytes: Uint8Array, fields?: object) => Promise<any>} */
  async send(chat, bytes, fields) {
    return this.#outbox.add(chat, { ...fields, text: "", sealed: toBase64(bytes) });
  }

  /** @type {(chat: string, bytes: Uint8Array, fields?: object) => Promise<object>} */
  async sendConfirmed(chat, bytes, fields) {
    return confirmation(this.#context, this.#outbox, await this.send(chat, bytes, fields));
  }

  /**
   * Sets the function that encrypts a queued message again when a commit has overtaken its
   * `in_epoch`, and tries the messages again that have failed for want of one.
   *
   * @param {(message: any, commits: number) => Promise<Encrypted | undefined>} encrypt
   */
  encryptAgainWith(encrypt) {
    /** @type {(message: any, commits: number) => Promise<object | undefined>} */
    const encryptAgain = async (message, commits) => {
      const { sealed, in_epoch = -1 } = (await encrypt(message, commits)) ?? {};
      // The cluster would refuse anything else again, without end.
      const isNew = in_epoch >= commits && in_epoch !== message.content.in_epoch;
      return isNew ? { ...message.content, sealed: toBase64(sealed), in_epoch } : undefined;
    };
    Object.assign(this.#context, { encryptAgain });
    for (const message of this.#outbox.list()) {
      if (message.error?.field !== "in_epoch") continue;
      this.#context.events.background(this.#outbox.retry(message));
    }
  }

  /** @type {(chat: string, in_epoch: number, bytes: Uint8Array) => Promise<object>} */
  async propose(chat, in_epoch, bytes) {
    return this.sendConfirmed(chat, bytes, { in_epoch, proposal: true });
  }

  /**
   * Throws `version_conflict` with `version` unless the chat has `epoch` commits so far.
   *
   * @param {string} chat
   * @param {number} epoch
   * @param {Uint8Array} bytes
   * @param {{sealed: Uint8Array, to: object[]}[]} [given]
   * @param {{group_info?: Uint8Array, attachments?: string[]}} [fields]
   */
  async commit(chat, epoch, bytes, given, { group_info: info, attachments } = {}) {
    if (!Number.isSafeInteger(epoch)) throw new TypeError("a commit's epoch must be an integer");
    const welcomes = given?.map(({ sealed, to }) => ({ sealed: toBase64(sealed), to }));
    const group_info = info && toBase64(info);
    return this.sendConfirmed(chat, bytes, { epoch, welcomes, group_info, attachments });
  }

  /** @type {(message: any, bytes: Uint8Array, fields?: object) => Promise<object>} */
  async edit({ chat, seq }, bytes, fields) {
    const frame = { ...fields, op: "edit", chat, seq, sealed: toBase64(bytes) };
    return this.#context.server.write(frame);
  }

  /** @param {any} entry Is fetched whole if it is a preview. */
  async read(entry) {
    const whole = entry.more ? await fetchEntry(this.#context, entry.chat, entry.seq) : entry;
    const sealed = this.#context.expiry.present(whole)?.sealed;
    return sealed === undefined ? undefined : fromBase64(sealed);
  }

  /** @param {string} chat */
  async welcomes(chat) {
    return withBytes((await this.#call("GET", `/v1/chats/${chat}/welcomes`)).welcomes, "sealed");
  }

  /** @param {string} chat */
  async groupInfos(chat) {
    const answer = await this.#context.server.call("GET", `/v1/chats/${chat}/group-infos`);
    return withBytes(answer.group_infos, "sealed");
  }

  /**
   * @param {{packages?: Uint8Array[], last_resort?: Uint8Array, suite?: number, expires?: number}}
   *     keys
   */
  async storeKeys({ packages, last_resort: last, suite, expires } = {}) {
    const body = { packages: packages?.map(toBase64), last_resort: last && toBase64(last) };
    const { device } = await this.#context.server.session();
    return this.#call("PUT", `/v1/devices/${device}/keys`, { ...body, suite, expires });
  }

  /** @type {(users: string[], options?: {suite?: number}) => Promise<object[]>} */
  async claimKeys(users, { suite } = {}) {
    return withBytes((await this.#call("POST", "/v1/keys", { users, suite })).keys, "package");
  }

  /** @type {(method: string, path: string, body?: object) => Promise<any>} */
  #call(method, path, body) {
    return this.#context.server.call(method, path, body);
  }
}

/** @param {unknown} bytes A string is refused, since it would be plain text. */
function toBase64(bytes) {
  if (!(bytes instanceof Uint8Array)) throw new TypeError("sealed content must be a Uint8Array");
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

/** @type {(list: any[] | undefined, field: string) => object[]} */
function withBytes(list, field) {
  return (list ?? []).map((one) => ({ ...one, [field]: fromBase64(one[field]) }));
}

/** @param {string} text */
function fromBase64(text) {
  return Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
}

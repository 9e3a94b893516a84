import { confirmation } from "./confirmations.js";
import { fetchEntry } from "./excerpts.js";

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
   * Throws `version_conflict` with `version` unless the chat has `epoch` commits so far.
   *
   * @param {string} chat
   * @param {number} epoch
   * @param {Uint8Array} bytes
   * @param {{sealed: Uint8Array, to: object[]}[]} [given]
   */
  async commit(chat, epoch, bytes, given) {
    if (!Number.isSafeInteger(epoch)) throw new TypeError("a commit's epoch must be an integer");
    const welcomes = given?.map(({ sealed, to }) => ({ sealed: toBase64(sealed), to }));
    return this.sendConfirmed(chat, bytes, { epoch, welcomes });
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
    /** @type {{welcomes?: {sealed: string}[]}} */
    const { welcomes = [] } = await this.#call("GET", `/v1/chats/${chat}/welcomes`);
    return welcomes.map((welcome) => ({ ...welcome, sealed: fromBase64(welcome.sealed) }));
  }

  /** @param {{packages?: Uint8Array[], last_resort?: Uint8Array}} keys */
  async storeKeys({ packages, last_resort: last } = {}) {
    const body = { packages: packages?.map(toBase64), last_resort: last && toBase64(last) };
    const { device } = await this.#context.server.session();
    return this.#call("PUT", `/v1/devices/${device}/keys`, body);
  }

  /** @param {string[]} users */
  async claimKeys(users) {
    /** @type {{keys?: {package: string}[]}} */
    const { keys = [] } = await this.#call("POST", "/v1/keys", { users });
    return keys.map((key) => ({ ...key, package: fromBase64(key.package) }));
  }

  /** @type {(method: string, path: string, body?: object) => Promise<any>} */
  #call(method, path, body) {
    return this.#context.features.use("sealed", this.#context.server.call(method, path, body));
  }
}

/** @param {Uint8Array} bytes A string is refused, since it would be plain text. */
function toBase64(bytes) {
  if (!(bytes instanceof Uint8Array)) throw new TypeError("sealed content must be a Uint8Array");
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

/** @param {string} text */
function fromBase64(text) {
  return Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));
}

import { createClientID, randomHex } from "./identifiers.js";
import { pause } from "./timing.js";

const BACK_END_ATTEMPTS_MAXIMUM = 4;

/** `client.backEnd`: calls with the rights of a server key, which count only over HTTP. */
export class BackEnd {
  #account;
  #clock;

  /**
   * @param {import("./account.js").Account} account
   * @param {{time: number}} clock
   */
  constructor(account, clock) {
    this.#account = account;
    this.#clock = clock;
  }

  /** @type {(user: object) => Promise<string>} */
  async createUser(user) {
    return (await this.call("POST", "/v1/users", user)).user;
  }

  /** @param {string} external The app's id for the user. */
  async findUser(external) {
    const path = `/v1/users?external=${encodeURIComponent(external)}`;
    return (await this.call("GET", path)).users?.[0];
  }

  /** @type {(chat: string, entries: object[], options?: {dry_run?: boolean}) => Promise<object>} */
  import(chat, entries, { dry_run } = {}) {
    return this.call("POST", `/v1/chats/${chat}/import`, { entries, dry_run });
  }

  /**
   * All attempts have the same `Idempotency-Key`, and those of a message the same `client_id`.
   *
   * @param {string} method
   * @param {string} path
   * @param {object} [body]
   * @param {{onBehalfOf?: string}} [options]
   */
  async call(method, path, body, { onBehalfOf } = {}) {
    const { endpoints, token, hasKey } = this.#account;
    if (!hasKey) throw new TypeError("client.backEnd needs a log-in with a server key");
    // Anything else would change the host that gets the key.
    if (!path.startsWith("/")) throw new TypeError(`the path must begin with "/": ${path}`);
    /** @type {Record<string, string>} */
    const headers = onBehalfOf === undefined ? {} : { "On-Behalf-Of": onBehalfOf };
    if (method === "POST") headers["Idempotency-Key"] = randomHex(32);
    if (method === "POST" && path.endsWith("/messages")) {
      body = { client_id: createClientID(this.#clock.time), ...body };
    }
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await endpoints.fetch(method, path, { body, token, headers });
      } catch (/** @type {any} */ error) {
        if (!error.isTemporary || attempt === BACK_END_ATTEMPTS_MAXIMUM) throw error;
        await pause(error.after_ms ?? 250 * attempt);
      }
    }
  }
}

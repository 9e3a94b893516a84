import { AnswerStreams, isStreamed } from "./answer-streams.js";
import { createClientID, randomHex } from "./identifiers.js";
import { deleteMessagesOf } from "./messages.js";
import { PARTIAL_SIGNAL } from "./partial-answers.js";
import { pause } from "./timing.js";

const BACK_END_ATTEMPTS_MAXIMUM = 4;
const BACK_END_PAUSE_MILLISECONDS_MAXIMUM = 2000;
const PARTIAL_CALLS_PER_SECOND_MAXIMUM = 200;
const PARTIAL_CALL_MILLISECONDS = 3000;

/** @param {string} id An app's id may hold any character, so paths and headers need it encoded. */
function encodeID(id) {
  return encodeURIComponent(id).replace("%3A", ":");
}

/**
 * `client.backEnd`: calls with the rights of a server key, which count only over HTTP. A chat or a
 * user is named by its id, or by `ext:` and the app's id.
 */
export class BackEnd {
  #account;
  #client;
  #events;
  #streams;

  /**
   * @param {import("./account.js").Account} account
   * @param {{time: number, session: any, chats: any, isClosed: boolean}} client
   * @param {import("./events.js").Events} events
   */
  constructor(account, client, events) {
    this.#account = account;
    this.#client = client;
    this.#events = events;
    this.#streams = new AnswerStreams(events, client, PARTIAL_CALLS_PER_SECOND_MAXIMUM);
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

  /** @type {(user: string, changes: object) => Promise<void>} */
  async changeUser(user, changes) {
    await this.call("PATCH", "/v1/users/me", changes, { onBehalfOf: user });
  }

  /** @type {(chat: object, options?: {onBehalfOf?: string}) => Promise<string>} */
  async createChat(chat, options) {
    return (await this.call("POST", "/v1/chats", chat, options)).chat;
  }

  /** @param {string} chat */
  fetchChat(chat) {
    return this.#callChat("GET", chat);
  }

  /** @type {(chat: string, changes: object) => Promise<object>} */
  changeChat(chat, changes) {
    return this.#callChat("PATCH", chat, "", changes);
  }

  /** @param {string} chat */
  async deleteChat(chat) {
    await this.#callChat("DELETE", chat);
  }

  /** @param {string} chat */
  async members(chat) {
    return (await this.#callChat("GET", chat, "/members")).members ?? [];
  }

  /**
   * Without `role`, a member keeps the one that she has.
   *
   * @type {(chat: string, user: string, role?: string) => Promise<object>}
   */
  setMember(chat, user, role) {
    return this.#callChat("PUT", chat, `/members/${encodeID(user)}`, { role });
  }

  /** @type {(chat: string, user: string) => Promise<object>} */
  removeMember(chat, user) {
    return this.#callChat("DELETE", chat, `/members/${encodeID(user)}`);
  }

  /** @type {(chat: string, message: any, options?: {onBehalfOf?: string}) => Promise<object>} */
  post(chat, message, options) {
    if (isStreamed(message?.text)) return this.#stream(chat, message, options?.onBehalfOf);
    return this.#callChat("POST", chat, "/messages", message, options);
  }

  /** @type {(chat: string, user: string) => Promise<number>} */
  deleteAllFrom(chat, user) {
    return deleteMessagesOf(this, encodeID(chat), encodeID(user));
  }

  /** @type {(chat: string, entries: object[], options?: {dry_run?: boolean}) => Promise<object>} */
  import(chat, entries, { dry_run } = {}) {
    return this.#callChat("POST", chat, "/import", { entries, dry_run });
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
    return this.#request(method, path, body, { onBehalfOf });
  }

  #requireKey() {
    if (this.#account.hasKey) return this.#account;
    throw new TypeError("client.backEnd needs a log-in with a server key");
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {Record<string, any> | undefined} body
   * @param {{onBehalfOf?: string, streamID?: string}} options A streamed answer has its id already,
   *     and is repeated until the client closes, because the caller does not have its text.
   */
  async #request(method, path, body, { onBehalfOf, streamID }) {
    const { endpoints, token } = this.#requireKey();
    // Anything else would change the host that gets the key.
    if (!path.startsWith("/")) throw new TypeError(`the path must begin with "/": ${path}`);
    /** @type {Record<string, string>} */
    const headers = onBehalfOf === undefined ? {} : { "On-Behalf-Of": encodeID(onBehalfOf) };
    if (method === "POST") headers["Idempotency-Key"] = randomHex(32);
    let mayChooseID = method === "POST" && path.endsWith("/messages") && !body?.client_id;
    if (mayChooseID) body = { ...body, client_id: streamID ?? createClientID(this.#client.time) };
    const isDeletion = method === "DELETE" && /^\/v1\/chats\/[^/]+$/.test(path);
    let mayHaveRun = false;
    const onUnknownOutcome = () => (mayHaveRun = true);
    for (let attempt = 1; ; attempt += 1) {
      try {
        const options = { body, token, headers, onUnknownOutcome };
        const answer = await endpoints.fetch(method, path, options);
        if (answer.ignored) this.#events.emit("ignored", { method, path, fields: answer.ignored });
        return answer;
      } catch (/** @type {any} */ error) {
        if (mayChooseID && ["client_id_early", "client_id_expired"].includes(error.code)) {
          // Before its first session, the client has only this machine's clock.
          body = { ...body, client_id: createClientID(error.time) };
          mayChooseID = false;
          continue;
        }
        // An earlier request may have deleted it, and lost only its answer.
        if (isDeletion && mayHaveRun && error.code === "not_found") return {};
        const persists = streamID && !this.#client.isClosed;
        if (!error.isTemporary || (attempt >= BACK_END_ATTEMPTS_MAXIMUM && !persists)) throw error;
        await pause(error.after_ms ?? Math.min(250 * attempt, BACK_END_PAUSE_MILLISECONDS_MAXIMUM));
      }
    }
  }

  /** @type {(chat: string, message: any, onBehalfOf?: string) => Promise<object>} */
  async #stream(chat, message, onBehalfOf) {
    const [{ endpoints, token }, client] = [this.#requireKey(), this.#client];
    const path = `/v1/chats/${encodeID(chat)}`;
    let [id, isReady] = [message.client_id?.toLowerCase(), false];
    // The id is made as late as possible, when the client probably knows the cluster's time.
    const clientID = () => (id ??= createClientID(client.time));
    // Readers show only the answers of bots.
    if (onBehalfOf === undefined) {
      this.fetchChat(chat).then(
        (row) => ([chat, isReady] = [row.chat, !row.sealed]),
        // The bot is no member then, so the node refuses its signals if the chat is sealed.
        (error) => (isReady = error.code === "not_found"),
      );
    }
    return this.#streams.send(message.text, {
      fields: () => {
        const stoppable = Boolean(client.session && client.chats.get(chat));
        return { chat, client_id: clientID(), thread: message.thread, stoppable };
      },
      isReady: () => isReady,
      signal: async (data) => {
        const [body, timeout] = [{ name: PARTIAL_SIGNAL, data }, PARTIAL_CALL_MILLISECONDS];
        isReady = false;
        const sent = endpoints.fetch("POST", `${path}/signals`, { body, token, timeout });
        // A lasting refusal ends the signals.
        isReady = await sent.then(() => true, (error) => error.isTemporary);
      },
      store: (text) => {
        const options = { onBehalfOf, streamID: clientID() };
        return this.#request("POST", `${path}/messages`, { ...message, text }, options);
      },
      abandon: () => ({ seq: 0, ord: 0, time: client.time }),
      content: message,
    });
  }

  /**
   * @param {string} method
   * @param {string} chat
   * @param {object} [body]
   * @param {{onBehalfOf?: string}} [options]
   */
  #callChat(method, chat, rest = "", body, options) {
    return this.call(method, `/v1/chats/${encodeID(chat)}${rest}`, body, options);
  }
}

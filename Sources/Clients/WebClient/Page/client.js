/**
 * The Rookery client library. Every node serves it at `/client.js`.
 *
 *     import { connect } from "https://chat.example/client.js";
 *
 *     const client = await connect({ name: "anna", password: "correct horse" });
 *     client.on("message", (message) => console.log(message.chat, message.text));
 *     const ben = await client.people.find("ben");
 *     await client.send(await client.chats.openDirect(ben.user), "Hello");
 *
 * The client connects in the background, moves to another node when one fails, refreshes its
 * tokens, and sends each message once and in order, also after a reload. Chats, entries and
 * profiles have the fields of the client protocol. Failed requests throw a `RookeryError`.
 *
 * Start reading at `connect` and `Client`, at the end of this file. A page on another site needs
 * its origin in the cluster's setting `gateway.originsAllowed`.
 *
 * Events, for `client.on(name, listener)`:
 *
 *     status      isOnline    a session began, or the connection was lost
 *     message     entry       a message arrived live; a long one is a preview with `more: true`
 *     change      entry       an `edit`, `delete`, `react` or `pin` of `target` arrived live
 *     chats                   the chat list changed
 *     removed     chat        the user is no longer in this chat, or it was deleted
 *     properties  chat        the pins, description or rules of this chat may have changed
 *     outbox      chat        the unsent messages of this chat changed
 *     sent        message     the cluster stored a message at `message.seq`
 *     draft       chat        the draft of this chat changed
 *     people                  profiles changed
 *     contacts                friends or blocked users changed
 *     presence                somebody came or went
 *     typing      chat        somebody began or stopped typing
 *     threads     chat        what is unread or followed in this chat's threads may have changed
 *     receipts    chat        the positions of other members moved
 *     account     change      another log-in began, or changed the account: "login", "email", ...
 *     features                `client.supports("directory")` changed
 *     frame       frame       any frame that is not an answer, such as `signal` and `data`
 *     reset                   the cluster asked the client to discard its chats
 *     error       error       work in the background failed; logged if nothing listens
 *     logout      reason      the log-in ended: "logout", "revoked", "disabled" or "erased"
 */
import { Account } from "./client/account.js";
import { AnswerStreams, isStreamed } from "./client/answer-streams.js";
import { Attachments } from "./client/attachments.js";
import { BackEnd } from "./client/back-end.js";
import { Chats } from "./client/chats.js";
import { confirmation, flushMessages, isOnItsWay } from "./client/confirmations.js";
import { Connection } from "./client/connection.js";
import { Contacts } from "./client/contacts.js";
import { Drafts } from "./client/drafts.js";
import { RookeryError } from "./client/errors.js";
import { Events } from "./client/events.js";
import { Expiry } from "./client/expiry.js";
import { Front } from "./client/front.js";
import { Groups } from "./client/groups.js";
import { StoredHistory } from "./client/history.js";
import { answerID } from "./client/identifiers.js";
import { Inbox } from "./client/inbox.js";
import { LogIns } from "./client/log-ins.js";
import { Marks } from "./client/marks.js";
import { Messages } from "./client/messages.js";
import { readOptions } from "./client/options.js";
import { Outbox } from "./client/outbox.js";
import { OwnAccount } from "./client/own-account.js";
import { OwnData } from "./client/own-data.js";
import { PARTIAL_SIGNAL, PartialAnswers, STOP_SIGNAL } from "./client/partial-answers.js";
import { People } from "./client/people.js";
import { Presence } from "./client/presence.js";
import { Properties } from "./client/properties.js";
import { Push } from "./client/push.js";
import { Receipts } from "./client/receipts.js";
import { Requests } from "./client/requests.js";
import { Sealed } from "./client/sealed.js";
import { signalSender } from "./client/signals.js";
import { openStore } from "./client/store.js";
import { SharedConnection } from "./client/tabs.js";
import { Thread } from "./client/thread.js";
import { Threads } from "./client/threads.js";
import { Timeline } from "./client/timeline.js";
import { Typing } from "./client/typing.js";

export { LogIns, RookeryError };

const CLOSE_TIMEOUT_MILLISECONDS = 10_000;
const MESSAGE_FILES_MAXIMUM = 16;
/** A session may send ten signals in a second. */
const PARTIAL_FRAMES_PER_SECOND = 9;

/**
 * Logs in, or continues the stored log-in if there are no credentials. That needs no network.
 *
 * @param {object} [options]
 * @param {string} [options.name]
 * @param {string} [options.password]
 * @param {string} [options.otp] A code of the second factor, or a recovery code.
 * @param {boolean | {display_name?: string, email?: string}} [options.register] Creates the
 *     account first.
 * @param {string | (() => string | Promise<string>)} [options.assertion] From the app's server.
 * @param {import("./client/own-account.js").Exchange} [options.exchange] From a provider.
 * @param {string} [options.key] A server key.
 * @param {string | string[]} [options.url] Any nodes. Default: the one that served this file.
 * @param {boolean} [options.cookie] Keeps the refresh token in a cookie that scripts cannot read.
 *     Only for pages with the origin of `url`.
 * @param {boolean} [options.resume] Continues with that cookie if the database has no log-in.
 * @param {?string} [options.storage] Names the local database, which holds one user. Tabs with
 *     the same name share a connection. `null` keeps everything in memory.
 * @param {{name: string, version: string}} [options.app] Appears in the list of devices.
 * @param {"each" | "summary"} [options.receipts] Which `receipt` frames come in large chats.
 * @returns {Promise<?Client>} `null` if there are neither credentials nor a stored log-in.
 */
export async function connect(options = {}) {
  // Bundlers take `new URL(".", import.meta.url)` for a file that they must include.
  const origin = String(import.meta.url ?? "file:/").replace(/[^/?#]*([?#].*)?$/, "");
  const { urls, storage, cookie, logsIn, hello } = readOptions(options, origin);
  const store = await openStore(storage);
  const account = new Account({ urls, store, cookie });
  let client = null;
  try {
    if (logsIn) await account.logIn(options);
    else await account.restore(options);
    if (account.user) client = await Client.start(account, store, hello);
    return client;
  } finally {
    if (!client) store.close();
  }
}

/** @typedef {Client} RookeryClient */

/** One user's view of a cluster. `connect` creates it. */
class Client {
  #context;
  #history;
  #streams;
  #sendSignal;
  #closed = null;
  #erasure = null;

  static async start(account, store, hello) {
    const client = new Client(account, store, hello);
    const { chats, people, drafts, outbox } = client;
    const { expiry, events } = client.#context;
    // The store answers in order, so the chats are judged by the cluster's time.
    await Promise.all([expiry, chats, people, drafts, outbox].map((part) => part.restore()));
    if (store.name) events.background(client.#history.expireAll());
    client.#context.link.start();
    return client;
  }

  constructor(account, store, hello) {
    const events = new Events();
    const link = new SharedConnection({
      name: store.name && `${store.name} ${account.user}`,
      events,
      createConnection: (report) => new Connection({ account, hello, report }),
    });
    const server = new Requests(link, events, (people) => this.people.add(people));
    const expiry = new Expiry({ events, link, store });
    const context = {
      user: account.user, events, store, link, server, expiry, isDirectoryOff: false,
    };
    this.#context = context;
    context.marks = new Marks(context);
    context.partials = new PartialAnswers(events, this);
    this.#streams = new AnswerStreams(events, this, PARTIAL_FRAMES_PER_SECOND);
    this.#sendSignal = signalSender(context);
    this.#history = new StoredHistory(context);
    /** The id of the user. */
    this.user = account.user;
    this.people = new People(context);
    this.contacts = new Contacts(context, this.people);
    this.chats = new Chats(context, this.people, this.contacts);
    this.threads = context.threads = new Threads(context, this.chats, this.people);
    this.properties = new Properties(context);
    this.groups = new Groups(context, this.chats, this.people);
    this.messages = new Messages(context);
    this.attachments = new Attachments(context, account);
    this.outbox = new Outbox(context, this.attachments);
    this.sealed = new Sealed(context, this.outbox);
    this.drafts = new Drafts(context);
    this.presence = new Presence(context, this.chats, this.contacts);
    this.typing = new Typing(context);
    this.receipts = new Receipts(context);
    this.front = new Front(context);
    this.push = new Push(context);
    this.inbox = new Inbox(context, this.chats);
    this.account = new OwnAccount(context, account);
    this.data = new OwnData(context);
    this.backEnd = new BackEnd(account, this, events);
    events.on("refused", ({ chat }) => this.people.outdate(this.chats.get(chat)?.users ?? []));
    events.on("ended", (reason) => events.background((this.#erasure = this.#erase(reason))));
    store.user = account.user;
    store.onErased = () => events.emit("ended", "erased");
  }

  get isOnline() {
    return this.#context.link.isOnline;
  }

  /** Whether the client has closed, or its log-in has ended. */
  get isClosed() {
    return this.#context.link.isStopped;
  }

  /** @returns {?Record<string, any>} The `welcome` frame of the session; `null` offline. */
  get session() {
    return this.#context.link.session;
  }

  /** The cluster's time in milliseconds; offline, the device's. */
  get time() {
    return Date.now() + (this.session?.clockOffset ?? 0);
  }

  /**
   * `false` for "directory" once a search of this session has found it turned off. Every cluster
   * has the other features.
   */
  supports(feature) {
    return feature !== "directory" || !this.#context.isDirectoryOff;
  }

  /** Listens to one of the events at the top of this file. Returns a function that stops it. */
  on(name, listener) {
    return this.#context.events.on(name, listener);
  }

  /**
   * Queues a message. Resolves when it is in the local store; `sent` reports its delivery.
   *
   * @param {object} [fields] More fields of the `send` frame, such as `reply_to`, `mentions`,
   *     and `type` and `data` for an application's own content.
   */
  send(chat, text, fields = {}) {
    this.#context.events.emit("sending", chat);
    return this.outbox.add(chat, { ...fields, text });
  }

  /**
   * Like `send`, with files. The outbox keeps, prepares and uploads them.
   *
   * @param {object[]} files Each is a `File`, a result of `attachments.prepare`, or an upload.
   */
  async sendFiles(chat, text, files, fields = {}) {
    const isFile = (file) => (file?.blob ?? file) instanceof Blob || file?.id;
    if (!Array.isArray(files) || files.length > MESSAGE_FILES_MAXIMUM || !files.every(isFile)) {
      const message = `files must be an array of up to ${MESSAGE_FILES_MAXIMUM} files`;
      throw new RookeryError({ code: "invalid_field", field: "files", retry: "no", message });
    }
    this.#context.events.emit("sending", chat);
    return this.outbox.add(chat, { ...fields, text }, undefined, files);
  }

  /**
   * Like `send`, but resolves when the cluster has stored the message, and throws its refusal.
   *
   * @type {(chat: string, text: string, fields?: object) => Promise<{chat: string, seq: number}>}
   */
  async sendConfirmed(chat, text, fields) {
    return confirmation(this.#context, this.outbox, await this.send(chat, text, fields));
  }

  /**
   * Like `sendConfirmed`, but a repeat for this message and `part` adds nothing, in any run. The
   * answer to a reply goes into that reply's thread.
   *
   * @param {{chat: string, time: number, digest: string, thread?: number}} message
   * @param {string | AsyncIterable<string>} text Readers see an iterable grow.
   * @param {{part?: number}} [fields] And those of `send`.
   */
  async answerOnce(message, text, { part = 0, ...fields } = {}) {
    const [{ chat }, { link }, client_id] = [message, this.#context, answerID(message, part)];
    const content = { thread: message.thread, ...fields };
    if (isStreamed(text)) this.typing.stop(chat);
    else this.#context.events.emit("sending", chat);
    const store = async (whole) => {
      const queued = await this.outbox.add(chat, { ...content, text: whole }, client_id);
      return confirmation(this.#context, this.outbox, queued);
    };
    if (!isStreamed(text)) return store(text);
    const isUnsealed = () => this.chats.get(chat) && !this.chats.get(chat).sealed;
    return this.#streams.send(text, {
      fields: () => ({ chat, client_id, thread: content.thread, stoppable: true }),
      isReady: () => link.isOnline && !link.isCongested && isUnsealed(),
      signal: (data) => link.notify({ op: "signal", chat, name: PARTIAL_SIGNAL, data }),
      store,
      abandon: () => {
        link.notify({ op: "typing", chat, on: false });
        return { chat, seq: 0 };
      },
      content,
      endsWithClient: true,
    });
  }

  /** Asks the bot to end an answer of `partial` or `typing.answers`, and to store what it has. */
  stopAnswer({ chat, from, client_id }) {
    this.signal(chat, STOP_SIGNAL, { client_id }, [from]);
  }

  /** Opens a `Timeline` of the chat at its newest entries, or around `seq`. Close it after use. */
  open(chat, seq) {
    return new Timeline(this.#windowContext, chat, seq);
  }

  /** The same for the `Thread` of the message at `first`. `send` takes that number as `thread`. */
  openThread(chat, first, seq) {
    if (!Number.isSafeInteger(first) || first < 1) {
      throw new TypeError("a thread needs the seq of its first message");
    }
    return new Thread(this.#windowContext, chat, first, seq);
  }

  get #windowContext() {
    return { ...this.#context, history: this.#history, chats: this.chats, outbox: this.outbox };
  }

  /** Finds messages with all `words`. Resolves to `{entries, cursor, done}`, the newest first. */
  async search(words, { chat, cursor } = {}) {
    const query = Object.entries({ q: words, chat, cursor })
      .filter(([, value]) => value)
      .map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
    const page = await this.call("GET", `/v1/search?${query.join("&")}`);
    this.people.add(page.people);
    return { entries: [], ...page };
  }

  /** Reports `{chat, seq}` or `{user}` to the operator, with a `reason` and an optional `text`. */
  async report(report) {
    return (await this.call("POST", "/v1/reports", report)).report;
  }

  /** Sends `data` to the connected devices of the chat's members, or of the users in `to`. */
  signal(chat, name, data, to) {
    this.#sendSignal({ chat, name, data, to });
  }

  /** Makes any call of the HTTP API over the connection. Resolves to the body of the answer. */
  call(method, path, body) {
    return this.#context.server.call(method, path, body);
  }

  /**
   * Removes this device and deletes its local data, in all tabs. With `locally`, it needs no
   * connection, and the tokens stay valid until another device removes this one.
   */
  async logOut({ locally = false } = {}) {
    if (this.#erasure) await this.#erasure.then(() => this.#eraseKept());
    else if (locally) await this.#end();
    else await this.#end("/v1/sessions/current");
  }

  /** Deletes the account for good, and the local data. A wrong proof deletes nothing. */
  deleteAccount(password, otp) {
    return this.#end("/v1/users/me", password === undefined ? undefined : { password, otp });
  }

  /**
   * Sends what waits, then disconnects. The log-in and unsent messages stay in a database. Without
   * one, it throws `unsent` for those that are refused, or unanswered after the timeout.
   */
  close(options) {
    // Only the first call reports a failure.
    if (this.#closed) return this.#closed;
    let finish;
    this.#closed = new Promise((resolve) => (finish = resolve));
    return this.#close(options?.timeoutMilliseconds ?? CLOSE_TIMEOUT_MILLISECONDS).finally(finish);
  }

  /** @param {number} milliseconds */
  async #close(milliseconds) {
    const { events, store } = this.#context;
    // Their listeners would try to answer.
    for (const name of ["message", "change"]) events.silence(name);
    events.emit("closing");
    const unsent = store.name && !this.isOnline ? [] : this.outbox.list();
    const waiting = unsent.filter(isOnItsWay).map((message) => this.outbox.live(message));
    try {
      if (waiting.length > 0) await flushMessages(this.#context, waiting, milliseconds);
    } finally {
      this.#disconnect();
    }
  }

  #disconnect() {
    const { events, link, store } = this.#context;
    this.#closed ??= Promise.resolve();
    events.emit("closing");
    link.stop();
    store.close();
    events.emit("closed");
  }

  async #end(path, body) {
    const { events, link } = this.#context;
    if (link.isStopped) throw RookeryError.offline("the client is closed");
    const erased = new Promise((resolve) => events.on("logout", resolve));
    try {
      if (path) await link.whileLeaving(() => this.call("DELETE", path, body));
    } catch (error) {
      // The node may close the connection of the removed device before it answers.
      if (!link.isStopped) throw error;
    }
    link.end("logout");
    await erased;
  }

  /** Deletes the unsent messages that an ended log-in has left, unless a new one has them. */
  async #eraseKept() {
    const store = await openStore(this.#context.store.name);
    try {
      const [kept, account] = await Promise.all([store.get("kept"), store.get("account")]);
      if (kept?.user === this.user && !account) await store.clear();
    } finally {
      store.close();
    }
  }

  async #erase(reason) {
    const { store } = this.#context;
    // A refused token must not cost what the user has written.
    const isRefused = reason === "revoked" || reason === "disabled";
    const cleared = isRefused ? store.keepUnsent() : store.clear();
    this.#disconnect();
    try {
      await cleared;
    } finally {
      this.#context.events.emit("logout", reason);
    }
  }
}

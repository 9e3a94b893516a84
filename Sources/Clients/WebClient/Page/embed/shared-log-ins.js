// The clients of elements that log in with an assertion.
import { UsedAssertions } from "./used-assertions.js";

/**
 * @typedef {import("../client.js").RookeryClient} Client
 * @typedef {string | (() => string | Promise<string>)} AssertionSource
 * @typedef {{subject: string, text: string, expires: number, source: AssertionSource}} Identity
 * @typedef {object} SharedLogIn
 * @property {string} subject
 * @property {Promise<Client>} [client] Is absent after the page has closed it.
 * @property {Set<() => void>} holders Each clears one element.
 * @property {number} [closingTimer]
 */

/** Frameworks remove an element and insert it again, which must not end its connection. */
const CLOSING_DELAY_MILLISECONDS = 5000;
const LOG_OUT_TIMEOUT_MILLISECONDS = 3000;

/** @type {(source: AssertionSource) => Promise<string>} */
async function assertionText(source) {
  return typeof source === "function" ? source() : source;
}

/**
 * Finds out whom an assertion names. Only the cluster checks its signature.
 *
 * @type {(source: AssertionSource) => Promise<Identity>}
 */
export async function identify(source) {
  const text = await assertionText(source);
  try {
    const claims = atob(text.split(".")[1].replaceAll("-", "+").replaceAll("_", "/"));
    const { iss, sub, exp } = JSON.parse(claims);
    const expires = Number.isFinite(exp) ? exp * 1000 : 0;
    return { subject: JSON.stringify([iss, sub]), text, expires, source };
  } catch (cause) {
    throw new TypeError('"assertion" must be a JSON Web Token, or a function for one', { cause });
  }
}

/** @param {string[]} urls The nodes of one cluster, in any order. */
export function storageName(urls) {
  return `rookery elements ${urls.toSorted()[0]}`;
}

/** @param {Client} client Loses its local data even if no node answers. */
export async function endLogIn(client) {
  const timeout = new Promise((resolve) => setTimeout(resolve, LOG_OUT_TIMEOUT_MILLISECONDS));
  const revoked = client.logOut().catch((error) => {
    console.info("The cluster did not confirm the log-out.", error);
  });
  await Promise.race([revoked, timeout]);
  await client.logOut({ locally: true });
}

/** One client for each cluster. Its database holds one user, so another user replaces it. */
export class SharedLogIns {
  #connect;
  /** @type {Map<string, SharedLogIn>} By the name of the database. */
  #logIns = new Map();
  /** @type {Promise<unknown>} Log-ins and log-outs change the same database, so they take turns. */
  #lastTurn = Promise.resolve();
  /**
   * For each database, the page's newest assertion. After a log-out it has no subject.
   *
   * @type {Map<string, {subject?: string, serial: number}>}
   */
  #newest = new Map();
  #lastSerial = 0;
  /** @type {Record<string, UsedAssertions>} By the name of the database. */
  #used = {};

  /** @param {typeof import("../client.js").connect} connect */
  constructor(connect) {
    this.#connect = connect;
  }

  /** Orders the page's assertions and log-outs. */
  nextSerial() {
    return ++this.#lastSerial;
  }

  /**
   * Refuses an assertion from before a log-out or a change of user. An element still has one if it
   * was outside the page at that time, or was waiting for its function or for its next attempt, or
   * if the page has restored earlier markup. A function that was called later answers for the
   * present user, so it may return an assertion that the app has cached.
   *
   * @type {(urls: string[], identity: Identity, serial: number) => boolean}
   */
  admit(urls, identity, serial) {
    const newest = this.#newest.get(storageName(urls));
    const isNewest = !newest || serial > newest.serial;
    if (!isNewest && identity.subject !== newest.subject) return false;
    const isFromFunction = typeof identity.source === "function";
    if (!isFromFunction && this.#usedAt(urls).isRefused(identity.text)) return false;
    this.#usedAt(urls).add(identity);
    if (isNewest) this.#newest.set(storageName(urls), { subject: identity.subject, serial });
    return true;
  }

  /**
   * Resolves to the user's client, which stays open until `signal` aborts.
   *
   * @param {string[]} urls
   * @param {Identity} identity
   * @param {{signal: AbortSignal, onReplaced: () => void}} holder
   */
  hold(urls, identity, { signal, onReplaced }) {
    const name = storageName(urls);
    const earlier = this.#logIns.get(name);
    if (earlier && earlier.subject !== identity.subject) this.#end(urls).catch(reportError);
    /** @type {SharedLogIn} */
    const logIn = this.#logIns.get(name) ?? { subject: identity.subject, holders: new Set() };
    this.#logIns.set(name, logIn);
    clearTimeout(logIn.closingTimer);
    logIn.holders.add(onReplaced);
    signal.addEventListener("abort", () => {
      logIn.holders.delete(onReplaced);
      if (logIn.holders.size > 0) return;
      logIn.closingTimer = setTimeout(() => this.#close(name, logIn), CLOSING_DELAY_MILLISECONDS);
    });
    return (logIn.client ??= this.#open(urls, identity, logIn));
  }

  /**
   * Also ends a log-in that an earlier page has stored.
   *
   * @param {string[]} urls
   * @param {unknown[]} sources The elements' assertions, which they may not have used yet.
   */
  logOut(urls, sources) {
    for (const text of sources) if (typeof text === "string") this.#usedAt(urls).add({ text });
    this.#usedAt(urls).refuseAll();
    this.#newest.set(storageName(urls), { serial: this.nextSerial() });
    return this.#end(urls);
  }

  /** @param {string[]} urls */
  #usedAt(urls) {
    return (this.#used[storageName(urls)] ??= new UsedAssertions(storageName(urls)));
  }

  /** @param {string[]} urls */
  #end(urls) {
    const storage = storageName(urls);
    const logIn = this.#logIns.get(storage);
    const opened = logIn?.client;
    this.#logIns.delete(storage);
    for (const clear of [...(logIn?.holders ?? [])]) clear();
    const stored = () => this.#connect({ url: urls, storage });
    return this.#inTurn(async () => {
      const client = await (opened?.catch(stored) ?? stored());
      if (client) await endLogIn(client);
    });
  }

  /** @type {(urls: string[], identity: Identity, logIn: SharedLogIn) => Promise<Client>} */
  #open(urls, { subject, text, source }, logIn) {
    const storage = storageName(urls);
    const unused = [text];
    const assertion = () => unused.pop() ?? assertionText(source);
    const open = () => this.#connect({ url: urls, storage, assertion, receipts: "summary" });
    const client = /** @type {Promise<Client>} */ (this.#inTurn(open));
    const forget = () => this.#forget(storage, logIn);
    /** @param {string} reason */
    const onEnded = (reason) => {
      // If it is still the current log-in, then no element of this page has ended it.
      if (!forget()) return;
      delete this.#newest.get(storage)?.subject;
      if (reason === "logout") this.#usedAt(urls).refuseOwn();
    };
    /** @param {Client} opened */
    const follow = (opened) => {
      if (this.#logIns.get(storage) === logIn) this.#usedAt(urls).refuseAll(subject);
      opened.on("closing", () => logIn.client === client && delete logIn.client);
      // The event `logout` would come only after the database is cleared.
      opened.on("ended", onEnded);
    };
    // The holders report a failure.
    client.then(follow, forget);
    return client;
  }

  /** @type {(name: string, logIn: SharedLogIn) => void} */
  #close(name, logIn) {
    if (!this.#forget(name, logIn)) return;
    this.#inTurn(async () => (await logIn.client)?.close()).catch(console.warn);
  }

  /** @type {(name: string, logIn: SharedLogIn) => boolean} Whether it was the current one. */
  #forget(name, logIn) {
    return this.#logIns.get(name) === logIn && this.#logIns.delete(name);
  }

  /** @type {<Result>(work: () => Promise<Result>) => Promise<Result>} */
  #inTurn(work) {
    const turn = this.#lastTurn.then(work, work);
    this.#lastTurn = turn;
    return turn;
  }
}

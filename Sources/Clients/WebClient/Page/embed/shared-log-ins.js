// The clients of elements that log in with an assertion.

/**
 * @typedef {import("../client.js").RookeryClient} Client
 * @typedef {string | (() => string | Promise<string>)} AssertionSource
 * @typedef {{subject: string, text: string, source: AssertionSource}} Identity
 * @typedef {object} SharedLogIn
 * @property {string} subject
 * @property {Promise<Client>} client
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
    const { iss, sub } = JSON.parse(claims);
    return { subject: JSON.stringify([iss, sub]), text, source };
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
   * was outside the page at that time, or was waiting for its function or for its next attempt.
   *
   * @type {(urls: string[], subject: string, serial: number) => boolean}
   */
  admit(urls, subject, serial) {
    const newest = this.#newest.get(storageName(urls));
    if (newest && serial <= newest.serial) return subject === newest.subject;
    this.#newest.set(storageName(urls), { subject, serial });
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
    const logIn = this.#logIns.get(name) ?? this.#begin(urls, identity);
    clearTimeout(logIn.closingTimer);
    logIn.holders.add(onReplaced);
    signal.addEventListener("abort", () => {
      logIn.holders.delete(onReplaced);
      if (logIn.holders.size > 0) return;
      logIn.closingTimer = setTimeout(() => this.#close(name, logIn), CLOSING_DELAY_MILLISECONDS);
    });
    return logIn.client;
  }

  /** @param {string[]} urls Also ends a log-in that an earlier page has stored. */
  logOut(urls) {
    this.#newest.set(storageName(urls), { serial: this.nextSerial() });
    return this.#end(urls);
  }

  /** @param {string[]} urls */
  #end(urls) {
    const storage = storageName(urls);
    const logIn = this.#logIns.get(storage);
    this.#logIns.delete(storage);
    for (const clear of [...(logIn?.holders ?? [])]) clear();
    const stored = () => this.#connect({ url: urls, storage });
    return this.#inTurn(async () => {
      const client = await (logIn?.client.catch(stored) ?? stored());
      if (client) await endLogIn(client);
    });
  }

  /** @type {(urls: string[], identity: Identity) => SharedLogIn} */
  #begin(urls, { subject, text, source }) {
    const storage = storageName(urls);
    const unused = [text];
    const assertion = () => unused.pop() ?? assertionText(source);
    const open = () => this.#connect({ url: urls, storage, assertion, receipts: "summary" });
    const client = /** @type {Promise<Client>} */ (this.#inTurn(open));
    const logIn = { subject, client, holders: new Set() };
    const forget = () => this.#forget(storage, logIn);
    const onClosed = () => {
      // If it is still the current log-in, then another tab or the cluster has ended it.
      if (forget()) delete this.#newest.get(storage)?.subject;
    };
    // The holders report a failure.
    client.then((opened) => opened.on("closed", onClosed), forget);
    this.#logIns.set(storage, logIn);
    return logIn;
  }

  /** @type {(name: string, logIn: SharedLogIn) => void} */
  #close(name, logIn) {
    if (!this.#forget(name, logIn)) return;
    this.#inTurn(async () => (await logIn.client).close()).catch(console.warn);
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

// Remembers assertions beyond a log-out, since the cluster accepts each until it expires.
import { preference, setPreference } from "../page/preferences.js";

/** @typedef {{until: number, user?: string}} AssertionUse Without `user`, it is refused. */

const USED_ASSERTIONS_MAXIMUM = 500;
/** The device's clock may be wrong, so a record outlasts the longest assertion of an app. */
const USE_MILLISECONDS_MINIMUM = 3_600_000;
const CLOCK_MARGIN_MILLISECONDS = 600_000;

/**
 * FNV-1a with 64 bits. Pages without HTTPS lack `crypto.subtle`, and a collision logs nobody in.
 *
 * @param {string} text
 */
function fingerprintOf(text) {
  let hash = 0xcbf29ce484222325n;
  for (const byte of new TextEncoder().encode(text.trim())) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  return hash.toString(36);
}

/** The hashes of one cluster's assertions. All pages of the site share them in local storage. */
export class UsedAssertions {
  #key;
  /** @type {Map<string, AssertionUse>} This page's own records, which need no local storage. */
  #own = new Map();

  /** @param {string} storage The name of the cluster's database. */
  constructor(storage) {
    this.#key = `assertions of ${storage}`;
  }

  /** @param {string} text */
  isRefused(text) {
    const use = this.#read().get(fingerprintOf(text));
    return use !== undefined && !use.user;
  }

  /** @param {{text: string, subject?: string, expires?: number}} assertion */
  add({ text, subject = "", expires = 0 }) {
    const [uses, hash] = [this.#read(), fingerprintOf(text)];
    const end = Math.max(expires, Date.now() + USE_MILLISECONDS_MINIMUM);
    const use = { until: end + CLOCK_MARGIN_MILLISECONDS, user: fingerprintOf(subject) };
    this.#own.set(hash, use);
    this.#write(uses.has(hash) ? uses : uses.set(hash, use));
  }

  /** @param {string} [keptSubject] The user whose assertions stay valid. */
  refuseAll(keptSubject) {
    const kept = keptSubject && fingerprintOf(keptSubject);
    this.#refuse((_, { user }) => user !== kept);
  }

  /** Refuses only this page's assertions, since another tab may already have the next one. */
  refuseOwn() {
    this.#refuse((hash) => this.#own.has(hash));
  }

  /** @param {(hash: string, use: AssertionUse) => boolean} isEnded */
  #refuse(isEnded) {
    const uses = this.#read();
    for (const [hash, use] of uses) if (isEnded(hash, use)) delete use.user;
    this.#write(uses);
  }

  #read() {
    const uses = new Map(this.#own);
    try {
      for (const [hash, { until, user }] of JSON.parse(preference(this.#key) ?? "[]")) {
        if (!uses.has(hash) || !user) uses.set(hash, { until, user });
      }
    } catch (error) {
      console.warn("The stored list of used assertions is damaged.", error);
    }
    return uses;
  }

  /** @param {Map<string, AssertionUse>} uses */
  #write(uses) {
    const kept = [...uses]
      .filter(([, { until }]) => until > Date.now())
      .sort(([, first], [, second]) => first.until - second.until)
      .slice(-USED_ASSERTIONS_MAXIMUM);
    this.#own = new Map(kept.filter(([hash]) => this.#own.has(hash)));
    try {
      setPreference(this.#key, JSON.stringify(kept));
    } catch (error) {
      console.warn("Local storage is full, so only this page knows its used assertions.", error);
    }
  }
}

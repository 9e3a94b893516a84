import { deadlineSignal } from "./aborting.js";
import { RookeryError } from "./errors.js";
import { fetchJSON } from "./http.js";

const ORIGIN_PROBE_MILLISECONDS = 5000;

/** The nodes to which HTTP requests may go, in the order in which to try them. */
export class Endpoints {
  #given;
  #known;
  /** @type {string[]} The latest failure comes last. */
  #failed = [];

  /**
   * @param {string[]} given The option `url`.
   * @param {() => string[]} known The nodes that the cluster has named.
   */
  constructor(given, known) {
    this.#given = given;
    this.#known = known;
  }

  get urls() {
    // Browsers show HTTP answers of other nodes only to listed origins, so the app must name them.
    return this.all.filter((url) => !globalThis.location || this.#given.includes(url));
  }

  /** For files, which every node also gives to the pages of the other nodes. */
  get all() {
    const urls = new Set([...this.#given, ...this.#known()]);
    const rank = (/** @type {string} */ url) => this.#failed.indexOf(url);
    return [...urls].sort((left, right) => rank(left) - rank(right));
  }

  /** @param {string} url Is tried last from now on. */
  avoid(url) {
    const others = this.all.filter((other) => other !== url && this.#failed.includes(other));
    this.#failed = [...others, url];
  }

  /**
   * Like `fetchJSON`, at the first node that can answer.
   *
   * @type {(method: string, path: string, options: Record<string, any>) => Promise<any>}
   */
  async fetch(method, path, options) {
    const { urls } = this;
    for (const url of urls) {
      try {
        return await fetchJSON(method, url + path, options);
      } catch (/** @type {any} */ error) {
        if (!error.isTemporary || error.code === "rate_limited") throw error;
        this.avoid(url);
        if (url !== urls.at(-1)) continue;
        if (error.code !== "offline" || !(await refusesOrigin(url))) throw error;
        const advice = `add ${location.origin} to the cluster's setting gateway.originsAllowed`;
        throw Object.assign(RookeryError.offline(advice), { field: "origin" });
      }
    }
  }
}

/**
 * Browsers report a refused origin like a lost network. A node that refuses one still lets it read
 * the public files, which the error page of a proxy does not.
 *
 * @param {string} url
 */
async function refusesOrigin(url) {
  if (!globalThis.location || `${url}/`.startsWith(`${location.origin}/`)) return false;
  const signal = deadlineSignal(ORIGIN_PROBE_MILLISECONDS);
  const isReadable = (/** @type {string} */ path) =>
    fetch(url + path, { signal, cache: "no-store" }).then(() => true, () => false);
  return (await isReadable("/icon.svg")) && !(await isReadable("/v1/logins")) && !signal.aborted;
}

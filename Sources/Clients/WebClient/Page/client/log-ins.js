import { fetchJSON } from "./http.js";

/**
 * @typedef {{registration: boolean, password_reset: boolean, email_confirmation?: boolean,
 *     strict?: boolean, reach?: string, providers: any[]}} LogInWays
 */

/** The calls for a user who is not logged in. */
export class LogIns {
  #url;

  /** @param {string} url Any node. */
  constructor(url) {
    this.#url = url.replace(/\/$/, "");
  }

  /** @returns {Promise<LogInWays>} What the cluster offers. */
  ways() {
    return fetchJSON("GET", `${this.#url}/v1/logins`);
  }

  /** @param {string} name Gets a link to set a password, if the account can be reached. */
  async requestReset(name) {
    await fetchJSON("POST", `${this.#url}/v1/passwords`, { body: { name } });
  }

  /** @param {{name: string, code: string, password: string}} body With the code of that link. */
  async reset(body) {
    await fetchJSON("PUT", `${this.#url}/v1/passwords`, { body });
  }
}

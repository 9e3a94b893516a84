/**
 * @typedef {{password?: string, otp?: string}} Proof A log-in of the last ten minutes needs none.
 * @typedef {{issuer: string, code: string, verifier: string, redirect_uri: string,
 *     nonce?: string}} Exchange An authorization code, which the node exchanges at its provider.
 * @typedef {{assertion?: string, exchange?: Exchange}} Identity
 * @typedef {{login: string, device: string, client?: {name: string}, began?: number,
 *     refreshed?: number, ip?: string, current?: boolean}} LogIn
 */

/** `client.account`: the user's account, its devices and log-ins, and the ways into it. */
export class OwnAccount {
  /** @type {number | undefined} The highest `account_version` of a `sync` or a `fetch`. */
  version = undefined;
  #context;
  #tokens;
  #needsPrompt = false;

  /**
   * @param {import("./waiting.js").Context} context
   * @param {import("./account.js").Account} tokens
   */
  constructor(context, tokens) {
    const { events } = (this.#context = context);
    this.#tokens = tokens;
    events.onFrame("account", (/** @type {any} */ { change }) => events.emit("account", change));
    events.on("synced", (/** @type {object} */ page) => this.#noteVersion(page));
    events.on("tokens", () => events.background(tokens.restore({ resume: false })));
  }

  /** Resolves to the profile, with the fields that only the user sees. */
  async fetch() {
    return this.#noteVersion(await this.#call("GET", "users/me"));
  }

  /** @param {{old: string, new: string, otp?: string}} passwords */
  async changePassword(passwords) {
    await this.#call("PUT", "users/me/password", passwords);
  }

  /** @param {Proof} [proof] */
  async removePassword(proof) {
    await this.#call("DELETE", "users/me/password", proof);
  }

  async devices() {
    return (await this.#call("GET", "devices")).devices ?? [];
  }

  /** @type {(device: string, proof?: Proof) => Promise<void>} */
  async removeDevice(device, proof) {
    await this.#call("DELETE", `devices/${encodeURIComponent(device)}`, proof);
  }

  /** @returns {Promise<LogIn[]>} */
  async logIns() {
    return (await this.#call("GET", "sessions")).sessions ?? [];
  }

  /** @type {(login: string, proof?: Proof) => Promise<void>} */
  async endLogIn(login, proof) {
    await this.#call("DELETE", `sessions/${encodeURIComponent(login)}`, proof);
  }

  /** @param {Proof} [proof] */
  endOtherLogIns(proof) {
    return this.endLogIn("others", proof);
  }

  /**
   * Replaces the log-in of all tabs by a new one, which is proof for an account without a password.
   *
   * @param {Identity} identity
   */
  async logInAgain({ assertion, exchange }) {
    const old = (await this.logIns()).find(({ current }) => current);
    this.#needsPrompt = !(await this.#tokens.replace({ assertion, ...exchange }));
    this.#context.link.broadcast("tokens");
    // The node closes the old log-in's session, and the next one begins with the new token.
    await this.endLogIn(old?.login ?? "").catch((error) => {
      if (error.code !== "not_found") throw error;
    });
  }

  /** Whether the last `logInAgain` gave no proof, because the provider did not ask the user. */
  get needsPrompt() {
    return this.#needsPrompt;
  }

  /** @type {(email: string, proof?: Proof) => Promise<void>} */
  async changeEmail(email, proof) {
    await this.#call("PATCH", "users/me", { ...proof, email });
  }

  async sendEmailCode() {
    await this.#call("POST", "users/me/email", {});
  }

  /** @param {string} code */
  async confirmEmail(code) {
    await this.#call("PUT", "users/me/email", { code });
  }

  /** @type {(proof?: Proof) => Promise<{secret: string, uri: string}>} */
  beginTOTP(proof) {
    return this.#call("POST", "users/me/totp", { ...proof });
  }

  /** @type {(otp: string, proof?: Proof) => Promise<string[]>} Resolves to the recovery codes. */
  async enableTOTP(otp, proof) {
    return (await this.#call("PUT", "users/me/totp", { ...proof, otp })).recovery_codes;
  }

  /** @param {Proof} [proof] */
  async disableTOTP(proof) {
    await this.#call("DELETE", "users/me/totp", proof);
  }

  /** @returns {Promise<{id: string, issuer?: string, linked?: number}[]>} */
  async identities() {
    return (await this.#call("GET", "users/me/identities")).identities ?? [];
  }

  /** @type {(identity: Identity, proof?: Proof) => Promise<string>} */
  async link({ assertion, exchange }, proof) {
    const body = { ...proof, assertion, ...exchange };
    return (await this.#call("POST", "users/me/identities", body)).id;
  }

  /** @type {(id: string, proof?: Proof) => Promise<void>} */
  async unlink(id, proof) {
    await this.#call("DELETE", `users/me/identities/${encodeURIComponent(id)}`, proof);
  }

  /** @returns {Promise<import("./log-ins.js").LogInWays>} */
  ways() {
    return this.#tokens.endpoints.fetch("GET", "/v1/logins", {});
  }

  homeNode() {
    return this.#call("GET", "gateway");
  }

  /** @type {(answer: any) => any} */
  #noteVersion(answer) {
    this.version = Math.max(this.version ?? 0, answer.account_version ?? 0);
    return answer;
  }

  /** @type {(method: string, path: string, body?: object) => Promise<any>} */
  #call(method, path, body) {
    return this.#context.server.call(method, `/v1/${path}`, body);
  }
}

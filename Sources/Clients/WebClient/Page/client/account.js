import { fetchAssertion } from "./assertions.js";
import { Endpoints } from "./endpoints.js";
import { RookeryError } from "./errors.js";
import { checkPlainText, fetchJSON, isExposed, outlastingRateLimit } from "./http.js";

const KNOWN_NODES_MAXIMUM = 8;
/** A refresh token is valid for 30 days. */
const REFRESH_OLD_MILLISECONDS = 29 * 86_400_000;

/** The log-in of this device: its tokens, and the nodes that it knows. */
export class Account {
  hasKey = false;
  #urls;
  #assertionSource;
  #store;
  #usesCookie;
  #state = {};
  #refreshing = null;

  constructor({ urls, store, cookie }) {
    this.url = urls[0];
    this.#urls = urls;
    this.endpoints = new Endpoints(urls, () => this.nodes);
    this.#store = store;
    this.#usesCookie = cookie;
  }

  get user() {
    return this.#state.user;
  }

  get token() {
    return this.#state.token;
  }

  /** Addresses to try, the last good one first. */
  get nodes() {
    const known = (this.#state.nodes ?? []).filter((url) => this.mayUse(url));
    return [...new Set([...known, ...this.#urls])];
  }

  /** Nodes name each other by their own addresses, also to a client that came through a tunnel. */
  mayUse(url) {
    return !isExposed(url) || this.#urls.some(isExposed);
  }

  async logIn({ name, password, otp, register, assertion, exchange, key }) {
    if (key) return this.#useKey(key);
    let credentials = exchange ?? { name, password, otp };
    if (assertion !== undefined) {
      ({ subject: name, ...credentials } = await fetchAssertion(assertion));
      this.#assertionSource = assertion;
    } else if (register) {
      const body = { name, password, display_name: register.display_name, email: register.email };
      await outlastingRateLimit(() => this.endpoints.fetch("POST", "/v1/users", { body }));
    }
    const earlier = await this.#store.get("account");
    const device = name && earlier?.name === name ? earlier.device : undefined;
    const [answer] = await Promise.allSettled([this.#createSession({ ...credentials, device })]);
    // Another tab may have logged in or out during the request.
    const stored = await this.#store.get("account");
    if (answer.status === "rejected") {
      // Without a cluster, an assertion continues the stored log-in of its own subject.
      const isUnreachable = answer.reason.isTemporary && answer.reason.field !== "origin";
      if (assertion === undefined || stored?.name !== name || !isUnreachable) throw answer.reason;
      this.#state = stored;
      return;
    }
    const { gateway, ...login } = answer.value;
    const kept = stored ? undefined : await this.#store.get("kept");
    const isOwn = kept ? await this.#owns(kept, { ...login, name }) : stored?.user === login.user;
    if (!isOwn) await (earlier || stored || kept ? this.#store.recreate() : this.#store.clear());
    this.#state = { ...login, name, refreshedAt: Date.now() };
    await this.#store.put("account", this.#state);
    await this.rememberNodes([gateway?.url, ...(gateway?.others ?? [])]);
  }

  /**
   * @param {object} credentials Of the same user. They give this device a new log-in.
   * @returns {Promise<boolean>} Whether that log-in is proof.
   */
  async replace(credentials) {
    const { device } = this.#state;
    const { gateway, proof, ...login } = await this.#createSession({ ...credentials, device });
    if (login.user === this.user) {
      await this.#save({ ...login, refreshedAt: Date.now() });
      return proof !== false;
    }
    // It has replaced the cookie, so the next refresh would bring the other account's tokens.
    await this.endpoints.fetch("DELETE", "/v1/sessions/current", { token: login.token });
    const message = "the log-in is of another account";
    throw new RookeryError({ code: "wrong_credentials", retry: "no", message });
  }

  /** Reads the stored log-in. Without a database, only the cookie outlives the page. */
  async restore({ resume }) {
    this.#state = (await this.#store.get("account")) ?? {};
    if (this.user || !this.#usesCookie || (this.#store.name && !resume)) return;
    // A refresh token works once, so tabs take turns.
    const work = () => this.#resume();
    const turn = globalThis.navigator?.locks?.request(`resume ${this.url}`, work).catch((error) => {
      // A browser that blocks a site's data also refuses its locks.
      if (error.name !== "SecurityError") throw error;
      return work();
    });
    await (turn ?? work());
  }

  async #resume() {
    this.#state = (await this.#store.get("account")) ?? {};
    if (this.user) return;
    try {
      await this.refresh();
      const own = await fetchJSON("GET", `${this.url}/v1/users/me`, { token: this.token });
      Object.assign(this.#state, { user: own.user, name: own.name });
      await this.#eraseKeptOfOthers();
      await this.#store.put("account", this.#state);
    } catch (error) {
      // A refusal means that there is no log-in to continue.
      if (error.retry !== "no") throw error;
    }
  }

  rememberNodes(urls) {
    const added = urls.filter(Boolean).map((url) => url.replace(/\/$/, ""));
    const nodes = [...new Set([...added, ...this.nodes])].slice(0, KNOWN_NODES_MAXIMUM);
    return this.#save({ nodes });
  }

  /** Whether half of the token's lifetime has passed. `clockOffset` leads to the cluster's time. */
  needsRefresh(clockOffset) {
    const { refreshedAt, expires } = this.#state;
    return !this.hasKey && Date.now() > (refreshedAt + expires - clockOffset) / 2;
  }

  refresh() {
    this.#refreshing ??= this.#renewTokens().finally(() => (this.#refreshing = null));
    return this.#refreshing;
  }

  /** @param {string} token A server key, which stays out of the store. */
  async #useKey(token) {
    const fetchOwn = () => this.endpoints.fetch("GET", "/v1/users/me", { token });
    const { user } = await outlastingRateLimit(fetchOwn);
    this.#state = { user, token };
    this.hasKey = true;
    await this.#eraseKeptOfOthers();
  }

  /** Another user's ended log-in may have left unsent messages. */
  async #eraseKeptOfOthers() {
    const kept = await this.#store.get("kept");
    if (!kept || (await this.#store.get("account"))) return;
    if (!(await this.#owns(kept, this.#state))) await this.#store.recreate();
  }

  /**
   * The id alone does not show whose the kept messages are, because a new cluster at the same
   * address gives it to somebody else.
   * @param {{user: string, name?: string}} kept
   * @param {{user: string, name?: string, token: string}} login
   * @returns {Promise<boolean>}
   */
  async #owns(kept, { user, name, token }) {
    if (kept.user !== user) return false;
    if (!kept.name || kept.name === name) return true;
    // The user may have given an e-mail address once, and the name the other time.
    const fetchOwn = () => this.endpoints.fetch("GET", "/v1/users/me", { token });
    const own = await outlastingRateLimit(fetchOwn);
    return [own.name, own.email].some((one) => one?.toLowerCase() === kept.name.toLowerCase());
  }

  /** @param {object} credentials */
  #createSession(credentials) {
    const body = { ...credentials, cookie: this.#usesCookie };
    return outlastingRateLimit(() => {
      if (this.#usesCookie) return fetchJSON("POST", `${this.url}/v1/sessions`, { body });
      return this.endpoints.fetch("POST", "/v1/sessions", { body });
    });
  }

  async #renewTokens() {
    if (this.hasKey) {
      throw new RookeryError({ code: "unauthenticated", retry: "no", message: "key revoked" });
    }
    try {
      await this.#exchangeTokens();
    } catch (error) {
      const { name, device, refreshedAt } = (await this.#store.get("account")) ?? {};
      // A younger token was revoked. A new log-in would undo a log-out or an account's deletion.
      const isExpired = error.retry === "no" && Date.now() - refreshedAt > REFRESH_OLD_MILLISECONDS;
      if (!isExpired || !this.#assertionSource) throw error;
      const { assertion, subject } = await fetchAssertion(this.#assertionSource);
      if (subject !== name) throw error;
      const { gateway, ...login } = await this.#createSession({ assertion, device });
      if (login.user !== this.user) throw error;
      await this.#save({ ...login, refreshedAt: Date.now() });
    }
  }

  async #exchangeTokens() {
    // A refresh token works once, and another tab may have used ours.
    const { refresh } = (await this.#store.get("account")) ?? this.#state;
    const urls = refresh ? this.nodes : [this.url];
    for (const url of urls) {
      try {
        // A node that refuses plain text says nothing about the log-in.
        await checkPlainText(url).catch(({ message }) => {
          throw RookeryError.offline(message);
        });
        const tokens = await fetchJSON("POST", `${url}/v1/sessions/refresh`, { body: { refresh } });
        return await this.#save({ ...tokens, refreshedAt: Date.now() });
      } catch (error) {
        if (!error.isTemporary || url === urls.at(-1)) throw error;
      }
    }
  }

  async #save(changes) {
    Object.assign(this.#state, changes);
    await this.#store.update("account", (stored) => stored && { ...stored, ...changes });
  }
}

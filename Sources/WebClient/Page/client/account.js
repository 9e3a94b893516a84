import { fetchJSON } from "./http.js";

const KNOWN_NODES_MAXIMUM = 8;

/** The log-in of this device: its tokens, and the nodes that it knows. */
export class Account {
  #store;
  #usesCookie;
  #state = {};
  #refreshing = null;

  constructor({ url, store, cookie }) {
    this.url = url;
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
    return [...new Set([...(this.#state.nodes ?? []), this.url])];
  }

  async logIn({ name, password, register }) {
    if (register) await fetchJSON("POST", `${this.url}/v1/users`, { body: { name, password } });
    const earlier = await this.#store.get("account");
    const device = earlier?.name === name ? earlier.device : undefined;
    const body = { name, password, device, cookie: this.#usesCookie };
    const { gateway, ...login } = await fetchJSON("POST", `${this.url}/v1/sessions`, { body });
    if (!earlier) await this.#store.clear();
    else if (earlier.user !== login.user) await this.#store.recreate();
    this.#state = { ...login, name, refreshedAt: Date.now() };
    await this.#store.put("account", this.#state);
    await this.rememberNodes([gateway?.url, ...(gateway?.others ?? [])]);
  }

  /** Reads the stored log-in. Without a database, only the cookie outlives the page. */
  async restore() {
    this.#state = (await this.#store.get("account")) ?? {};
    if (this.#store.name || !this.#usesCookie) return;
    try {
      await this.refresh();
      const { user } = await fetchJSON("GET", `${this.url}/v1/users/me`, { token: this.token });
      await this.#save({ user });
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
    return Date.now() > (refreshedAt + expires - clockOffset) / 2;
  }

  refresh() {
    this.#refreshing ??= this.#exchangeTokens().finally(() => (this.#refreshing = null));
    return this.#refreshing;
  }

  async #exchangeTokens() {
    // A refresh token works once, and another tab may have used ours.
    const { refresh } = (await this.#store.get("account")) ?? this.#state;
    const urls = refresh ? this.nodes : [this.url];
    for (const url of urls) {
      try {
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

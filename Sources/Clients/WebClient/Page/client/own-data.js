/** `client.data`: a small key-value store that the user's devices share. */
export class OwnData {
  #server;
  #store;

  /** @param {import("./waiting.js").Context} context */
  constructor({ server, store }) {
    this.#store = store;
    this.#server = server;
  }

  /** @returns {Promise<{key: string, version: number}[]>} */
  async list() {
    return (await this.#server.call("GET", "/v1/users/me/data")).data ?? [];
  }

  /** @type {(key: string) => Promise<{value: unknown, version: number} | undefined>} */
  get(key) {
    return this.#call("GET", key).catch((error) => {
      if (error.code === "not_found") return undefined;
      throw error;
    });
  }

  /** @type {(key: string, value: unknown, options?: {version?: number}) => Promise<number>} */
  async set(key, value, { version } = {}) {
    return (await this.#call("PUT", key, { value, version })).version;
  }

  /** @param {string} key */
  async delete(key) {
    await this.#call("DELETE", key);
  }

  /** @type {(key: string) => Promise<any>} */
  getLocal(key) {
    return this.#store.get(`local/${key}`);
  }

  /**
   * Keeps a value only on this device, until the user logs out.
   *
   * @type {(key: string, value: unknown) => Promise<void>}
   */
  async setLocal(key, value) {
    await this.#store.put(`local/${key}`, value);
  }

  /** @type {(method: string, key: string, body?: object) => Promise<any>} */
  #call(method, key, body) {
    return this.#server.call(method, `/v1/users/me/data/${encodeURIComponent(key)}`, body);
  }
}

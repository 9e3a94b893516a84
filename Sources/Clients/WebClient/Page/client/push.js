/** `client.push`: the push token of this device. */
export class Push {
  #server;

  /** @param {{server: import("./requests.js").Requests}} context */
  constructor({ server }) {
    this.#server = server;
  }

  /** @returns {Promise<{providers: string[], webpush_key?: string}>} */
  async services() {
    return { providers: [], ...(await this.#server.call("GET", "/v1/push")) };
  }

  /**
   * @param {string} provider
   * @param {string} token
   * @param {object} [options]
   */
  async register(provider, token, options) {
    await this.#server.call("PUT", await this.#path(), { ...options, provider, token });
  }

  async unregister() {
    await this.#server.call("DELETE", await this.#path());
  }

  async isRegistered() {
    const own = (await this.#server.session()).device;
    /** @type {{devices: {device: string, push?: boolean}[]}} */
    const { devices } = await this.#server.call("GET", "/v1/devices");
    return devices.some(({ device, push }) => device === own && push);
  }

  async #path() {
    return `/v1/devices/${(await this.#server.session()).device}/push`;
  }
}

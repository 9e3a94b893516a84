/** `client.account`: the user's account and devices. */
export class OwnAccount {
  #server;

  /** @param {import("./waiting.js").Context} context */
  constructor({ server }) {
    this.#server = server;
  }

  /** Resolves to the profile, with the fields that only the user sees. */
  fetch() {
    return this.#server.call("GET", "/v1/users/me");
  }

  /** @param {{old: string, new: string}} passwords */
  async changePassword(passwords) {
    await this.#server.call("PUT", "/v1/users/me/password", passwords);
  }

  async devices() {
    return (await this.#server.call("GET", "/v1/devices")).devices ?? [];
  }

  /** @param {string} device */
  async removeDevice(device) {
    await this.#server.call("DELETE", `/v1/devices/${encodeURIComponent(device)}`);
  }

  homeNode() {
    return this.#server.call("GET", "/v1/gateway");
  }
}

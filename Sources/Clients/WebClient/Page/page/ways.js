// What the cluster's settings offer to a user who is logged in.

/** @typedef {Partial<import("../client/log-ins.js").LogInWays> & {reach?: string}} Ways */

/** @type {WeakMap<object, Promise<Ways>>} */
const waysOfClients = new WeakMap();

/**
 * The answer of `GET /v1/logins`. It is empty after a failure, and the next call asks again.
 *
 * @param {import("../client.js").RookeryClient} client
 * @returns {Promise<Ways>}
 */
export function clusterWays(client) {
  /** @param {unknown} error */
  function forget(error) {
    console.info("The cluster's settings did not load.", error);
    waysOfClients.delete(client);
    return {};
  }
  const ways = waysOfClients.get(client) ?? client.account.ways().catch(forget);
  waysOfClients.set(client, ways);
  return ways;
}

/**
 * Returns `node`, and hides it if only the app's server may connect people and change accounts.
 *
 * @type {(client: import("../client.js").RookeryClient, node: HTMLElement) => HTMLElement}
 */
export function unlessConfined(client, node) {
  clusterWays(client).then(({ reach }) => reach === "shared_chat" && (node.hidden = true));
  return node;
}

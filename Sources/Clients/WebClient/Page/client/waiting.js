/**
 * @typedef {object} Context What the parts of a client share.
 * @property {string} user
 * @property {import("./events.js").Events} events
 * @property {import("./tabs.js").SharedConnection} link
 * @property {import("./requests.js").Requests} server
 * @property {import("./expiry.js").Expiry} expiry
 * @property {Awaited<ReturnType<typeof import("./store.js").openStore>>} store
 * @property {boolean} isDirectoryOff Whether a search has found the directory turned off.
 */

/**
 * Resolves at the next event with this name, when the client closes, or at one of the `limits`.
 *
 * @param {Context} context
 * @param {string} name
 * @param {{signal?: AbortSignal, milliseconds?: number}} [limits]
 * @returns {Promise<void>}
 */
export function nextEvent({ events, link }, name, { signal, milliseconds = Infinity } = {}) {
  return new Promise((resolve) => {
    const finish = () => {
      clearTimeout(timer);
      for (const stop of subscriptions) stop();
      signal?.removeEventListener("abort", finish);
      resolve();
    };
    const timer = milliseconds < 2 ** 31 ? setTimeout(finish, milliseconds) : undefined;
    const subscriptions = [events.on(name, finish), events.on("closing", finish)];
    signal?.addEventListener("abort", finish);
    if (link.isStopped || signal?.aborted) finish();
  });
}

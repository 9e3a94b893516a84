const LOG_IN_OPTIONS = /** @type {const} */ (["name", "assertion", "exchange", "key"]);
const OTHER_OPTIONS = [
  "password", "otp", "register", "url", "cookie", "storage", "app", "resume", "receipts",
];
const OPTIONS = [...LOG_IN_OPTIONS, ...OTHER_OPTIONS];

/**
 * Checks the options of `connect`, and fills in their defaults. Throws a `TypeError`.
 *
 * @param {Record<string, unknown>} options
 * @param {string} origin Where the library came from.
 */
export function readOptions(options, origin) {
  const { key, assertion, exchange, cookie = false, receipts = "each" } = options;
  const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
  demand(!unknown, `unknown option "${unknown}"; the options are ${OPTIONS.join(", ")}`);
  const ways = LOG_IN_OPTIONS.filter((name) => options[name] !== undefined);
  demand(ways.length <= 1, `give only one of ${ways.join(", ")}`);
  // An unset environment variable must not look like the wish for the stored log-in.
  const isMeant = (/** @type {string} */ name) => name in options && (ways[0] ?? name) === name;
  if (isMeant("key")) {
    demand(typeof key === "string" && key !== "", '"key" must be the text of a server key');
    demand(!options.storage && !cookie, 'a key is never stored: leave out "storage" and "cookie"');
  } else if (isMeant("assertion")) {
    const isUsable = ["string", "function"].includes(typeof assertion);
    demand(isUsable, '"assertion" must be a text, or a function that fetches one');
  } else if (isMeant("exchange")) {
    demand(Object(exchange).code, '"exchange" needs issuer, code, verifier and redirect_uri');
  }
  const urls = [options.url ?? origin].flat().map((url) => String(url).replace(/\/$/, ""));
  const logsIn = ways.length > 0;
  const hasNode = urls.length > 0 && !(logsIn && urls[0].startsWith("file:"));
  demand(hasNode, '"url" must be the address of a node, or a list of them');
  demand(receipts === "each" || receipts === "summary", '"receipts" must be "each" or "summary"');
  const { storage = key ? null : `rookery ${urls[0]}` } = options;
  return { urls, storage, cookie, logsIn, hello: { client: options.app, receipts } };
}

/** @type {(isMet: boolean, rule: string) => void} */
function demand(isMet, rule) {
  if (!isMet) throw new TypeError(`connect: ${rule}`);
}

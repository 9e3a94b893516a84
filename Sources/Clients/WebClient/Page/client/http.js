import { RookeryError } from "./errors.js";
import { pause } from "./timing.js";

/** The delay after wrong passwords begins at a second, and the user should learn of that one. */
const BRIEF_REFUSAL_MILLISECONDS_MAXIMUM = 250;
const REFUSALS_MILLISECONDS_MAXIMUM = 8000;
/** With these causes, Node.js says that no connection was made. Browsers name no cause. */
const UNCONNECTED_CODES = ["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "UND_ERR_CONNECT_TIMEOUT"];
/** Any other error of a node says that the request had no effect. */
const UNKNOWN_OUTCOME_CODES = ["timeout", "internal"];

/** @type {Set<string>} The nodes on other machines that have taken plain text from this one. */
const trustingNodes = new Set();

/** Whether requests to this address cross a network in plain text. */
export function isExposed(url) {
  return /^http:\/\/(?!(localhost|127(\.\d+){3}|\[::1\])([:/]|$))/i.test(url);
}

/**
 * A node that refuses plain text does so when the network has seen the request. So before the
 * first password or token goes there, this provokes that refusal with a request that has neither.
 */
export async function checkPlainText(node, { timeout, request } = {}) {
  if (!isExposed(node) || trustingNodes.has(node)) return;
  await fetchJSON("GET", `${node}/v1/logins`, { timeout, request });
  trustingNodes.add(node);
}

/** Encodes JSON. Replaces unpaired surrogates, which the server refuses. */
export function encodeJSON(value) {
  return JSON.stringify(value, (key, member) =>
    typeof member === "string" ? member.replace(/\p{Surrogate}/gu, "\ufffd") : member,
  );
}

/**
 * Makes one HTTP request. Resolves to the body of the answer, or throws a `RookeryError`. It calls
 * `options.onUnknownOutcome` if the request has failed, but may have taken effect.
 */
export async function fetchJSON(method, url, options = {}) {
  const { body, token, timeout = 15_000, request = new AbortController() } = options;
  if ((body || token) && isExposed(url)) await checkPlainText(url.replace(/\/v1\/.*/, ""), options);
  const headers = { ...options.headers };
  if (body) headers["Content-Type"] = "application/json";
  if (token) headers.Authorization = `Bearer ${token}`;
  let response, answer;
  const timer = setTimeout(() => request.abort(new Error("the request timed out")), timeout);
  try {
    const { signal } = request;
    response = await fetch(url, { method, headers, body: encodeJSON(body), signal });
    answer = JSON.parse((await response.text()) || "{}");
  } catch (error) {
    if (!UNCONNECTED_CODES.includes(error.cause?.code)) options.onUnknownOutcome?.();
    // This includes the error pages of proxies, which are not JSON. Node.js names a wrong
    // certificate only in the cause.
    throw RookeryError.offline(error.cause?.message || error.message);
  } finally {
    clearTimeout(timer);
  }
  // An answer with 204 has no body that could name them.
  const ignored = response.status === 204 && response.headers.get("Rookery-Ignored");
  if (ignored) return { ignored: ignored.split(", ") };
  if (response.ok) return answer;
  if (!answer?.code || UNKNOWN_OUTCOME_CODES.includes(answer.code)) options.onUnknownOutcome?.();
  throw answer?.code ? new RookeryError(answer) : RookeryError.offline(`HTTP ${response.status}`);
}

/**
 * Repeats a request that a rate limit refuses for a moment. The clients of one process share its
 * HTTP connections and their limits, so a log-in can be refused for the requests of other clients.
 *
 * @type {<Answer>(request: () => Promise<Answer>) => Promise<Answer>}
 */
export async function outlastingRateLimit(request) {
  const end = performance.now() + REFUSALS_MILLISECONDS_MAXIMUM;
  for (;;) {
    try {
      return await request();
    } catch (/** @type {any} */ error) {
      const isBrief = error.after_ms <= BRIEF_REFUSAL_MILLISECONDS_MAXIMUM;
      if (error.code !== "rate_limited" || !isBrief || performance.now() > end) throw error;
      await pause(error.after_ms);
    }
  }
}

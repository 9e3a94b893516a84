import { RookeryError } from "./errors.js";

/** Encodes JSON. Replaces unpaired surrogates, which the server refuses. */
export function encodeJSON(value) {
  return JSON.stringify(value, (key, member) =>
    typeof member === "string" ? member.replace(/\p{Surrogate}/gu, "\ufffd") : member,
  );
}

/** Makes one HTTP request. Resolves to the body of the answer, or throws a `RookeryError`. */
export async function fetchJSON(method, url, { body, token, timeout = 15_000 } = {}) {
  const headers = {};
  if (body) headers["Content-Type"] = "application/json";
  if (token) headers.Authorization = `Bearer ${token}`;
  let response, answer;
  try {
    const signal = AbortSignal.timeout(timeout);
    response = await fetch(url, { method, headers, body: encodeJSON(body), signal });
    answer = JSON.parse((await response.text()) || "{}");
  } catch (error) {
    // This includes the error pages of proxies, which are not JSON.
    throw RookeryError.offline(error.message);
  }
  if (response.ok) return answer;
  throw answer?.code ? new RookeryError(answer) : RookeryError.offline(`HTTP ${response.status}`);
}

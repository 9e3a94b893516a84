import { RookeryError } from "./errors.js";

/** This covers the wait in the session's queue and the node's look-ups. */
const SIGNAL_REFUSAL_MILLISECONDS = 30_000;

/**
 * Returns the function that sends the app's signals. Their refusals become the event `error`.
 *
 * A refusal does not name its frame. It counts only after a recent signal, so that apps without
 * signals get no errors about typing or streamed answers.
 *
 * @type {(context: import("./waiting.js").Context) => (fields: object) => void}
 */
export function signalSender({ events, link }) {
  let sentAt = -Infinity;
  events.onFrame("error", (/** @type {Record<string, any>} */ frame) => {
    const isRecent = performance.now() - sentAt < SIGNAL_REFUSAL_MILLISECONDS;
    const endsSession = ["token_expired", "unauthenticated"].includes(frame.code);
    if (isRecent && !frame.id && !endsSession) events.emit("error", new RookeryError(frame));
  });
  return (fields) => {
    sentAt = performance.now();
    // The app may change its object while the frame waits.
    link.notify(JSON.parse(JSON.stringify({ op: "signal", ...fields })));
  };
}

import { RookeryError } from "./errors.js";
import { nextEvent } from "./waiting.js";

/**
 * @typedef {import("./outbox.js").Outbox} MessageQueue
 * @typedef {{chat: string, seq?: number, isGone?: boolean, error?: any}} QueuedMessage The outbox
 *     changes it in place.
 */

/**
 * Resolves when the cluster has stored a queued message. A refused one leaves the outbox.
 *
 * @param {import("./waiting.js").Context} context
 * @param {MessageQueue} outbox
 * @param {QueuedMessage} message
 */
export async function confirmation(context, outbox, message) {
  while (isOnItsWay(message) && !context.link.isStopped) await nextEvent(context, "outbox");
  const { chat, seq, error } = message;
  if (seq) return { chat, seq };
  if (error) {
    await outbox.discard(message);
    throw new RookeryError(error);
  }
  if (context.link.isStopped) throw RookeryError.offline("the client closed before the answer");
  throw unsentError("the message left the outbox without an answer", [message]);
}

/**
 * Waits for queued messages until the cluster has stored nothing for `milliseconds`. Throws if some
 * are left, unless a database keeps them for the next client.
 *
 * @param {import("./waiting.js").Context} context
 * @param {QueuedMessage[]} messages
 * @param {number} milliseconds
 */
export async function flushMessages(context, messages, milliseconds) {
  let end = performance.now() + milliseconds;
  const extend = () => (end = performance.now() + milliseconds);
  const subscriptions = ["sent", "progress"].map((name) => context.events.on(name, extend));
  while (messages.some(isOnItsWay) && !context.link.isStopped && performance.now() < end) {
    await nextEvent(context, "outbox", { milliseconds: end - performance.now() });
  }
  for (const stop of subscriptions) stop();
  const unsent = messages.filter((message) => !message.isGone);
  if (unsent.length === 0 || context.store.name) return;
  const reason = unsent[0].error?.message ?? "no answer in time";
  throw unsentError(`closed with ${unsent.length} unsent message(s): ${reason}`, unsent);
}

/** @param {QueuedMessage} message */
export function isOnItsWay({ isGone, error }) {
  return !isGone && !error;
}

/** @type {(message: string, unsent: QueuedMessage[]) => RookeryError} */
function unsentError(message, unsent) {
  return new RookeryError({ code: "unsent", retry: "no", message, unsent });
}

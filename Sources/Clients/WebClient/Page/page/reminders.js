// Chats that the user has marked as unread. A read position never moves back, so the marks are a
// value of her own data, which all her devices share.
import { emitViewEvent, perClient } from "./surface.js";

export const REMINDERS_KEY = "web.unread";

const remindersOf = perClient(() => ({ chats: /** @type {unknown[]} */ ([]) }));

/** @type {(client: object, chat: string) => boolean} */
export function isMarkedUnread(client, chat) {
  return remindersOf(client).chats.includes(chat);
}

/**
 * Follows the marks, and reports each change with the event `reminders`.
 *
 * @param {import("../client.js").RookeryClient} client
 */
export function watchReminders(client) {
  const follow = () =>
    fetchReminders(client).then(({ chats }) => showReminders(client, chats), postpone);
  /** @param {unknown} error */
  const postpone = (error) => console.info("The next session fetches the unread marks.", error);
  client.on("status", (/** @type {boolean} */ isOnline) => isOnline && follow());
  client.on("frame", (/** @type {{op: string, key?: string}} */ { op, key }) => {
    if (op === "data" && key === REMINDERS_KEY) follow();
  });
  if (client.isOnline) follow();
}

/** @param {import("../client.js").RookeryClient} client */
export async function fetchReminders(client) {
  // Asking for a missing key would count as a refused request on the operator's page.
  const exists = (await client.data.list()).some(({ key }) => key === REMINDERS_KEY);
  const { value, version = 0 } = (exists ? await client.data.get(REMINDERS_KEY) : null) ?? {};
  return { chats: Array.isArray(value) ? value : [], version };
}

/** @type {(client: object, chats: unknown[]) => void} */
export function showReminders(client, chats) {
  remindersOf(client).chats = chats;
  emitViewEvent("reminders");
}

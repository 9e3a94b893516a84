// Sets and clears the marks that `page/reminders.js` follows.
import { REMINDERS_KEY, fetchReminders, showReminders } from "../page/reminders.js";

const REMINDERS_MAXIMUM = 500;
const REMINDER_ATTEMPTS_MAXIMUM = 4;

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {string} chat
 * @param {boolean} isMarked
 */
export async function setMarkedUnread(client, chat, isMarked) {
  for (let round = 1; ; round += 1) {
    const { chats, version } = await fetchReminders(client);
    const others = chats.filter((other) => other !== chat);
    const changed = isMarked ? [...others, chat].slice(-REMINDERS_MAXIMUM) : others;
    try {
      await client.data.set(REMINDERS_KEY, changed, { version });
      return showReminders(client, changed);
    } catch (/** @type {any} */ error) {
      if (error.code !== "version_conflict" || round === REMINDER_ATTEMPTS_MAXIMUM) throw error;
    }
  }
}

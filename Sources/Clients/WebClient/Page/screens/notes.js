// Notes to oneself are a group of one. The user's own data says which, for all her devices.
import { t } from "../page/texts.js";

const NOTES_KEY = "web.notes";

/**
 * Resolves to the chat for notes. Once another person is in it, a new one takes its place.
 *
 * @param {import("../client.js").RookeryClient} client
 * @returns {Promise<string>}
 */
export async function notesChat(client) {
  const known = (await client.data.get(NOTES_KEY))?.value;
  if (typeof known === "string" && /^\d{1,19}$/.test(known)) {
    await client.chats.refresh(known);
    if (client.chats.get(known)?.members_count === 1) return known;
  }
  const group = { title: t("Notes to self"), members: [], history: "joined", reuse: false };
  const chat = await client.chats.createGroup(group);
  await client.data.set(NOTES_KEY, chat);
  return chat;
}

// Who may write in a chat.
import { partnerOf } from "./names.js";
import { t } from "./texts.js";
import { dateAndTime, duration } from "./times.js";

/** The app has closed the chat, so no member adds or changes anything in it. */
export function isFrozen(client, chat) {
  return Boolean(client.chats.get(chat)?.frozen);
}

/** Whether the user has the powers of an admin, which rest while the chat is frozen. */
export function isAdminOf(client, chat) {
  return ["admin", "owner"].includes(client.chats.get(chat)?.role) && !isFrozen(client, chat);
}

/** A channel is a group in which only admins may write. */
export function isChannel(client, chat) {
  return client.properties.get(chat).post === "admins";
}

/** The rules of a group that differ from the defaults, as sentences. */
export function describeRules({ post, slow_s }) {
  return [
    post === "admins" && t("Only admins can write here."),
    slow_s > 0 && t("Slow mode: {duration} between messages.", { duration: duration(slow_s) }),
  ].filter(Boolean);
}

/** @returns {any} What limits the user's own writing: `{text, isBlocked, isReader}`. */
export function writingLimit(client, chat, silencedUntil) {
  if (isFrozen(client, chat)) {
    return { text: t("This chat is closed."), isBlocked: true, isReader: true };
  }
  const partner = partnerOf(client.chats.get(chat) ?? {});
  if (partner && client.people.get(partner)?.deleted) {
    return { text: t("This account was deleted, so it gets no messages."), isBlocked: true };
  }
  if (silencedUntil > client.time) {
    const time = dateAndTime(silencedUntil);
    return { text: t("You are silenced until {time}.", { time }), isBlocked: true };
  }
  const properties = client.properties.get(chat);
  if (isAdminOf(client, chat)) return {};
  const isReader = isChannel(client, chat);
  return { text: describeRules(properties)[0], isBlocked: isReader, isReader };
}

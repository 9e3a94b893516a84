// Words for people, chats and entries.
import { pageDirection, pageLanguage, pageLocale, t } from "./texts.js";
import { calendarDate, clockTime, dateAndTime, daysAgo, duration } from "./times.js";

/** A text without any such character is blank. */
const VISIBLE_CHARACTER = /[^\s\p{Cc}\p{M}\p{DI}\u2800]/u;
const REACTION_CHARACTERS_MAXIMUM = 16;

/**
 * Makes a name one line whose direction does not reorder the sentence around it. A blank name,
 * which earlier releases have stored, becomes empty.
 */
export function isolated(name = "") {
  if (!VISIBLE_CHARACTER.test(name)) return "";
  const plain = name.replace(/[\u202a-\u202e\u2066-\u2069]/g, "").replace(/[\s\p{Cc}]+/gu, " ");
  const mayRunLeftwards = /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc]/.test(plain);
  return mayRunLeftwards ? `\u2068${plain}\u2069` : plain;
}

export function fullName(client, user) {
  const { deleted, name } = client.people.get(user) ?? {};
  if (deleted) return t("Deleted account");
  return isolated(client.people.name(user)) || name || t("Unknown user");
}

/** The name of a bot, such as "Harbour Goods", stays whole. */
export function firstName(client, user) {
  if (client.people.get(user)?.bot) return fullName(client, user);
  return isolated(client.people.name(user).split(/[\s\p{Cc}]/u)[0]) || fullName(client, user);
}

/** "@anna". The names that the cluster makes up for an app's accounts, like `~6`, stay hidden. */
export function handleOf(client, user) {
  const name = client.people.get(user)?.name;
  if (!name || name.startsWith("~")) return undefined;
  return pageDirection === "rtl" ? `\u2066@${name}\u2069` : `@${name}`;
}

/** In other languages "you" would change the words around it, so they use the user's name. */
function isCalledYou(client, user) {
  return user === client.user && pageLanguage === "en";
}

/** "Mara, Jon and Tomek", or "Mara, Jon, Tomek and 3 others". Unknown users are others. */
export function nameList(client, users, total = users.length) {
  const name = (user) => (isCalledYou(client, user) ? "you" : firstName(client, user));
  const isNamed = (user) => total === 1 || isCalledYou(client, user) || client.people.get(user);
  const names = users.slice(0, total > 4 ? 3 : 4).filter(isNamed).map(name);
  const count = total - names.length;
  if (count > 0 && names.length === 0) return t("{count} person|{count} people", { count });
  if (count > 0) names.push(t("{count} other|{count} others", { count }));
  return enumerated(names);
}

function enumerated(words) {
  if (words.length < 2) return words[0] ?? "";
  return t("{first} and {last}", { first: words.slice(0, -1).join(t(", ")), last: words.at(-1) });
}

/** The other user of a direct chat. */
export function partnerOf(row) {
  return row.kind === "direct" ? row.users[0] : undefined;
}

export function chatTitle(client, row) {
  if (partnerOf(row)) return fullName(client, partnerOf(row));
  // A row with a title has no `users`, even if that title is blank.
  if (row.title) return isolated(row.title) || t("A group without a title");
  return nameList(client, row.users, (row.members_count ?? 1) - 1) || t("Only you");
}

/** A reaction may be any short text. The limit keeps a sentence from passing as one. */
export function reactionName(emoji) {
  const shown = [...emoji].slice(0, REACTION_CHARACTERS_MAXIMUM).join("");
  const name = isolated(shown);
  return name && shown !== emoji ? `${name}…` : name;
}

export function describeTyping(client, row) {
  const users = client.typing.users(row.chat);
  if (users.length === 0) return "";
  const names = nameList(client, users);
  return t("{names} is typing …|{names} are typing …", { names, count: users.length });
}

export function describePresence(client, user) {
  if (client.presence.isOnline(user)) return t("online");
  const time = client.presence.lastSeen(user);
  if (!time) return "";
  if (daysAgo(time) === 0) return t("last seen at {time}", { time: clockTime(time) });
  return t("last seen on {date}", { date: calendarDate(time) });
}

/** Describes a change of the chat. Messages, their changes and unknown kinds have no words. */
export function describeChange(client, entry) {
  const deed = describeDeed(client, entry);
  return deed && `${actorName(client, entry)} ${deed}`;
}

function actorName(client, { from, by = from }) {
  return isCalledYou(client, by) ? "You" : firstName(client, by);
}

function describeDeed(client, entry) {
  const others = () => nameList(client, (entry.users ?? []).filter((user) => user !== entry.from));
  switch (entry.kind) {
    case "join":
      if (entry.seq === 1) return t("started the chat");
      return others() ? t("added {names}", { names: others() }) : t("joined");
    case "leave":
      if (!others()) return t("left");
      if (entry.banned) return t("banned {names}", { names: others() });
      return t("removed {names}", { names: others() });
    case "role":
      return describeRole(entry, others());
    case "title":
      if (!isolated(entry.title)) return t("removed the title");
      return t("named the group “{title}”", { title: isolated(entry.title) });
    case "settings":
      return describeSettings(entry.settings ?? {});
    case "pin":
      return entry.on ? t("pinned a message") : t("unpinned a message");
    default:
      return "";
  }
}

function describeRole({ role, silenced_until: until }, names) {
  if (until > 0) return t("silenced {names} until {time}", { names, time: dateAndTime(until) });
  if (until === 0) return t("let {names} write again", { names });
  const words = { owner: t("the owner"), admin: t("an admin") }[role] ?? t("a member");
  if (!names) return t("became {role}", { role: words });
  return t("made {names} {role}", { names, role: words });
}

function describeSettings({ avatar, about, post, slow_s: seconds, expire_s, frozen, data }) {
  const deeds = [
    avatar !== undefined && (avatar ? t("changed the picture") : t("removed the picture")),
    about !== undefined && (about ? t("changed the description") : t("removed the description")),
    post && (post === "admins" ? t("let only admins write") : t("let everybody write")),
    seconds > 0 && t("set slow mode to {duration}", { duration: duration(seconds) }),
    seconds === 0 && t("turned slow mode off"),
    expire_s > 0 && t("set messages to disappear after {duration}", lifetimeOf({ expire_s })),
    expire_s === 0 && t("turned disappearing messages off"),
    frozen !== undefined && (frozen ? t("closed the chat") : t("reopened the chat")),
  ].filter(Boolean);
  // Only the app knows what its `data` means.
  return enumerated(deeds) || (data === undefined ? t("changed the settings") : "");
}

function lifetimeOf({ expire_s }) {
  return { duration: duration(expire_s) };
}

/** Says when the new messages of a chat expire, if they do. */
export function describeExpiry(row) {
  return row.expire_s > 0 && t("Messages disappear after {duration}.", lifetimeOf(row));
}

/** What stands in the place of a message without a text, else `undefined`. */
export function describeMissingText(message) {
  if (message.expired) return t("Expired message");
  if (message.deleted) return t("Deleted message");
  if (message.text) return undefined;
  if (message.type === "sealed") return t("Encrypted: needs an app");
  const files = filesOf(message);
  if (files.length === 0) return t("A message that this app cannot show");
  const count = files.length;
  if (count > 1 && files.every(isPicture)) return t("{count} picture|{count} pictures", { count });
  if (count > 1) return t("{count} file|{count} files", { count });
  if (files[0].duration_ms) return t("Voice note");
  return isPicture(files[0]) ? t("Picture") : isolated(files[0].name);
}

/** The ids and descriptions of a message's files. A sender can put anything into `data`. */
export function filesOf({ attachments = [], data }) {
  const text = (value) => (typeof value === "string" ? value.replace(/\p{Bidi_C}/gu, "") : "");
  const count = (value) => (Number.isSafeInteger(value) && value >= 0 ? value : undefined);
  return attachments.map((id, index) => {
    const file = data?.files?.[index] ?? {};
    const [size, width, height] = [file.size, file.width, file.height].map(count);
    const [thumbnail_offset, duration_ms] = [file.thumbnail_offset, file.duration_ms].map(count);
    const name = text(file.name).slice(-255).trim() || t("File");
    return { id, name, type: text(file.type), size, width, height, thumbnail_offset, duration_ms };
  });
}

export function isPicture({ type }) {
  return /^image\/(png|jpeg|gif|webp|avif)$/.test(type);
}

export function fileSize(bytes) {
  if (bytes === undefined) return "";
  if (bytes < 1000) return t("{count} byte|{count} bytes", { count: bytes });
  if (bytes < 999_500) return `${Math.round(bytes / 1000)} kB`;
  return `${(Math.round(bytes / 1e5) / 10).toLocaleString(pageLocale)} MB`;
}

/** One line about an entry, for the chat list and notifications. It ends with `text`, if any. */
export function describeEntry(client, entry, text) {
  const actor = actorName(client, entry);
  switch (entry.kind) {
    case "message": {
      const isPlain = entry.from !== client.user && client.chats.get(entry.chat)?.kind === "direct";
      const sender = entry.from === client.user ? t("You") : actor;
      return isPlain ? text : `${sender}: ${text}`;
    }
    case "edit":
      return t("{actor} edited: {text}", { actor, text });
    case "delete":
      return t("{actor} deleted a message", { actor });
    case "react":
      if (!entry.on) return t("{actor} removed a reaction", { actor });
      return t("{actor} reacted {emoji}", { actor, emoji: reactionName(entry.emoji) });
    default:
      return describeChange(client, entry);
  }
}

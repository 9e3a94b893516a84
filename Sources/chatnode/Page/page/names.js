// Words for people, chats and entries.
import { calendarDate, clockTime, daysAgo } from "./times.js";

/** Keeps the direction of a name from reordering the sentence around it. */
function isolated(name) {
  const plain = name.replace(/[\u202a-\u202e\u2066-\u2069]/g, "").replace(/\s+/g, " ");
  const mayRunLeftwards = /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc]/.test(plain);
  return mayRunLeftwards ? `\u2068${plain}\u2069` : plain;
}

export function counted(count, noun) {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

export function fullName(client, user) {
  if (client.people.get(user)?.deleted) return "Deleted account";
  return isolated(client.people.name(user)) || "…";
}

export function firstName(client, user) {
  return isolated(client.people.name(user).split(/\s/)[0]) || fullName(client, user);
}

/** "Mara, Jon and Tomek", or "Mara, Jon, Tomek and 3 others". */
export function nameList(client, users, total = users.length) {
  const name = (user) => (user === client.user ? "you" : firstName(client, user));
  const names = users.slice(0, total > 4 ? 3 : 4).map(name);
  if (total > names.length) names.push(counted(total - names.length, "other"));
  return [names.slice(0, -1).join(", "), names.at(-1)].filter(Boolean).join(" and ");
}

/** The other user of a direct chat. */
export function partnerOf(row) {
  return row.kind === "direct" ? row.users[0] : undefined;
}

export function chatTitle(client, row) {
  if (partnerOf(row)) return fullName(client, partnerOf(row));
  if (row.title?.trim()) return isolated(row.title);
  return nameList(client, row.users, (row.members_count ?? 1) - 1) || "Only you";
}

export function describeTyping(client, row) {
  const users = client.typing.users(row.chat);
  if (users.length === 0) return "";
  return `${nameList(client, users)} ${users.length === 1 ? "is" : "are"} typing …`;
}

export function describePresence(client, user) {
  if (client.presence.isOnline(user)) return "online";
  const time = client.presence.lastSeen(user);
  if (!time) return "";
  return `last seen ${daysAgo(time) === 0 ? `at ${clockTime(time)}` : `on ${calendarDate(time)}`}`;
}

/** Describes a change of members. Other kinds of entries have no words. */
export function describeChange(client, entry) {
  const actor = entry.from === client.user ? "You" : firstName(client, entry.from);
  const others = () => nameList(client, (entry.users ?? []).filter((user) => user !== entry.from));
  switch (entry.kind) {
    case "join":
      if (entry.seq === 1) return `${actor} started the chat`;
      return others() ? `${actor} added ${others()}` : `${actor} joined`;
    case "leave":
      return others() ? `${actor} removed ${others()}` : `${actor} left`;
    case "role": {
      const role = { owner: "the owner", admin: "an admin" }[entry.role] ?? "a member";
      return others() ? `${actor} made ${others()} ${role}` : `${actor} became ${role}`;
    }
    default:
      return "";
  }
}

/** One line about an entry, for the chat list, search results and notifications. */
export function describeEntry(client, entry) {
  if (entry.kind !== "message") return describeChange(client, entry);
  const text = entry.text?.slice(0, 200) ?? "";
  if (entry.from === client.user) return `You: ${text}`;
  const isDirect = client.chats.get(entry.chat)?.kind === "direct";
  return isDirect ? text : `${firstName(client, entry.from)}: ${text}`;
}

import { element, setClasses } from "./elements.js";
import { chatTitle, fullName, partnerOf } from "./names.js";

/** The class of one of eight colours, the same on every device. */
export function toneOf(id) {
  return `tone-${Number(id.slice(-3)) % 8}`;
}

/** What `avatar` needs to draw a user. */
export function userLook(client, user) {
  const isOnline = client.presence.isOnline(user);
  const isBot = client.people.get(user)?.bot;
  return { name: fullName(client, user), tone: toneOf(user), isOnline, isBot };
}

export function chatLook(client, row) {
  if (partnerOf(row)) return userLook(client, partnerOf(row));
  return { name: chatTitle(client, row), tone: toneOf(row.chat) };
}

export function avatar({ name, tone, isOnline }) {
  const initials = name.split(" ", 2).map((word) => word.match(/[\p{L}\p{N}\p{So}]/u)?.[0]);
  const text = initials.join("").toUpperCase();
  const node = element(`span.avatar.${tone}`, { "aria-hidden": true }, text);
  setClasses(node, { online: isOnline });
  return node;
}

/** A name on one line. No name is long enough to push the mark of a bot out of it. */
export function nameLine(selector, { name, isBot }) {
  if (!isBot) return element(`${selector}.line`, name);
  return element(`${selector}.marked`, element("span.line", name), botMark());
}

export function botMark() {
  return element("span.bot", "bot");
}

/** An avatar beside a name and a second line. */
export function card(look, detail) {
  const name = nameLine("b", look);
  return [avatar(look), element("span.lines", name, element("small.line", detail))];
}

/** Display names are not unique, so the card of a user shows the account's name too. */
export function userCard(client, user, remark) {
  const name = client.people.get(user)?.name;
  return card(userLook(client, user), [name && `@${name}`, remark].filter(Boolean).join(" · "));
}

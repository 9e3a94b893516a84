import { element, setClasses } from "./elements.js";
import { PICTURE_BYTES_MAXIMUM, modestPictureAddress } from "./files.js";
import { chatTitle, fullName, handleOf, partnerOf } from "./names.js";
import { perClient, surfaceOf } from "./surface.js";
import { t } from "./texts.js";

const AVATARS_MAXIMUM = 300;
/** Promises of blob URLs by attachment, the least recently used first. */
const avatarsOfClient = perClient(() => new Map());

/** The part of a look that gives it a picture. */
export function pictureLook(client, picture) {
  const load = client.attachments.isStored(picture) && (() => avatarAddress(client, picture));
  return { picture, load };
}

function avatarAddress(client, id) {
  const avatarAddresses = avatarsOfClient(client);
  const download = () => client.attachments.download(id, { bytesMaximum: PICTURE_BYTES_MAXIMUM });
  const keepInitials = (error) => {
    if (error.isTemporary) avatarAddresses.delete(id);
    console.info("A picture did not load, so the initials stay.", error);
  };
  const show = (blob) => modestPictureAddress(client, blob);
  const address = avatarAddresses.get(id) ?? download().then(show, keepInitials);
  avatarAddresses.delete(id);
  avatarAddresses.set(id, address);
  if (avatarAddresses.size > AVATARS_MAXIMUM) {
    const [[oldest, unused]] = avatarAddresses;
    avatarAddresses.delete(oldest);
    unused.then(URL.revokeObjectURL);
  }
  return address;
}

/** The class of one of eight colours, the same on every device. */
export function toneOf(id) {
  return `tone-${Number(id.slice(-3)) % 8}`;
}

/** What `avatar` needs to draw a user. */
export function userLook(client, user) {
  const isOnline = client.presence.isOnline(user);
  const profile = client.people.get(user);
  const look = { name: fullName(client, user), tone: toneOf(user), isOnline, isBot: profile?.bot };
  return { ...look, ...pictureLook(client, profile?.avatar) };
}

export function chatLook(client, row) {
  if (partnerOf(row)) return userLook(client, partnerOf(row));
  const picture = pictureLook(client, row.avatar);
  return { name: chatTitle(client, row), tone: toneOf(row.chat), ...picture };
}

export function avatar({ name, tone, isOnline, picture, load }) {
  const initials = name.split(" ", 2).map((word) => word.match(/[\p{L}\p{N}\p{So}]/u)?.[0]);
  const text = initials.join("").toUpperCase();
  const node = element(`span.avatar.${tone}`, { "aria-hidden": true }, text);
  setClasses(node, { online: isOnline });
  const onload = ({ target }) => node.replaceChildren(target);
  const onerror = ({ target }) => target.remove();
  const attributes = { referrerpolicy: "no-referrer", onload, onerror };
  const show = (src) => src && node.append(element("img", { ...attributes, src }));
  // Only an element loads from other sites, and the node is not yet in one.
  const showForeign = () => surfaceOf(node)?.allowsPicture?.(picture) && show(picture);
  if (load) load().then(show);
  else if (picture) requestAnimationFrame(showForeign);
  return node;
}

/** A name on one line. No name is long enough to push the mark of a bot out of it. */
export function nameLine(selector, { name, isBot }) {
  if (!isBot) return element(`${selector}.line`, { dir: "auto" }, name);
  return element(`${selector}.marked`, element("span.line", { dir: "auto" }, name), botMark());
}

export function botMark() {
  return element("span.bot", t("bot"));
}

/** An avatar beside a name and a second line. */
export function card(look, detail) {
  const name = nameLine("b", look);
  return [avatar(look), element("span.lines", name, element("small.line", detail))];
}

/** Display names are not unique, so the card of a user shows the account's name too. */
export function userCard(client, user, remark) {
  return card(userLook(client, user), [handleOf(client, user), remark].filter(Boolean).join(" · "));
}

// Addresses: `#/17` is a chat, `#/17/3041` a message in it, `#/17/3041/thread` its thread,
// `#/@anna` a user, `#/join/kX3vPq8ZtB1m?group=Choir` an invite. `#reset=CODE&name=anna` sets a
// password, and `#confirm=CODE` confirms an e-mail address.
import { pushAddress, replaceAddress } from "./steps.js";
import { activeSurface, isEmbedded } from "./surface.js";

const LINKED_TITLE_LENGTH_MAXIMUM = 60;

export function currentRoute() {
  return routeOf(location.hash);
}

/** @param {string} hash Such as "#/17/3041". */
export function routeOf(hash) {
  const pattern = /^#\/(?:(\d{1,20})(?:\/(\d{1,15})(\/thread)?)?|@([\w.-]+)|join\/([\w-]{1,128}))$/;
  const [path, query] = hash.split("?");
  const [, chat, number, isThread, name, invite] = path.match(pattern) ?? [];
  const fields = new URLSearchParams(query ?? path.slice(1));
  const code = fields.get("reset");
  const reset = code && { code, name: fields.get("name") ?? "" };
  const title = linkedTitle(fields.get("group") ?? "");
  const place = { [isThread ? "thread" : "seq"]: Number(number) || undefined };
  const confirm = fields.get("confirm");
  return { chat, ...place, name, invite, title, reset, confirm };
}

/** Takes `#assertion=JWT` or a provider's answer out of the address, where others could read it. */
export function takeArrival() {
  const assertion = new URLSearchParams(location.hash.slice(1)).get("assertion");
  const answer = new URLSearchParams(location.search);
  if (!assertion && !answer.has("state")) return undefined;
  replaceAddress(".");
  return { assertion, answer };
}

export function linkedTitle(title) {
  return [...title].slice(0, LINKED_TITLE_LENGTH_MAXIMUM).join("").trim();
}

/** Without a chat, it is the address of the list. */
export function addressOf(chat, seq) {
  const hash = `#/${[chat, seq].filter(Boolean).join("/")}`;
  return isEmbedded ? fullAddress(hash) : hash;
}

/** Resolves an address against that of the node's page, also in an element. */
export function fullAddress(address) {
  return new URL(address, new URL(".", import.meta.url)).href;
}

export function goTo(chat, seq) {
  activeSurface().goTo(chat, seq);
}

/** How the messenger's page navigates. */
export function goToAddress(chat, seq) {
  const address = addressOf(chat, seq);
  if (location.hash !== address) pushAddress(address);
  dispatchEvent(new HashChangeEvent("hashchange"));
}

/** Takes the message out of the address, so that a reload shows the end of the chat. */
export function forgetLinkedMessage(chat) {
  if (!isEmbedded && location.hash !== addressOf(chat)) replaceAddress(addressOf(chat));
}

/** The attributes of a link to a chat or message. It also works if its address is current. */
export function linkTo(chat, seq) {
  function onclick(event) {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    goTo(chat, seq);
  }
  return { href: addressOf(chat, seq), onclick };
}

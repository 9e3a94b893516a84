// Addresses: `#/17` is a chat, `#/17/3041` a message in it, `#/@anna` a user, and
// `#/join/kX3vPq8ZtB1m` an invite.

export function currentRoute() {
  const pattern = /^#\/(?:(\d{1,20})(?:\/(\d{1,15}))?|@([\w.-]+)|join\/([\w-]{1,128}))$/;
  const [, chat, seq, name, invite] = location.hash.match(pattern) ?? [];
  return { chat, seq: Number(seq) || undefined, name, invite };
}

/** Without a chat, it is the address of the list. */
export function addressOf(chat, seq) {
  return `#/${[chat, seq].filter(Boolean).join("/")}`;
}

export function addressOfInvite(invite) {
  return `#/join/${invite}`;
}

export function fullAddress(address) {
  return new URL(address, location.href).href;
}

export function goTo(chat, seq) {
  const address = addressOf(chat, seq);
  if (location.hash !== address) history.pushState(null, "", address);
  dispatchEvent(new HashChangeEvent("hashchange"));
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

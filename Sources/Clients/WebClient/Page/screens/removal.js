// Tells the views that show a message's content outside the log when that content must go.

/** @typedef {import("./downloads.js").FilePlace} FilePlace */
/** @typedef {Omit<import("./downloads.js").Album, "files">} ShownMessage */
/** @typedef {{chat: string, kind: string, target: number, attachments?: string[]}} ChangeEntry */

/** @type {(change: ChangeEntry, shown: ShownMessage) => boolean} */
function isChangeOf({ chat, target }, { message }) {
  return chat === message.chat && target === message.seq;
}

/**
 * Calls the listener when the message expires, is deleted or cleared, and when the user loses the
 * chat. It also does so after a restore, which can give the `seq` to another message. An unsent
 * `shown.message` may be replaced by its entry meanwhile.
 *
 * @type {(shown: ShownMessage, signal: AbortSignal, listener: () => void) => void}
 */
export function watchMessageRemoval(shown, signal, listener) {
  const { client } = shown;
  const { chat } = shown.message.unsent ?? shown.message;
  /** @param {ChangeEntry} change */
  const checkChange = (change) => {
    if (change.kind === "delete" && isChangeOf(change, shown)) listener();
  };
  const checkChat = () => {
    const row = client.chats.get(chat);
    if (!row || row.hidden_through >= (shown.message.seq ?? Infinity)) listener();
  };
  signal.addEventListener("abort", client.on("change", checkChange));
  signal.addEventListener("abort", client.on("chats", checkChat));
  signal.addEventListener("abort", client.on("reset", listener));
  signal.addEventListener("abort", client.messages.onExpiry(shown, listener));
}

/**
 * Also calls the listener when an edit takes the file from its message.
 *
 * @type {(place: FilePlace, signal: AbortSignal, listener: () => void) => void}
 */
export function watchFileRemoval({ album, index }, signal, listener) {
  /** @param {ChangeEntry} change */
  const checkEdit = (change) => {
    if (!isChangeOf(change, album)) return;
    if (change.attachments?.includes(album.files[index].id) === false) listener();
  };
  signal.addEventListener("abort", album.client.on("change", checkEdit));
  watchMessageRemoval(album, signal, listener);
}

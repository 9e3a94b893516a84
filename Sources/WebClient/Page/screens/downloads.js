// Loads the files of a message.
import { element } from "../page/elements.js";
import { explain } from "../page/refusals.js";
import { t } from "../page/texts.js";

/**
 * @typedef {{id: string, name: string, type: string, size?: number, thumbnail_offset?: number,
 *     duration_ms?: number}} DescribedFile
 * @typedef {{chat?: string, seq?: number, from: string, time: number, expires?: number,
 *     attachments?: string[], unsent?: {chat: string}}} FileMessage
 * @typedef {{client: import("../client.js").RookeryClient, files: DescribedFile[],
 *     unsent?: {uploads?: {isDone?: boolean}[]}, expires?: number, message: FileMessage}} Album
 * @typedef {{album: Album, index: number}} FilePlace
 */

/**
 * Takes the file from the outbox until it is uploaded.
 *
 * @param {FilePlace} place
 * @param {{signal: AbortSignal, wantsThumbnail?: boolean, bytesMaximum?: number}} options
 * @returns {Promise<Blob>}
 */
export async function loadFile({ album, index }, { wantsThumbnail, ...options }) {
  const { client, files, unsent, expires } = album;
  if (unsent?.uploads && !unsent.uploads[index].isDone) {
    const { blob, thumbnail_offset: offset } = await client.outbox.file(unsent, index);
    // No server has checked this type, and a browser would run the scripts of some.
    const isMedia = /^(image|audio|video)\/\w+$/.test(blob.type);
    const type = isMedia ? blob.type : "application/octet-stream";
    return wantsThumbnail ? blob.slice(offset, blob.size, type) : blob.slice(0, offset, type);
  }
  const { id, thumbnail_offset: offset } = files[index];
  if (wantsThumbnail) return client.attachments.download(id, { ...options, expires, offset });
  const blob = await client.attachments.download(id, { ...options, expires });
  return blob.slice(0, offset || blob.size, blob.type);
}

/**
 * Calls the listener when the file's message expires, is deleted or cleared, or loses the file, and
 * when the user loses the chat.
 *
 * @type {(place: FilePlace, signal: AbortSignal, listener: () => void) => void}
 */
export function watchRemoval({ album, index }, signal, listener) {
  const { client } = album;
  const { chat } = album.message.unsent ?? album.message;
  /** @param {{chat: string, kind: string, target: number, attachments?: string[]}} change */
  const checkChange = (change) => {
    if (change.chat !== chat || change.target !== album.message.seq) return;
    const isDetached = change.attachments?.includes(album.files[index].id) === false;
    if (change.kind === "delete" || isDetached) listener();
  };
  const checkChat = () => {
    const row = client.chats.get(chat);
    if (!row || row.hidden_through >= (album.message.seq ?? Infinity)) listener();
  };
  signal.addEventListener("abort", client.on("change", checkChange));
  signal.addEventListener("abort", client.on("chats", checkChat));
  signal.addEventListener("abort", client.messages.onExpiry(album, listener));
}

/** @param {unknown} error */
export function explainDownload(error) {
  const words = { not_found: t("This file is gone."), unreadable: t("This file cannot be read.") };
  return explain(error, words);
}

/** @type {(address: string, name: string) => void} */
export function saveFile(address, name) {
  element("a", { href: address, download: name }).click();
}

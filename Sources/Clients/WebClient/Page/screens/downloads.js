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
 *     unsent?: {uploads?: {id?: string, isDone?: boolean}[]}, expires?: number,
 *     message: FileMessage}} Album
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
  const isUploading = () => unsent?.uploads && !unsent.uploads[index].isDone;
  const local = isUploading() && (await client.outbox.file(unsent, index).catch((error) => {
    // If the upload has ended meanwhile, the cluster has the file.
    if (isUploading()) throw error;
  }));
  if (local) {
    const { blob, thumbnail_offset: offset } = local;
    // No server has checked this type, and a browser would run the scripts of some.
    const isMedia = /^(image|audio|video)\/\w+$/.test(blob.type);
    const type = isMedia ? blob.type : "application/octet-stream";
    return wantsThumbnail ? blob.slice(offset, blob.size, type) : blob.slice(0, offset, type);
  }
  const id = unsent?.uploads?.[index].id ?? files[index].id;
  const offset = files[index].thumbnail_offset;
  if (wantsThumbnail) return client.attachments.download(id, { ...options, expires, offset });
  const blob = await client.attachments.download(id, { ...options, expires });
  return blob.slice(0, offset || blob.size, blob.type);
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

import { randomHex } from "./identifiers.js";
import { prepareFile, refuseUnreadable } from "./pictures.js";

/**
 * @typedef {import("./pictures.js").PreparedFile} StoredFile
 * @typedef {File | StoredFile} GivenFile
 * @typedef {{key?: string, id?: string, isDone?: boolean}} UploadState `key` is that of the bytes.
 * @typedef {{content: Record<string, any>, uploads: UploadState[], client_id?: string}} Parcel
 */

/** Holds the place of a file in `attachments` until it is uploaded. It names no upload. */
const UNSENT_FILE_ID = "a-0000000000000000";

/** The files of unsent messages. Each has its own key, so a message's change copies no bytes. */
export class UnsentFiles {
  #context;
  #attachments;
  /** @type {Map<string | undefined, GivenFile>} Those that this tab has added. */
  #given = new Map();

  /**
   * @param {Record<string, any>} context
   * @param {import("./attachments.js").Attachments} attachments
   */
  constructor(context, attachments) {
    this.#context = context;
    this.#attachments = attachments;
  }

  /** @type {(content: object, files: (GivenFile & {id?: string})[]) => Parcel} */
  describe(content, files) {
    const newUpload = () => ({ key: `file/${randomHex(16)}` });
    const uploads = files.map(({ id }) => (id ? { isDone: true } : newUpload()));
    return { uploads, content: files.reduce(contentWithFile, content) };
  }

  /** @type {(message: Parcel, files: GivenFile[]) => Promise<unknown>} */
  keep({ uploads }, files) {
    const writes = files.map((file, index) => {
      const { key } = uploads[index];
      return key && this.#given.set(key, file) && this.#context.store.put(key, file);
    });
    // The database may be full, and some private windows store no files.
    return Promise.all(writes).catch((error) => console.warn("Files stay in memory.", error));
  }

  /** @type {(upload: UploadState) => Promise<StoredFile>} */
  async read({ key = "" }) {
    const { store } = this.#context;
    const file = this.#given.get(key) ?? (await store.get(key));
    if (!file) refuseUnreadable({ message: "the file is no longer on this device" });
    if (file.blob) return file;
    const prepared = await prepareFile(file);
    if (prepared.blob === file) return prepared;
    // An upload must go on with the same bytes, so the first result counts for all tabs.
    const keepFirst = (/** @type {any} */ stored) => stored && (stored.blob ? stored : prepared);
    const first = (await store.update(key, keepFirst).catch(console.warn)) ?? prepared;
    if (this.#given.has(key)) this.#given.set(key, first);
    return first;
  }

  /**
   * Uploads the message's next file.
   *
   * @param {Parcel} message
   * @param {AbortSignal} signal
   * @param {(changes: object) => Promise<void>} save Changes the message.
   */
  async uploadNext(message, signal, save) {
    const { events } = this.#context;
    const index = message.uploads.findIndex(({ isDone }) => !isDone);
    const { key, id } = message.uploads[index];
    /** @type {(file: object, state: UploadState) => Promise<void>} */
    const note = (file, state) => {
      const uploads = message.uploads.with(index, { key, ...state });
      return save({ uploads, content: contentWithFile(message.content, file, index) });
    };
    try {
      const file = await this.read({ key });
      const onBegin = (/** @type {string} */ id) => note(file, { id });
      const onProgress = (/** @type {number} */ bytes) => {
        const progress = (index + bytes / (file.blob.size || 1)) / message.uploads.length;
        events.emit("progress");
        events.background(save({ progress }));
      };
      const options = { name: file.name, id, signal, onBegin, onProgress };
      const upload = await this.#attachments.upload(file.blob, options);
      await note({ ...file, id: upload.id, name: upload.name }, { id: upload.id, isDone: true });
    } catch (/** @type {any} */ error) {
      // The cluster removes an unfinished upload after a day.
      if (id && error.code === "not_found") await note(message.content.data.files[index], {});
      else if (!signal.aborted) throw Object.assign(error, { file: index });
    }
  }

  /** @param {Parcel} message Has left the outbox, in any tab. */
  forget({ uploads = [] }) {
    for (const { key } of uploads) this.#given.delete(key);
  }

  /** @param {Parcel} message Without a client id it was never sent, so its uploads can go too. */
  delete({ uploads = [], client_id }) {
    const { events, store } = this.#context;
    for (const { key, id } of uploads) {
      if (key) events.background(store.delete(key));
      // If this fails, the cluster removes the upload after a day.
      if (id && !client_id) this.#attachments.delete(id).catch(console.info);
    }
  }
}

/** @type {(content: Record<string, any>, file: any, index: number) => Record<string, any>} */
function contentWithFile(content, file, index) {
  const { id = UNSENT_FILE_ID, blob = file, name = "file", type, ...rest } = file;
  const described = { ...(file instanceof Blob ? {} : rest), name, type, size: blob.size };
  const attachments = (content.attachments ?? []).toSpliced(index, 1, id);
  const files = (content.data?.files ?? []).toSpliced(index, 1, described);
  return { ...content, attachments, data: { ...content.data, files } };
}

const STORED_PICTURE_BYTES_MAXIMUM = 4 << 20;
const STORED_PICTURES_BYTES_MAXIMUM = 64 << 20;
const STORED_PICTURES_MAXIMUM = 500;
/** Nothing tells a device that a file was deleted. */
const STORED_PICTURE_MILLISECONDS = 86_400_000;

/** @typedef {{key: string, bytes: number, time: number}} StoredPicture */

/**
 * The pictures of the last day, for a reload and for reading offline. The browser's HTTP cache
 * would keep them after a log-out, so they are in the database, which the end of a log-in erases.
 */
export class StoredPictures {
  #store;

  /** @param {{store: any, events: import("./events.js").Events}} context */
  constructor({ store, events }) {
    this.#store = store;
    if (store.name) events.onSession(() => events.background(this.#list([])));
  }

  /** @type {(id: string, offset: number) => Promise<Blob | undefined>} */
  async get(id, offset) {
    // The cluster has the picture too, so a database that fails only costs a download.
    const stored = await this.#store.get(`picture/${id}/${offset}`).catch(console.warn);
    if (!stored || !isRecentPicture(stored)) return undefined;
    return new Blob([stored.content], { type: stored.type });
  }

  /** @type {(id: string, offset: number, blob: Blob) => void} Ignores other and large files. */
  add(id, offset, blob) {
    const isWanted = blob.type.startsWith("image/") && blob.size <= STORED_PICTURE_BYTES_MAXIMUM;
    if (!this.#store.name || !isWanted) return;
    this.#put(`picture/${id}/${offset}`, blob).catch(console.warn);
  }

  /** @param {string} id Its thumbnail goes too. */
  delete(id) {
    return this.#list([], ({ key }) => !key.startsWith(`picture/${id}/`));
  }

  /** @type {(key: string, blob: Blob) => Promise<void>} */
  async #put(key, blob) {
    // WebKit stores no `Blob` in a private window.
    const [content, time] = [await blob.arrayBuffer(), Date.now()];
    await this.#list([{ key, bytes: blob.size, time }]);
    await this.#store.put(key, { content, type: blob.type, time });
  }

  /**
   * Puts pictures at the front of the list, and deletes those that are unwanted or do not fit.
   *
   * @param {StoredPicture[]} added
   * @param {(picture: StoredPicture) => boolean} isWanted
   */
  async #list(added, isWanted = isRecentPicture) {
    /** @type {StoredPicture[]} */
    let dropped = [];
    await this.#store.update("pictures", (/** @type {StoredPicture[]} */ known = []) => {
      const all = [...added, ...known.filter(({ key }) => !added.some((one) => one.key === key))];
      let total = 0;
      const kept = all.slice(0, STORED_PICTURES_MAXIMUM).filter(isWanted)
        .filter(({ bytes }) => (total += bytes) <= STORED_PICTURES_BYTES_MAXIMUM);
      dropped = all.filter((picture) => !kept.includes(picture));
      return added.length + dropped.length > 0 ? kept : undefined;
    });
    await Promise.all(dropped.map(({ key }) => this.#store.delete(key)));
  }
}

/** @param {{time: number}} picture */
function isRecentPicture({ time }) {
  return Math.abs(Date.now() - time) < STORED_PICTURE_MILLISECONDS;
}

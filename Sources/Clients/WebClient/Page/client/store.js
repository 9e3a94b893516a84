/** Opens a key-value store: in IndexedDB if it has a name and the browser allows it. */
export async function openStore(name) {
  if (name === null || !globalThis.indexedDB) return new MemoryStore();
  try {
    return await new DatabaseStore(name).open();
  } catch (error) {
    console.warn("IndexedDB is not available, so chats stay in memory.", error);
    return new MemoryStore();
  }
}

function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

function openDatabase(name) {
  const request = indexedDB.open(name, 1);
  request.onupgradeneeded = () => request.result.createObjectStore("values");
  return resultOf(request);
}

class DatabaseStore {
  /** The id of the user whose log-in is stored. It is unset until the log-in has succeeded. */
  user;
  /** Called when another page or the browser deletes the database. */
  onErased = null;
  #isOpen = false;
  #database = null;
  #reconnection = null;
  /** The reads that are started together share this transaction. */
  #reading = null;
  /** Reads without an answer yet. Their transactions end only if this page goes on running. */
  #lookups = new Set();
  #interrupted = new WeakSet();
  /** A frozen page's transactions would block all tabs. It aborts them, and repeats them later. */
  #onFreeze = () => {
    for (const { transaction } of this.#lookups) {
      if (!this.#interrupted.has(transaction)) transaction.abort();
      this.#interrupted.add(transaction);
    }
    this.#reading = null;
  };
  /** WebKit freezes a page in its back/forward cache without the event `freeze`. */
  #onPageHide = ({ persisted }) => persisted && this.#onFreeze();

  constructor(name) {
    this.name = name;
  }

  async open() {
    this.#use(await openDatabase(this.name));
    this.#isOpen = true;
    globalThis.document?.addEventListener("freeze", this.#onFreeze);
    globalThis.addEventListener?.("pagehide", this.#onPageHide);
    return this;
  }

  /** Begins with an empty database, to which other open clients have no access. */
  async recreate() {
    this.close();
    await resultOf(indexedDB.deleteDatabase(this.name));
    await this.open();
  }

  get(key) {
    return this.#read((values) => values.get(key));
  }

  /** Resolves to the values of all keys with this prefix. */
  async list(prefix) {
    const range = IDBKeyRange.bound(prefix, `${prefix}\uffff`);
    return (await this.#read((values) => values.getAll(range))) ?? [];
  }

  put(key, value) {
    return this.#write((values) => {
      values.put(value, key);
      // An explicit commit also completes while the page unloads.
      values.transaction.commit();
    });
  }

  /** Replaces a value by `change(value)`, atomically across tabs. `undefined` changes nothing. */
  update(key, change) {
    return this.#write((values) => {
      const outcome = {};
      this.#track(values.get(key)).onsuccess = ({ target }) => {
        outcome.result = change(target.result);
        if (outcome.result !== undefined) values.put(outcome.result, key);
        values.transaction.commit();
      };
      return outcome;
    });
  }

  delete(key) {
    return this.#write((values) => {
      values.delete(key);
      values.transaction.commit();
    });
  }

  clear() {
    return this.#write((values) => {
      values.clear();
      values.transaction.commit();
    });
  }

  /**
   * Deletes all but the unsent messages and their files. The value `kept` then says whose they are,
   * and has the last cursor of the chat list. Each tab may call this, even after another user has
   * logged in.
   */
  keepUnsent() {
    return this.#write((values) => {
      const [account, chats] = [values.get("account"), values.get("chats")];
      const unsent = values.getAllKeys(IDBKeyRange.bound("outbox/", "outbox/\uffff"));
      this.#track(values.get("kept")).onsuccess = ({ target }) => {
        const { user, name } = account.result ?? target.result ?? { user: this.user };
        if (user !== this.user) return undefined;
        const keys = unsent.result;
        if (keys.length === 0) return values.clear();
        values.delete(IDBKeyRange.upperBound("file/"));
        values.delete(IDBKeyRange.bound("file/\uffff", "outbox/"));
        values.delete(IDBKeyRange.lowerBound("outbox/\uffff"));
        const { cursor } = target.result ?? chats.result ?? {};
        return values.put({ user, name, cursor, keys }, "kept");
      };
    });
  }

  /** A closed store ignores all calls, so that late work leaves no data after a log-out. */
  close() {
    this.#isOpen = false;
    // Calls that wait for a new connection still run, such as the `clear` of a log-out.
    this.#reconnection?.then(() => this.close(), console.warn);
    this.#database?.close();
    this.#database = null;
    globalThis.document?.removeEventListener("freeze", this.#onFreeze);
    globalThis.removeEventListener?.("pagehide", this.#onPageHide);
  }

  #use(database) {
    this.#database = database;
    database.onversionchange = () => this.#reportErased();
    database.onclose = () => {
      database.close();
      this.#database = this.#reading = null;
      // After a failure, the next call tries again.
      this.#reconnect().catch(console.warn);
    };
  }

  /**
   * Browsers close a database when they erase it. WebKit also does when it loses its storage
   * process, as on iOS in the background, and then the log-in is still there.
   */
  #reconnect() {
    const connect = async () => {
      const database = await openDatabase(this.name);
      const lookup = database.transaction("values").objectStore("values").get("account");
      const account = await resultOf(lookup);
      this.#use(database);
      if (this.user && account?.user !== this.user) this.#reportErased();
    };
    return (this.#reconnection ??= connect().finally(() => (this.#reconnection = null)));
  }

  #reportErased() {
    this.close();
    this.onErased?.();
  }

  /** @param {IDBRequest} lookup */
  #track(lookup) {
    this.#lookups.add(lookup);
    const forget = () => this.#lookups.delete(lookup);
    for (const name of ["success", "error"]) lookup.addEventListener(name, forget);
    return lookup;
  }

  async #read(work) {
    if (this.#isOpen && !this.#database) await this.#reconnect();
    if (!this.#database) return undefined;
    this.#reading ??= this.#database.transaction("values");
    queueMicrotask(() => (this.#reading = null));
    const lookup = this.#track(work(this.#reading.objectStore("values")));
    return resultOf(lookup).catch((error) => {
      if (!this.#interrupted.has(lookup.transaction)) throw error;
      return this.#read(work);
    });
  }

  async #write(work) {
    if (this.#isOpen && !this.#database) await this.#reconnect();
    if (!this.#database) return undefined;
    // Later reads must see this write.
    this.#reading = null;
    const transaction = this.#database.transaction("values", "readwrite");
    const request = work(transaction.objectStore("values"));
    return new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(request?.result);
      transaction.onabort = () => {
        if (this.#interrupted.has(transaction)) resolve(this.#write(work));
        else reject(transaction.error);
      };
    });
  }
}

/** The interface of `DatabaseStore`, for as long as the page lives. */
class MemoryStore {
  name = null;
  #values = new Map();

  async get(key) {
    return this.#values.get(key);
  }

  async list(prefix) {
    return [...this.#values].filter(([key]) => key.startsWith(prefix)).map(([, value]) => value);
  }

  async put(key, value) {
    this.#values.set(key, value);
  }

  async update(key, change) {
    const value = change(this.#values.get(key));
    if (value !== undefined) this.#values.set(key, value);
    return value;
  }

  async delete(key) {
    this.#values.delete(key);
  }

  recreate() {
    return this.clear();
  }

  /** No later client could read them. */
  keepUnsent() {
    return this.clear();
  }

  async clear() {
    this.#values.clear();
  }

  close() {
    this.#values.clear();
  }
}

/** Opens a key-value store: in IndexedDB if it has a name and the browser allows it. */
export async function openStore(name) {
  if (name === null || !globalThis.indexedDB) return new MemoryStore();
  try {
    const database = await new Promise((resolve, reject) => {
      const request = indexedDB.open(name, 1);
      request.onupgradeneeded = () => request.result.createObjectStore("values");
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
    });
    return new DatabaseStore(database);
  } catch (error) {
    console.warn("IndexedDB is not available, so chats stay in memory.", error);
    return new MemoryStore();
  }
}

class DatabaseStore {
  #database;

  constructor(database) {
    this.#database = database;
    this.name = database.name;
    database.onversionchange = () => this.close();
  }

  get(key) {
    return this.#transact("readonly", (values) => values.get(key));
  }

  /** Resolves to the values of all keys with this prefix. */
  async list(prefix) {
    const range = IDBKeyRange.bound(prefix, `${prefix}\uffff`);
    return (await this.#transact("readonly", (values) => values.getAll(range))) ?? [];
  }

  put(key, value) {
    return this.#transact("readwrite", (values) => {
      values.put(value, key);
      // An explicit commit also completes while the page unloads.
      values.transaction.commit();
    });
  }

  /** Replaces a value by `change(value)`, atomically across tabs. `undefined` changes nothing. */
  update(key, change) {
    return this.#transact("readwrite", (values) => {
      const outcome = {};
      values.get(key).onsuccess = ({ target }) => {
        outcome.result = change(target.result);
        if (outcome.result !== undefined) values.put(outcome.result, key);
      };
      return outcome;
    });
  }

  delete(key) {
    return this.#transact("readwrite", (values) => {
      values.delete(key);
      values.transaction.commit();
    });
  }

  clear() {
    return this.#transact("readwrite", (values) => values.clear());
  }

  /** A closed store ignores all calls, so that late work leaves no data after a log-out. */
  close() {
    this.#database?.close();
    this.#database = null;
  }

  async #transact(mode, work) {
    if (!this.#database) return undefined;
    const transaction = this.#database.transaction("values", mode);
    const request = work(transaction.objectStore("values"));
    return new Promise((resolve, reject) => {
      // A read need not wait for the end of its transaction.
      if (mode === "readonly") request.onsuccess = () => resolve(request.result);
      transaction.oncomplete = () => resolve(request?.result);
      transaction.onabort = () => reject(transaction.error);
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

  async clear() {
    this.#values.clear();
  }

  close() {
    this.#values.clear();
  }
}

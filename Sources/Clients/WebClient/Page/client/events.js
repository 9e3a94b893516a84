/** Named events with one value each. */
export class Events {
  #listeners = new Map();

  /** Returns a function that removes the listener. */
  on(name, listener) {
    if (!this.#listeners.has(name)) this.#listeners.set(name, new Set());
    this.#listeners.get(name).add(listener);
    return () => this.#listeners.get(name).delete(listener);
  }

  /** Listens to the frames with this `op`. */
  onFrame(op, listener) {
    return this.on("frame", (frame) => frame.op === op && listener(frame));
  }

  /** Listens to the start of each session. */
  onSession(listener) {
    return this.on("status", (isOnline) => isOnline && listener());
  }

  /** @param {string} name Loses all its listeners. */
  silence(name) {
    this.#listeners.get(name)?.clear();
  }

  /** Calls all listeners, even if one throws. */
  emit(name, value) {
    for (const listener of [...(this.#listeners.get(name) ?? [])]) {
      try {
        listener(value);
      } catch (error) {
        (globalThis.reportError ?? console.error)(error);
      }
    }
  }

  /**
   * Reports the failure of work that nothing awaits. Two failures are normal. `status` reports a
   * lost connection. And `not_found` means that the work has lost its subject, as when the user is
   * removed from a chat while a request about it is on its way.
   */
  async background(work) {
    try {
      await work;
    } catch (error) {
      if (error.code === "offline" || error.code === "not_found") return;
      if (this.#listeners.get("error")?.size) this.emit("error", error);
      else console.error(error);
    }
  }
}

/** What the node of this session has refused with `unknown_op`. */
export class Features {
  #events;
  #missing = new Set();

  constructor(events) {
    this.#events = events;
    // The next node may run a newer release.
    events.onSession(() => {
      if (this.#missing.size === 0) return;
      this.#missing.clear();
      events.emit("features");
    });
  }

  has(feature) {
    return !this.#missing.has(feature);
  }

  /** Resolves to the answer of a request that needs the feature. `code` also denies it. */
  async use(feature, answer, code = "unknown_op") {
    try {
      return await answer;
    } catch (error) {
      if (error.code === "unknown_op" || error.code === code) {
        this.#missing.add(feature);
        this.#events.emit("features");
      }
      throw error;
    }
  }
}

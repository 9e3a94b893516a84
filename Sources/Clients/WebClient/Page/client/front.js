/** The cluster believes it for 60 s, so one repeat may get lost. */
const FRONT_REPEAT_MILLISECONDS = 25_000;

/** `client.front`: tells the cluster that a person is looking, so that no phone needs to ring. */
export class Front {
  #link;
  #isSet = false;
  #elsewhereUntil = 0;
  /** @type {number | undefined} */
  #timer;

  /** @param {{events: import("./events.js").Events, link: any}} context */
  constructor({ events, link }) {
    this.#link = link;
    events.onSession(() => this.#isSet && this.#announce());
    events.on("front", (/** @type {boolean} */ isSet) => {
      this.#elsewhereUntil = isSet ? Date.now() + 2 * FRONT_REPEAT_MILLISECONDS : 0;
      // All tabs are one device, so the tab that has left has also spoken for this one.
      if (!isSet && this.#isSet) this.#announce();
    });
    link.signal.addEventListener("abort", () => clearTimeout(this.#timer));
  }

  get isInAnotherTab() {
    return Date.now() < this.#elsewhereUntil;
  }

  /** @param {boolean} isInFront */
  set(isInFront) {
    if (isInFront === this.#isSet) return;
    this.#isSet = isInFront;
    this.#announce();
  }

  #announce() {
    clearTimeout(this.#timer);
    if (this.#link.isStopped) return;
    this.#link.notify({ op: "ping", front: this.#isSet });
    this.#link.broadcast("front", this.#isSet);
    if (this.#isSet) this.#timer = setTimeout(() => this.#announce(), FRONT_REPEAT_MILLISECONDS);
  }
}

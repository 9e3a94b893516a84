import { RookeryError } from "./errors.js";

/** Requests that wait for their answers, by `id`. */
export class PendingAnswers {
  #waiting = new Map();

  /** Resolves to the answer with this id, or throws it if it is an `error` frame. */
  expect(id) {
    return new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject }));
  }

  /** Returns whether a request waited for this frame. */
  settle(frame) {
    const request = this.#waiting.get(frame.id);
    if (!request || !["ok", "error", "welcome"].includes(frame.op)) return false;
    this.#waiting.delete(frame.id);
    if (frame.op === "error") request.reject(new RookeryError(frame));
    else request.resolve(frame);
    return true;
  }

  abandonAll() {
    for (const request of this.#waiting.values()) request.reject(RookeryError.offline());
    this.#waiting.clear();
  }
}

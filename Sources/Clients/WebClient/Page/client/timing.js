/** A window that is covered may get no frames. */
const PAINT_WAIT_MILLISECONDS_MAXIMUM = 50;

export function pause(milliseconds) {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/** Lets a visible page paint first, because network and database compete with it for processors. */
export async function afterPaint() {
  if (globalThis.document?.visibilityState !== "visible") return;
  const painted = new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  await Promise.race([painted, pause(PAINT_WAIT_MILLISECONDS_MAXIMUM)]);
}

/**
 * Returns a function that asks for a run of `work`. Runs never overlap and lie at least
 * `milliseconds` apart; all calls during one run lead to one more. Temporary failures do too.
 */
export function coalesced(events, milliseconds, work) {
  let isWanted = false;
  let isRunning = false;

  async function runOnce() {
    try {
      await work();
    } catch (error) {
      if (error.retry !== "same") throw error;
      isWanted = true;
    }
  }

  return async () => {
    isWanted = true;
    if (isRunning) return;
    isRunning = true;
    // Collect the other calls of this task.
    await null;
    while (isWanted) {
      isWanted = false;
      await events.background(runOnce());
      await pause(milliseconds);
    }
    isRunning = false;
  };
}

/** A token bucket that runs actions in order, a little slower than the server allows. */
export class Pace {
  #queue = [];
  #timer = null;
  #filledAt = performance.now();
  #perMillisecond;
  #capacity;
  #tokens;

  constructor({ messages_per_second: rate = 20, messages_burst: burst = 60 } = {}) {
    this.#perMillisecond = (rate * 0.95) / 1000;
    this.#capacity = this.#tokens = rate === 0 ? Infinity : Math.max(1, burst * 0.8);
  }

  get waitingCount() {
    return this.#queue.length;
  }

  /** Drops the actions that wait. */
  clear() {
    this.#queue = [];
  }

  run(action) {
    this.#queue.push(action);
    this.#drain();
  }

  #drain() {
    const now = performance.now();
    const earned = (now - this.#filledAt) * this.#perMillisecond;
    this.#tokens = Math.min(this.#capacity, this.#tokens + earned);
    this.#filledAt = now;
    while (this.#queue.length > 0 && this.#tokens >= 1) {
      this.#tokens -= 1;
      this.#queue.shift()();
    }
    clearTimeout(this.#timer);
    if (this.#queue.length === 0) return;
    this.#timer = setTimeout(() => this.#drain(), (1 - this.#tokens) / this.#perMillisecond);
  }
}

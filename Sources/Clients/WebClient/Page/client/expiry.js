import { withRepliesCounted, withoutContent } from "./changes.js";
import { newestMessageOf } from "./rows.js";

/** Timers stand still while a device sleeps, and fire at once if they exceed 24 days. */
const EXPIRY_TIMER_MILLISECONDS_MAXIMUM = 5000;
/** Messages that expire in quick succession leave together. */
const EXPIRY_TIMER_MILLISECONDS_MINIMUM = 50;
const RECOUNTS_PER_LIFETIME = 20;
const RECOUNT_MILLISECONDS_MINIMUM = 2000;

/**
 * The cluster announces no expiry, so the client keeps one timer for the next one.
 *
 * A part that holds entries passes them through `present`, and again at each event `expiry`.
 */
export class Expiry {
  #context;
  #offsetMilliseconds = 0;
  #next = Infinity;
  /** @type {any} */
  #timer;

  /** @param {Record<string, any>} context */
  constructor(context) {
    const { events, link, store } = (this.#context = context);
    events.onSession(() => {
      this.#offsetMilliseconds = link.session.clockOffset;
      events.background(store.put("clock offset", this.#offsetMilliseconds));
      this.#wait();
    });
    events.on("closed", () => clearTimeout(this.#timer));
  }

  async restore() {
    this.#offsetMilliseconds = (await this.#context.store.get("clock offset")) ?? 0;
  }

  /** The cluster's time, as the last session has measured it. */
  get time() {
    return Date.now() + this.#offsetMilliseconds;
  }

  /** Whether this time has come. If not, the event `expiry` follows by then. */
  isDue(time = Infinity) {
    if (time === Infinity) return false;
    if (time <= this.time) return true;
    if (time < this.#next) {
      this.#next = time;
      this.#wait();
    }
    return false;
  }

  /** @param {any} entry Loses its content if it has expired. */
  present(entry) {
    if (!this.isDue(entry?.expires)) return entry;
    queueMicrotask(() => this.#context.events.emit("expired", entry));
    return withoutContent({ ...entry, expired: true });
  }

  /** @param {any[]} run Consecutive entries. The same array returns if none has expired. */
  presentRun(run) {
    const present = run.map((entry) => this.present(entry));
    return present.some((entry, index) => entry !== run[index]) ? withRepliesCounted(present) : run;
  }

  /**
   * Calls the listener once, at this time. Returns a function that cancels the call.
   *
   * @type {(time: number | undefined, listener: () => void) => () => void}
   */
  at(time = Infinity, listener) {
    if (time === Infinity) return () => {};
    const check = () => this.isDue(time) && stop() && listener();
    const stop = this.#context.events.on("expiry", check);
    queueMicrotask(check);
    return stop;
  }

  /**
   * When to fetch a count again that includes messages which the client does not have.
   *
   * @param {any} row Of their chat.
   */
  recountTime(row = {}) {
    const { expires, time, written = time } = newestMessageOf(row) ?? {};
    const lifetime = expires - written || row.expire_s * 1000 || Infinity;
    return this.time + Math.max(lifetime / RECOUNTS_PER_LIFETIME, RECOUNT_MILLISECONDS_MINIMUM);
  }

  #wait() {
    clearTimeout(this.#timer);
    if (this.#next === Infinity || this.#context.link.isStopped) return;
    const left = Math.max(this.#next - this.time, EXPIRY_TIMER_MILLISECONDS_MINIMUM);
    this.#timer = setTimeout(() => this.#wake(), Math.min(left, EXPIRY_TIMER_MILLISECONDS_MAXIMUM));
  }

  #wake() {
    if (this.time < this.#next) return this.#wait();
    this.#next = Infinity;
    this.#context.events.emit("expiry");
  }
}

import { PendingAnswers } from "./answers.js";
import { RookeryError } from "./errors.js";
import { randomHex } from "./identifiers.js";

/** Phones suspend tabs. A visible tab takes over from a holder that is silent for this long. */
const HOLDER_TIMEOUT_MILLISECONDS = 3000;

/**
 * One connection for all tabs. The tab with the Web Lock holds it, passes on what it receives, and
 * makes the requests of the others. Without Web Locks or a name, each tab holds its own.
 */
export class SharedConnection {
  session = null;
  #name;
  #events;
  #createConnection;
  #connection = null;
  #channel = null;
  #answers = new PendingAnswers();
  #lifetime = new AbortController();
  #lockRequest = null;
  #takeover = null;
  #isLeaving = false;

  constructor({ name, events, createConnection }) {
    this.#name = name;
    this.#events = events;
    this.#createConnection = createConnection;
  }

  get isOnline() {
    return this.session !== null;
  }

  get isHolder() {
    return this.#connection !== null;
  }

  /** Whether frames wait for a rate limit. Only the holder knows. */
  get isCongested() {
    return Boolean(this.#connection?.isCongested);
  }

  /** Whether this tab holds a session over a WebSocket. */
  get hasSocket() {
    return Boolean(this.#connection?.hasSocket);
  }

  get isStopped() {
    return this.#lifetime.signal.aborted;
  }

  /** Aborts when the client closes. */
  get signal() {
    return this.#lifetime.signal;
  }

  start() {
    const { signal } = this.#lifetime;
    const wake = () => document.hidden || this.#checkHolder();
    globalThis.document?.addEventListener("visibilitychange", wake, { signal });
    if (!this.#name || !globalThis.navigator?.locks) return this.#hold();
    this.#channel = new BroadcastChannel(this.#name);
    this.#channel.onmessage = ({ data }) => this.#handle(data.name, data.value);
    this.#events.background(this.#requestLock({ steal: false }));
    this.#checkHolder();
  }

  stop() {
    this.#lifetime.abort();
    this.#lockRequest?.abort();
    clearTimeout(this.#takeover);
    this.#release();
    this.#channel?.close();
    this.#channel = null;
  }

  /** Ends the log-in in all tabs. */
  end(reason) {
    this.#report("ended", reason);
  }

  /** Runs a call that revokes this device, so that its effect counts as a log-out. */
  whileLeaving(call) {
    this.#report("leaving", true);
    return call().finally(() => this.#report("leaving", false));
  }

  /** Sends a frame once, and resolves to its answer. */
  async request(frame) {
    if (this.#connection) return this.#connection.request(frame);
    if (!this.isOnline) throw RookeryError.offline();
    const id = randomHex(16);
    this.broadcast("request", { ...frame, id });
    return this.#answers.expect(id);
  }

  /** Sends a frame that has no answer, if there is a connection. */
  notify(frame) {
    if (this.#connection) this.#connection.notify(frame);
    else this.broadcast("notify", frame);
  }

  /** Emits an event in the other tabs. */
  broadcast(name, value) {
    this.#channel?.postMessage({ name, value });
  }

  async #requestLock({ steal }) {
    this.#lockRequest?.abort();
    const { signal } = (this.#lockRequest = new AbortController());
    try {
      await navigator.locks.request(this.#name, steal ? { steal } : { signal }, async () => {
        if (signal.aborted) return;
        this.#hold();
        await new Promise((resolve) => signal.addEventListener("abort", resolve));
      });
    } catch (error) {
      if (signal.aborted) return;
      if (error.name === "SecurityError") return this.#holdAlone();
      if (error.name !== "AbortError") throw error;
      // Another tab took over.
      this.#release();
      this.broadcast("check");
      await this.#requestLock({ steal: false });
    }
  }

  /** The browser refuses Web Locks, so this tab works as if it had none. */
  #holdAlone() {
    this.#channel.close();
    this.#channel = null;
    this.#hold();
  }

  #hold() {
    this.#connection = this.#createConnection((name, value) => this.#report(name, value));
    this.#report("session", null);
    this.#connection.start();
  }

  #release() {
    this.#connection?.stop();
    this.#connection = null;
    this.#setSession(null);
  }

  #checkHolder() {
    if (this.#connection) return this.#connection.check();
    this.broadcast("check");
    clearTimeout(this.#takeover);
    const steal = () => this.#events.background(this.#requestLock({ steal: true }));
    this.#takeover = setTimeout(steal, HOLDER_TIMEOUT_MILLISECONDS);
  }

  #report(name, value) {
    if (this.isStopped) return;
    this.broadcast(name, value);
    this.#handle(name, value);
  }

  #handle(name, value) {
    switch (name) {
      case "session":
        clearTimeout(this.#takeover);
        return this.#setSession(value);
      case "check":
        if (this.isHolder) this.broadcast("session", this.session);
        return this.#connection?.check();
      case "request":
        return this.isHolder && this.#answer(value);
      case "answer":
        return this.#answers.settle(value);
      case "notify":
        return this.#connection?.notify(value);
      case "leaving":
        return (this.#isLeaving = value);
      case "ended":
        return this.#events.emit(name, this.#isLeaving ? "logout" : value);
      default:
        return this.#events.emit(name, value);
    }
  }

  #setSession(session) {
    if (session?.session === this.session?.session) return;
    this.session = session;
    this.#answers.abandonAll();
    this.#events.emit("status", this.isOnline);
  }

  async #answer(frame) {
    const asFrame = (error) => ({ ...error, op: "error", message: error.message });
    const answer = await this.#connection.request(frame).catch(asFrame);
    this.broadcast("answer", { ...answer, id: frame.id });
  }
}

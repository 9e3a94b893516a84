import { RookeryError } from "./errors.js";
import { Session } from "./session.js";
import { afterPaint } from "./timing.js";
import { pollingTransport, socketTransport } from "./transports.js";

const BACKOFF_MILLISECONDS_MINIMUM = 500;
const BACKOFF_MILLISECONDS_MAXIMUM = 10_000;
/** After a shorter session the client waits a little, so that it does not spin. */
const STABLE_MILLISECONDS = 2000;
const SOCKET_RETRY_MILLISECONDS = 60_000;
const NETWORK_PROBE_MILLISECONDS = 2000;
const CLOSE_ACCOUNT_DISABLED = 4009;

/**
 * Keeps one session open, on any node that answers. It calls `report(name, value)` with:
 *
 *     session   the `welcome` frame with `clockOffset`, or `null` when the session is lost
 *     frame     a frame that is not an answer
 *     ended     why the log-in is over
 */
export class Connection {
  #account;
  /** The fields of `hello` that the app has chosen. */
  #hello;
  #report;
  /** `{session, transport, url, since}` */
  #current = null;
  /** The `goaway` of the current session. */
  #goaway = null;
  #isSearching = false;
  #failedRounds = 0;
  #timer = null;
  #lifetime = new AbortController();

  constructor({ account, hello, report }) {
    this.#account = account;
    this.#hello = hello;
    this.#report = report;
  }

  start() {
    const { signal } = this.#lifetime;
    for (const name of ["online", "offline"]) {
      globalThis.addEventListener?.(name, () => this.check(NETWORK_PROBE_MILLISECONDS), { signal });
    }
    afterPaint().then(() => this.#current ?? this.#search(this.#account.nodes));
  }

  stop() {
    this.#lifetime.abort();
    clearTimeout(this.#timer);
    this.#current?.session.close();
  }

  /** Tests the session, or ends the wait for the next attempt. */
  check(timeout) {
    this.#failedRounds = 0;
    if (this.#current) this.#current.session.ping(timeout);
    else this.#search(this.#account.nodes);
  }

  async request(frame) {
    if (!this.#current) throw RookeryError.offline();
    return this.#current.session.request(frame);
  }

  notify(frame) {
    this.#current?.session.notify(frame);
  }

  get isCongested() {
    return this.#current?.session.isCongested;
  }

  get hasSocket() {
    return this.#current?.transport === socketTransport;
  }

  get #isStopped() {
    return this.#lifetime.signal.aborted;
  }

  /** Tries each address once. A session that is still open stays until another one begins. */
  async #search(urls) {
    if (this.#isSearching) return;
    clearTimeout(this.#timer);
    this.#isSearching = true;
    let isOpen = false;
    for (const url of urls) isOpen ||= await this.#tryNode(socketTransport, url);
    if (!isOpen) await this.#tryPolling();
    this.#isSearching = false;
    // A WebSocket that could not move stays: the `goaway` of the ring is only advice.
    if (!this.#current) this.#searchAfter(this.#backoff(), this.#account.nodes);
    else if (!this.hasSocket) this.#searchAfter(SOCKET_RETRY_MILLISECONDS, this.#account.nodes);
  }

  /** Begins a polled session if there is no session, or if a polled one has to move. */
  async #tryPolling() {
    const [current, { endpoints }] = [this.#current, this.#account];
    if (current && !(this.#goaway && current.transport === pollingTransport)) return;
    const target = current && this.#goaway.url?.replace(/\/$/, "");
    if (target) this.#account.rememberNodes([target]).catch(console.error);
    const isWanted = (url) => url !== current?.url && (!target || url === target);
    for (const url of endpoints.urls.filter(isWanted)) {
      if (await this.#tryNode(pollingTransport, url)) return;
      endpoints.avoid(url);
    }
  }

  #searchAfter(milliseconds, urls) {
    clearTimeout(this.#timer);
    if (!this.#isStopped) this.#timer = setTimeout(() => this.#search(urls), milliseconds);
  }

  #backoff() {
    const limit = BACKOFF_MILLISECONDS_MINIMUM * 2 ** this.#failedRounds++;
    return Math.random() * Math.min(limit, BACKOFF_MILLISECONDS_MAXIMUM);
  }

  /** Resolves to whether a session began. */
  async #tryNode(transport, url, { mayRefresh = true } = {}) {
    if (this.#isStopped) return false;
    const session = new Session({
      receive: (frame) => this.#receive(session, frame),
      closed: (code) => this.#closed(session, code),
    });
    try {
      const hello = { token: this.#account.token, ...this.#hello };
      return this.#adopt(session, transport, url, await session.open(transport, url, hello));
    } catch (error) {
      const isTokenRefused = ["token_expired", "unauthenticated"].includes(error.code);
      if (!isTokenRefused || !mayRefresh) return false;
      const refusal = await this.#refresh();
      if (!refusal) return this.#tryNode(transport, url, { mayRefresh: false });
      if (refusal.retry === "no") this.#report("ended", "revoked");
      // The app's function for assertions may have failed.
      else if (!refusal.retry) console.error(refusal);
      return false;
    }
  }

  #adopt(session, transport, url, welcome) {
    // All ports of a host share cookies, so a refresh can return another user's token.
    if (welcome.user !== this.#account.user) this.#report("ended", "revoked");
    if (this.#isStopped) session.close();
    if (session.isClosed) return false;
    const previous = this.#current;
    this.#current = { session, transport, url, since: performance.now() };
    this.#goaway = null;
    previous?.session.close();
    this.#account.rememberNodes([url, ...(welcome.others ?? [])]).catch(console.error);
    this.#report("session", { ...welcome, clockOffset: welcome.time - Date.now() });
    this.#refreshEarly(welcome.time);
    return true;
  }

  /** Resolves to the error, if there is one. */
  #refresh() {
    return this.#account.refresh().then(() => null, (error) => error);
  }

  /** Keeps a valid token at hand for the next node. After a failure the next `pong` tries again. */
  #refreshEarly(clusterTime) {
    if (this.#account.needsRefresh(clusterTime - Date.now())) this.#refresh();
  }

  #receive(session, frame) {
    if (session !== this.#current?.session) return;
    if (frame.op === "pong") {
      this.#refreshEarly(frame.time);
    } else if (frame.op === "goaway") {
      const url = frame.url && this.#account.mayUse(frame.url) ? frame.url : undefined;
      this.#goaway = { ...frame, url };
      const urls = url ? [url.replace(/\/$/, "")] : this.#othersFirst();
      this.#searchAfter(frame.after_ms ?? 0, urls);
    } else {
      this.#report("frame", frame);
    }
  }

  #closed(session, code) {
    if (code === CLOSE_ACCOUNT_DISABLED) this.#report("ended", "disabled");
    if (session !== this.#current?.session) return;
    this.#account.endpoints.avoid(this.#current.url);
    const wasStable = performance.now() - this.#current.since > STABLE_MILLISECONDS;
    this.#failedRounds = 0;
    this.#searchAfter(wasStable ? 0 : this.#backoff(), this.#othersFirst());
    this.#current = null;
    if (!this.#isStopped) this.#report("session", null);
  }

  #othersFirst() {
    const { url } = this.#current;
    return [...this.#account.nodes.filter((other) => other !== url), url];
  }
}

import { RookeryError } from "./errors.js";
import { createClientID, randomHex } from "./identifiers.js";
import { pause } from "./timing.js";

const ATTEMPTS_MAXIMUM = 4;
const SESSION_WAIT_MILLISECONDS = 8000;

/** Requests that outlast a change of node and brief refusals. */
export class Requests {
  #link;
  #events;
  #addPeople;

  /** `addPeople` gets the profiles that come with a page of entries. */
  constructor(link, events, addPeople) {
    this.#link = link;
    this.#events = events;
    this.#addPeople = addPeople;
  }

  async request(frame) {
    for (let attempt = 1; ; attempt += 1) {
      if (!this.#link.isOnline) await this.#nextSession();
      try {
        const answer = await this.#link.request(frame);
        if (frame.op !== "get") return answer;
        this.#addPeople(answer.people);
        if (!frame.people) this.#events.emit("entries read", answer.entries ?? []);
        return answer;
      } catch (error) {
        if (!error.isTemporary || attempt === ATTEMPTS_MAXIMUM) throw error;
        // Somebody waits for the answer to a POST or a proof, and should learn of a long wait.
        const isAwaited = frame.method === "POST" || frame.body?.password || error.field === "otp";
        if (isAwaited && error.after_ms > SESSION_WAIT_MILLISECONDS) throw error;
        if (error.retry === "same") await pause(error.after_ms ?? 250 * attempt);
      }
    }
  }

  /** A request that adds an entry. All its attempts have the same `client_id`. */
  async write(frame) {
    if (!this.#link.isOnline) await this.#nextSession();
    const now = Date.now() + (this.#link.session?.clockOffset ?? 0);
    try {
      return await this.request({ ...frame, client_id: createClientID(now) });
    } catch (error) {
      // The device's clock was set during the session.
      if (error.code !== "client_id_early" && error.code !== "client_id_expired") throw error;
      return this.request({ ...frame, client_id: createClientID(error.time) });
    }
  }

  async call(method, path, body) {
    // With the key, a repeated call creates nothing twice.
    const key = method === "POST" ? randomHex(32) : undefined;
    const answer = (await this.request({ op: "call", method, path, body, key })).body ?? {};
    if (answer.ignored) this.#events.emit("ignored", { method, path, fields: answer.ignored });
    return answer;
  }

  /** Resolves to the `welcome` frame, and waits for a session as a request does. */
  async session() {
    while (!this.#link.isOnline) await this.#nextSession();
    return this.#link.session;
  }

  #nextSession() {
    if (this.#link.isStopped) throw RookeryError.offline("the client is closed");
    return new Promise((resolve, reject) => {
      const finish = () => {
        clearTimeout(timer);
        for (const stop of subscriptions) stop();
        if (this.#link.isOnline) resolve();
        else reject(RookeryError.offline());
      };
      const timer = setTimeout(finish, SESSION_WAIT_MILLISECONDS);
      const subscriptions = [this.#events.onSession(finish), this.#events.on("logout", finish)];
      subscriptions.push(this.#events.on("closed", finish));
    });
  }
}

import { coalesced } from "./timing.js";

const WATCHED_USERS_MAXIMUM = 1000;

/** `client.presence`: which friends and partners of direct chats are online. */
export class Presence {
  #context;
  #states = new Map();
  #watched = new Set();

  constructor(context, chats, contacts) {
    const { events } = (this.#context = context);
    const watchSoon = coalesced(events, 1000, () => this.#watch(chats, contacts));
    events.on("chats", watchSoon);
    events.on("contacts", watchSoon);
    events.on("status", (isOnline) => {
      this.#watched.clear();
      if (!isOnline) this.#states.clear();
      events.emit("presence");
    });
    events.onFrame("presence", ({ users = [] }) => {
      for (const state of users) this.#states.set(state.user, state);
      events.emit("presence");
    });
  }

  /** Always `false` without a connection. */
  isOnline(user) {
    return this.#states.get(user)?.state === "online";
  }

  /** The time at which the user went offline, if it is known. */
  lastSeen(user) {
    return this.#states.get(user)?.last_seen;
  }

  async #watch(chats, contacts) {
    const { link, server } = this.#context;
    const partners = chats.list().flatMap((row) => (row.kind === "direct" ? row.users : []));
    const wanted = new Set([...partners, ...contacts.list("friend")]);
    const users = [...wanted].slice(0, WATCHED_USERS_MAXIMUM);
    if (!link.isOnline || users.every((user) => this.#watched.has(user))) return;
    await server.request({ op: "watch", users });
    this.#watched = new Set(users);
  }
}

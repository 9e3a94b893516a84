import { coalesced } from "./timing.js";

const PROFILES_PER_REQUEST = 100;
/** The server does not push changes of profiles. */
const PROFILE_AGE_MILLISECONDS_MAXIMUM = 600_000;

/** `client.people`: the profiles of users. */
export class People {
  #context;
  #profiles = new Map();
  #checkedAt = new Map();
  #wanted = new Set();
  #fetchSoon;
  #saveSoon;

  constructor(context) {
    const { events, store } = (this.#context = context);
    this.#fetchSoon = coalesced(events, 100, () => this.#fetchWanted());
    this.#saveSoon = coalesced(events, 100, () => store.put("people", this.#profiles));
    events.onSession(this.#fetchSoon);
  }

  async restore() {
    this.#profiles = (await this.#context.store.get("people")) ?? new Map();
  }

  /** The profile, or `undefined`. Fetches a missing or old one, and then emits `people`. */
  get(user) {
    if (Date.now() - (this.#checkedAt.get(user) ?? 0) > PROFILE_AGE_MILLISECONDS_MAXIMUM) {
      this.#checkedAt.set(user, Date.now());
      this.#wanted.add(user);
      this.#fetchSoon();
    }
    return this.#profiles.get(user);
  }

  /** The display name, else the account's name, else "". Fetches like `get`. */
  name(user) {
    const profile = this.get(user);
    return profile?.display_name?.trim() || profile?.name || "";
  }

  /** All profiles that this device has seen. */
  list() {
    return [...this.#profiles.values()];
  }

  /** Resolves to the profile with exactly this account name, or `undefined`. */
  async find(name) {
    if (!/^[\w.-]{1,64}$/.test(name)) return undefined;
    const { users = [] } = await this.#context.server.call("GET", `/v1/users?name=${name}`);
    this.add(users);
    return users[0];
  }

  /** Changes the own `display_name`, `email`, `avatar`, `about`, `status` or `receipts`. */
  async changeOwn(changes) {
    const { server, user } = this.#context;
    await server.call("PATCH", "/v1/users/me", changes);
    this.add([await server.call("GET", `/v1/users/${user}`)]);
  }

  /** Takes the `people` of an answer. */
  add(profiles = []) {
    if (profiles.length === 0) return;
    for (const profile of profiles) {
      this.#profiles.set(profile.user, profile);
      this.#checkedAt.set(profile.user, Date.now());
      this.#wanted.delete(profile.user);
    }
    this.#saveSoon();
    this.#context.events.emit("people");
  }

  async #fetchWanted() {
    const { server, link } = this.#context;
    while (this.#wanted.size > 0 && link.isOnline) {
      const ids = [...this.#wanted].slice(0, PROFILES_PER_REQUEST);
      const { users } = await server.call("GET", `/v1/users?ids=${ids.join(",")}`);
      for (const id of ids) this.#wanted.delete(id);
      this.add(users);
    }
  }
}

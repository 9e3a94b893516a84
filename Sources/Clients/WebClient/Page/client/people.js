import { StableLists } from "./stable-lists.js";
import { coalesced } from "./timing.js";

const PROFILES_PER_REQUEST = 100;
/** The server does not push changes of profiles. */
const PROFILE_AGE_MILLISECONDS_MAXIMUM = 600_000;
const DEFAULT_CHOICES = { reach: "everybody", presence: "contacts", directory: true };

/** `client.people`: the profiles of users. */
export class People {
  #context;
  #profiles = new Map();
  #checkedAt = new Map();
  #wanted = new Set();
  /** For each user, the `{chat, at}` of an entry that has the user. */
  #places = new Map();
  /** Users whose profiles the cluster has withheld. A further entry of theirs may bring them. */
  #withheld = new Set();
  #lists = new StableLists();
  #fetchSoon;
  #saveSoon;

  constructor(context) {
    const { events, store } = (this.#context = context);
    this.#fetchSoon = coalesced(events, 100, () => this.#fetchWanted());
    this.#saveSoon = coalesced(events, 100, () => store.put("people", this.#profiles));
    events.onSession(this.#fetchSoon);
    events.onFrame("entry", (entry) => this.#locateAll([entry]));
    events.on("entries read", (entries) => this.#locateAll(entries));
    // The operator may have turned the directory on.
    events.onSession(() => this.#setDirectoryOff(false));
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
    return this.#lists.of("profiles", [...this.#profiles.values()]);
  }

  /** @param {string} user Resolves to the profile as the cluster has it now. */
  async fetch(user) {
    const profile = await this.#context.server.call("GET", `/v1/users/${user}`);
    this.#replace([profile]);
    return profile;
  }

  /** Resolves to the profile with exactly this account name, or `undefined`. */
  async find(name) {
    if (!/^[\w.-]{1,64}$/.test(name)) return undefined;
    const { users = [] } = await this.#context.server.call("GET", `/v1/users?name=${name}`);
    this.#replace(users);
    return users[0];
  }

  /** Resolves to the user with exactly this name, and to those whom the directory finds. */
  async search(words) {
    return (await this.searchPage(words)).users;
  }

  /**
   * Like `search`, page by page. Resolves to `{users, cursor, done}`.
   *
   * @param {string} words
   * @param {string} [after] The `cursor` of the previous page.
   */
  async searchPage(words, after) {
    const answers = [!after && this.find(words), this.#askDirectory(words, after)];
    const [exact, { users = [], cursor, done = !cursor }] = await Promise.all(answers);
    const others = users.filter(({ user }) => user !== exact?.user);
    return { users: exact ? [exact, ...others] : others, cursor, done };
  }

  /** Resolves to the user's own `{reach, presence, directory}`. */
  async choices() {
    const own = await this.#context.server.call("GET", "/v1/users/me");
    const { reach, presence, directory } = { ...DEFAULT_CHOICES, ...own };
    return { reach, presence, directory };
  }

  /** Changes some of the `choices`. */
  async choose(changes) {
    await this.#context.server.call("PATCH", "/v1/users/me", changes);
  }

  /** Fetches these profiles again. */
  outdate(users) {
    for (const user of users) this.#wanted.add(user);
    this.#fetchSoon();
  }

  /** Changes the own `display_name`, `email`, `avatar`, `about`, `status` or `receipts`. */
  async changeOwn(changes) {
    const { server, user } = this.#context;
    await server.call("PATCH", "/v1/users/me", changes);
    await this.fetch(user);
  }

  /** Takes the `people` of an answer. They lack `about` and `data`, so the known values stay. */
  add(profiles = []) {
    for (const profile of profiles) {
      const { about, data } = (!profile.deleted && this.#profiles.get(profile.user)) || {};
      const kept = { ...(about && { about }), ...(data && { data }) };
      this.#profiles.set(profile.user, { ...kept, ...profile });
      // Kept values go on aging, so that `get` fetches them again.
      if (!about && !data) this.#checkedAt.set(profile.user, Date.now());
    }
    if (profiles.length > 0) this.#changed();
  }

  /** Remembers the `{chat, at}` of a page that names these users. */
  locate(users, place) {
    for (const user of users.filter((one) => !this.#profiles.has(one))) {
      this.#places.set(user, place);
      if (this.#withheld.delete(user)) this.outdate([user]);
    }
  }

  /** Takes whole profiles. */
  #replace(profiles = []) {
    for (const profile of profiles) {
      this.#profiles.set(profile.user, profile);
      this.#checkedAt.set(profile.user, Date.now());
      this.#wanted.delete(profile.user);
    }
    if (profiles.length > 0) this.#changed();
  }

  #locateAll(entries) {
    for (const { chat, seq, from, by = from, users = [], reactions = [], replies } of entries) {
      const others = [...reactions, replies].flatMap((part) => part?.users ?? []);
      this.locate([from, by, ...users, ...others], { chat, at: seq });
    }
  }

  #changed() {
    this.#saveSoon();
    this.#context.events.emit("people");
  }

  async #askDirectory(words, cursor) {
    const { server, isDirectoryOff } = this.#context;
    if (!words || isDirectoryOff) return {};
    try {
      const rest = cursor ? `&cursor=${encodeURIComponent(cursor)}` : "";
      const path = `/v1/users?q=${encodeURIComponent(words.toWellFormed())}${rest}`;
      const page = await server.call("GET", path);
      this.#replace(page.users);
      return page;
    } catch (error) {
      // `invalid_field` says that no name can begin with these words.
      if (error.code === "not_allowed") this.#setDirectoryOff(true);
      else if (error.code !== "invalid_field") throw error;
      return {};
    }
  }

  #setDirectoryOff(isOff) {
    if (this.#context.isDirectoryOff === isOff) return;
    this.#context.isDirectoryOff = isOff;
    this.#context.events.emit("features");
  }

  async #fetchWanted() {
    const { server, link } = this.#context;
    while (this.#wanted.size > 0 && link.isOnline) {
      const ids = [...this.#wanted].slice(0, PROFILES_PER_REQUEST);
      const { users } = await server.call("GET", `/v1/users?ids=${ids.join(",")}`);
      for (const id of ids) this.#wanted.delete(id);
      this.#replace(users);
      for (const id of ids) this.#withheld.add(id);
      await this.#fetchFromPages(ids);
    }
  }

  /** A former member has no profile by id, but a page of entries names its users. */
  async #fetchFromPages(users) {
    const { server, events, link } = this.#context;
    for (const user of users) {
      const place = this.#places.get(user);
      this.#places.delete(user);
      if (place && link.isOnline && !this.#profiles.has(user)) {
        await events.background(server.request({ op: "get", ...place, people: true }));
      }
      if (this.#profiles.has(user)) this.#withheld.delete(user);
    }
  }
}

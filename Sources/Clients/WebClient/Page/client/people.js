import { StableLists } from "./stable-lists.js";
import { coalesced } from "./timing.js";

const PROFILES_PER_REQUEST = 100;
/** The server does not push changes of profiles. */
const PROFILE_AGE_MILLISECONDS_MAXIMUM = 600_000;
const STORED_PROFILES_MAXIMUM = 5000;
/** The cluster may withhold a profile for good, even after its account was deleted. */
const STORED_PROFILE_MILLISECONDS_MAXIMUM = 90 * 86_400_000;
const WITHHELD_PAUSE_MILLISECONDS = 2000;
/** A frame can overtake the acceptance that it implies, so one attempt is not enough. */
const WITHHELD_ATTEMPTS = 2;
const DEFAULT_CHOICES = { reach: "everybody", presence: "contacts", directory: true };

/**
 * `client.people`: the profiles of users.
 *
 * The cluster withholds the profile of somebody who has not accepted the user's request. So a
 * profile that a search has found stays on the device. No frame reports an acceptance to others,
 * so any sign of life of a withheld user is the reason to ask again.
 */
export class People {
  #context;
  #profiles = new Map();
  /** When the cluster last gave each profile. */
  #givenAt = new Map();
  #checkedAt = new Map();
  #wanted = new Set();
  /** For each unknown user, the `{chat, at, isAuthor, isAsked}` of an entry that has the user. */
  #places = new Map();
  /** The users whose profiles were asked for, and have not come. */
  #withheld = new Set();
  /** For those of them who have shown a sign of life, how often to ask again. */
  #attempts = new Map();
  #lists = new StableLists();
  #fetchSoon;
  #retrySoon;
  #saveSoon;

  constructor(context) {
    const { events } = (this.#context = context);
    this.#fetchSoon = coalesced(events, 100, () => this.#fetchWanted());
    this.#saveSoon = coalesced(events, 100, () => this.#save());
    this.#retrySoon = coalesced(events, WITHHELD_PAUSE_MILLISECONDS, () => this.#retry());
    events.onSession(() => this.outdate(this.#withheld));
    events.on("frame", (frame) => this.#retryLater(actorOf(frame)));
    events.onFrame("entry", (entry) => this.#locateAll([entry]));
    events.on("entries read", (entries) => this.#locateAll(entries));
    // The operator may have turned the directory on.
    events.onSession(() => this.#setDirectoryOff(false));
  }

  async restore() {
    this.#takeStored(await this.#context.store.get("people"));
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
      this.#take({ ...kept, ...profile });
      // Kept values go on aging, so that `get` fetches them again.
      if (!about && !data) this.#checkedAt.set(profile.user, Date.now());
    }
    if (profiles.length > 0) this.#changed();
  }

  /** Remembers an entry whose page may name an unknown user. One that she wrote is the surest. */
  #locate(user, { chat, seq: at, from }) {
    const [known, isAuthor] = [this.#places.get(user), user === from];
    if (!user || this.#profiles.has(user) || known?.isAuthor > isAuthor) return;
    if (known?.isAuthor === isAuthor && known.chat === chat && known.at >= at) return;
    this.#places.set(user, { chat, at, isAuthor });
    this.#retryLater(user);
  }

  #take(profile) {
    this.#profiles.set(profile.user, profile);
    this.#givenAt.set(profile.user, Date.now());
    this.#withheld.delete(profile.user);
    this.#places.delete(profile.user);
  }

  /** Takes whole profiles. */
  #replace(profiles = []) {
    for (const profile of profiles) {
      this.#take(profile);
      this.#checkedAt.set(profile.user, Date.now());
      this.#wanted.delete(profile.user);
    }
    if (profiles.length > 0) this.#changed();
  }

  #locateAll(entries) {
    for (const entry of entries) {
      const { from, by, users = [], reactions = [], replies } = entry;
      const others = [...reactions, replies].flatMap((part) => part?.users ?? []);
      for (const user of [from, by, ...users, ...others]) this.#locate(user, entry);
    }
  }

  #changed() {
    this.#saveSoon();
    this.#context.events.emit("people");
  }

  /** Other tabs write the same value, so this merges their profiles with its own. */
  async #save() {
    let hasLearned = false;
    await this.#context.store.update("people", (stored) => {
      hasLearned = this.#takeStored(stored) || hasLearned;
      const newest = [...this.#givenAt].sort(([, one], [, other]) => other - one);
      return new Map(newest.slice(0, STORED_PROFILES_MAXIMUM).map(([user, givenAt]) => {
        return [user, { ...this.#profiles.get(user), givenAt }];
      }));
    });
    if (hasLearned) this.#context.events.emit("people");
  }

  /** Returns whether a stored profile was newer. Those of earlier releases have no time. */
  #takeStored(stored = []) {
    let hasLearned = false;
    for (const [user, { givenAt, ...profile }] of stored) {
      if (this.#profiles.has(user) && !(givenAt > this.#givenAt.get(user))) continue;
      if (Date.now() - givenAt > STORED_PROFILE_MILLISECONDS_MAXIMUM) continue;
      this.#profiles.set(user, profile);
      this.#givenAt.set(user, givenAt ?? Date.now());
      hasLearned = true;
    }
    return hasLearned;
  }

  #retryLater(user) {
    if (!this.#withheld.has(user)) return;
    this.#attempts.set(user, WITHHELD_ATTEMPTS);
    this.#retrySoon();
  }

  #retry() {
    this.outdate([...this.#attempts.keys()].filter((user) => this.#withheld.has(user)));
    for (const [user, count] of this.#attempts) {
      if (count > 1) this.#attempts.set(user, count - 1);
      else this.#attempts.delete(user);
    }
    if (this.#attempts.size > 0) this.#retrySoon();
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
      // Before the answer, so that a sign of life counts if it comes in between.
      for (const id of ids) this.#withheld.add(id);
      const { users } = await server.call("GET", `/v1/users?ids=${ids.join(",")}`);
      for (const id of ids) this.#wanted.delete(id);
      this.#replace(users);
      // Another tab may have found them.
      if (ids.some((id) => !this.#profiles.has(id))) this.#saveSoon();
      await this.#fetchFromPages(ids);
    }
  }

  /** A former member has no profile by id, but a page of entries names its users. */
  async #fetchFromPages(users) {
    const { server, events, link } = this.#context;
    // One entry can add hundreds of users.
    const pages = new Map();
    for (const user of users) {
      const place = this.#places.get(user);
      if (!place || place.isAsked || !link.isOnline) continue;
      const { chat, at } = place;
      const key = `${chat}/${at}`;
      if (!pages.has(key)) pages.set(key, server.request({ op: "get", chat, at, people: true }));
      await events.background(pages.get(key).then(() => (place.isAsked = true)));
    }
  }
}

/** The user whose action a frame reports. A delivery is no action: her device does it alone. */
function actorOf({ op, from, user, read, thread_read }) {
  return op === "receipt" && !read && !thread_read ? undefined : (from ?? user);
}

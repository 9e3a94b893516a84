import { isAdminOf } from "./rules.js";

/** Browsers run a timer at once if it is set for more than 24 days. */
const SILENCE_TIMER_MILLISECONDS_MAXIMUM = 86_400_000;
/** How many profiles load with the members, so that a pasted name mentions at once. */
const PRELOADED_PROFILES = 200;

/** @typedef {{user: string, role: string, silenced_until?: number}} Member */

/** Who is in the open group. */
export class Roster {
  /** @type {Member[]} */
  list = [];
  /** @type {unknown} */
  error = null;
  #client;
  #chat;
  #changed;
  #version = "";
  #silenceTimer = 0;
  #isClosed = false;

  /**
   * @param {import("../client.js").RookeryClient} client
   * @param {string} chat
   * @param {() => void} changed
   */
  constructor(client, chat, changed) {
    this.#client = client;
    this.#chat = chat;
    this.#changed = changed;
  }

  get others() {
    return this.list.map(({ user }) => user).filter((user) => user !== this.#client.user);
  }

  /** @returns {any[]} The loaded profiles of the other members, also in a direct chat. */
  get profiles() {
    const users = this.list.length > 0 ? this.others : this.#client.chats.get(this.#chat)?.users;
    const profiles = [...(users ?? [])].map((user) => this.#client.people.get(user));
    return profiles.filter((profile) => profile?.name);
  }

  /** Until a group's members have loaded, any known account is mentioned by its exact name. */
  get mentionable() {
    const { chats, people } = this.#client;
    if (this.list.length > 0 || chats.get(this.#chat)?.kind === "direct") return this.profiles;
    return people.list().map(({ user, name }) => ({ user, name }));
  }

  get isAdmin() {
    return isAdminOf(this.#client, this.#chat);
  }

  /** The time until which the user cannot write, if there is one. */
  get ownSilence() {
    return this.list.find(({ user }) => user === this.#client.user)?.silenced_until;
  }

  /** @param {Member} member */
  isSilenced({ silenced_until = 0 }) {
    return silenced_until > this.#client.time;
  }

  /**
   * Fetches the members when the chat's row names a new version, and in each new session.
   *
   * @param {{kind: string, members_version: number}} row
   */
  async follow(row) {
    const version = `${row.members_version} ${this.#client.session?.session}`;
    if (row.kind !== "group" || version === this.#version) return;
    this.#version = version;
    try {
      const list = await this.#client.chats.members(this.#chat);
      if (version !== this.#version) return;
      this.list = list;
      this.error = null;
      for (const user of this.others.slice(0, PRELOADED_PROFILES)) this.#client.people.get(user);
    } catch (error) {
      this.error = error;
    }
    this.#followSilences();
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#silenceTimer);
  }

  /** Reports a change now, and again when the next silence ends. */
  #followSilences() {
    clearTimeout(this.#silenceTimer);
    if (this.#isClosed) return;
    const silenced = this.list.filter((member) => this.isSilenced(member));
    const waits = silenced.map(({ silenced_until = 0 }) => silenced_until - this.#client.time);
    const wait = Math.min(...waits, SILENCE_TIMER_MILLISECONDS_MAXIMUM);
    if (waits.length > 0) this.#silenceTimer = setTimeout(() => this.#followSilences(), wait);
    this.#changed();
  }
}

import { StableLists } from "./stable-lists.js";
import { coalesced } from "./timing.js";

/** `client.contacts`: friends, open requests and blocked users. Empty until the first session. */
export class Contacts {
  #context;
  #people;
  #relations = new Map();
  #lists = new StableLists();
  #fetchSoon;

  constructor(context, people) {
    this.#context = context;
    this.#people = people;
    this.#fetchSoon = coalesced(context.events, 200, () => this.#fetch());
    context.events.onSession(this.#fetchSoon);
    context.events.onFrame("friend", this.#fetchSoon);
  }

  /** "friend", "incoming", "outgoing", "blocked" or `undefined`. */
  relation(user) {
    return this.#relations.get(user);
  }

  /** The ids of the users with this relation. */
  list(relation) {
    const users = [...this.#relations.keys()].filter((user) => this.relation(user) === relation);
    return this.#lists.of(relation, users);
  }

  /** Requests a friendship, or accepts the other user's request. */
  befriend(user) {
    return this.#change("POST", "/v1/friends", { user });
  }

  /** @param {string} user Unlike `befriend`, it never makes a request. */
  accept(user) {
    return this.#change("POST", `/v1/friends/${user}/accept`);
  }

  decline(user) {
    return this.#change("POST", `/v1/friends/${user}/decline`);
  }

  /** Ends a friendship, or withdraws a request. */
  remove(user) {
    return this.#change("DELETE", `/v1/friends/${user}`);
  }

  block(user) {
    return this.#change("PUT", `/v1/blocks/${user}`);
  }

  unblock(user) {
    return this.#change("DELETE", `/v1/blocks/${user}`);
  }

  async #change(method, path, body) {
    await this.#context.server.call(method, path, body);
    this.#fetchSoon();
  }

  async #fetch() {
    const { server, events } = this.#context;
    const [{ friends = [], people }, { blocks = [], people: blocked }] = await Promise.all([
      server.call("GET", "/v1/friends"),
      server.call("GET", "/v1/blocks"),
    ]);
    const isNewBlock = blocks.some((user) => this.relation(user) !== "blocked");
    const hasChanged = isNewBlock || blocks.length !== this.list("blocked").length;
    this.#relations = new Map(friends.map(({ user, relation }) => [user, relation]));
    for (const user of blocks) this.#relations.set(user, "blocked");
    this.#people.add(people);
    this.#people.add(blocked);
    if (hasChanged) events.emit("blocks changed");
    events.emit("contacts");
  }
}

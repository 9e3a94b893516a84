/** `client.groups`: what admins do in a group, and joining one through an invite. */
export class Groups {
  #context;
  #chats;
  #people;

  constructor(context, chats, people) {
    this.#context = context;
    this.#chats = chats;
    this.#people = people;
  }

  /** Changes `title`, `avatar`, `about`, `post` ("all" or "admins") or `slow_s`. */
  change(chat, changes) {
    return this.#call("PATCH", `/v1/chats/${chat}`, changes);
  }

  /** Keeps a member from writing until a time. 0 ends the silence. */
  silence(chat, user, until) {
    const path = `/v1/chats/${chat}/members/${user}`;
    return this.#call("PUT", path, { silenced_until: until });
  }

  /** Removes a user, who cannot return through an invite. Adding the user lifts the ban. */
  ban(chat, user) {
    return this.#call("DELETE", `/v1/chats/${chat}/members/${user}?ban=true`);
  }

  /** Resolves to `[{user, time}]`, the newest first. */
  async bans(chat) {
    const { bans = [], people } = await this.#call("GET", `/v1/chats/${chat}/bans`);
    this.#people.add(people);
    return bans;
  }

  liftBan(chat, user) {
    return this.#call("DELETE", `/v1/chats/${chat}/bans/${user}`);
  }

  /** Resolves to `[{invite, uses, expires}]`. */
  async invites(chat) {
    return (await this.#call("GET", `/v1/chats/${chat}/invites`)).invites ?? [];
  }

  /** Resolves to the code of a new invite. Without `uses` and `expires` it has no limit. */
  async createInvite(chat, { uses, expires } = {}) {
    const path = `/v1/chats/${chat}/invites`;
    return (await this.#call("POST", path, { uses, expires })).invite;
  }

  revokeInvite(invite) {
    return this.#callInvite("DELETE", invite);
  }

  /** Resolves to `{chat, title, members_count}` of the group that an invite leads to. */
  previewInvite(invite) {
    return this.#callInvite("GET", invite);
  }

  /** Resolves to the id of the group, when it is in the chat list. */
  async join(invite) {
    const { chat } = await this.#callInvite("POST", invite);
    await this.#chats.refresh(chat);
    return chat;
  }

  #callInvite(method, invite) {
    return this.#call(method, `/v1/invites/${encodeURIComponent(invite)}`);
  }

  #call(method, path, body) {
    return this.#context.server.call(method, path, body);
  }
}

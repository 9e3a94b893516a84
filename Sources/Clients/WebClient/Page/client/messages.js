import { findReaction } from "./changes.js";

/**
 * Deletes a user's messages and reactions in a chat, and resolves to their number. One request
 * covers only a part of the log, and says where the next one goes on.
 *
 * @param {{call: (method: string, path: string) => Promise<any>}} caller
 * @param {string} chat
 * @param {string} user
 */
export async function deleteMessagesOf(caller, chat, user) {
  let [total, before] = [0];
  do {
    const query = `from=${user}${before ? `&before=${before}` : ""}`;
    const answer = await caller.call("DELETE", `/v1/chats/${chat}/messages?${query}`);
    total += answer.removed;
    before = answer.before;
  } while (before);
  return total;
}

/**
 * `client.messages`: changes to messages that are in a chat's log. Each takes the message's entry,
 * or `{chat, seq}`, and needs a connection. Timelines show the result when its entry arrives.
 */
export class Messages {
  #context;

  constructor(context) {
    this.#context = context;
  }

  /** Resolves to a page of a chat's messages without other entries. `position` is as in `get`. */
  async list(chat, position) {
    const request = { ...position, op: "get", chat, only: "messages" };
    return (await this.#context.server.request(request)).entries ?? [];
  }

  /**
   * Replaces the text of an own message, its `data` if that is given, and those of `mentions`,
   * `mention_all` and `attachments` that `fields` has.
   */
  edit(message, text, data, fields) {
    return this.#write("edit", message, { data, ...fields, text });
  }

  /** Deletes a message for everybody, with its reactions and its pin. */
  delete(message) {
    return this.#write("delete", message);
  }

  /** Deletes all messages and reactions of one user, as an admin. Resolves to their number. */
  deleteAllFrom(chat, user) {
    return deleteMessagesOf(this.#context.server, chat, user);
  }

  react(message, emoji, on = true) {
    return this.#write("react", message, { emoji, on });
  }

  /** Removes the reaction of another user, as an admin. */
  removeReaction(message, emoji, user) {
    return this.#write("react", message, { emoji, on: false, user });
  }

  /** The message's reaction with any spelling of this emoji, or `undefined`. */
  reaction(message, emoji) {
    return findReaction(message.reactions ?? [], emoji);
  }

  pin(message, on = true) {
    return this.#write("pin", message, { on });
  }

  /** Calls the listener when the message expires. Returns a function that cancels the call. */
  onExpiry(message, listener) {
    return this.#context.expiry.at(message.expires, listener);
  }

  #write(op, { chat, seq }, fields) {
    return this.#context.server.write({ op, chat, seq, ...fields });
  }
}

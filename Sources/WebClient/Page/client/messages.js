/**
 * `client.messages`: changes to messages that are in a chat's log. Each takes the message's entry,
 * or `{chat, seq}`, and needs a connection. Timelines show the result when its entry arrives.
 */
export class Messages {
  #context;

  constructor(context) {
    this.#context = context;
  }

  /** Replaces the text of an own message, and its `data` if that is given. */
  edit(message, text, data) {
    return this.#write("edit", message, { text, data });
  }

  /** Deletes a message for everybody, with its reactions and its pin. */
  delete(message) {
    return this.#write("delete", message);
  }

  react(message, emoji, on = true) {
    return this.#write("react", message, { emoji, on });
  }

  pin(message, on = true) {
    return this.#write("pin", message, { on });
  }

  #write(op, { chat, seq }, fields) {
    const { features, server } = this.#context;
    return features.use(op, server.write({ op, chat, seq, ...fields }));
  }
}

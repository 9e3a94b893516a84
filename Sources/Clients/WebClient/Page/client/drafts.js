/** `client.drafts`: text that the user has typed and not sent. It stays on this device. */
export class Drafts {
  #context;
  #texts = new Map();

  constructor(context) {
    this.#context = context;
    context.events.on("draft changed", (draft) => this.#take(draft));
    // Without its chat, the user could neither see a draft nor delete it.
    context.events.on("removed", (chat) => {
      for (const thread of this.threads(chat)) this.set(`${chat}/${thread}`, "");
      if (this.get(chat)) this.set(chat, "");
    });
  }

  async restore() {
    for (const draft of await this.#context.store.list("draft/")) this.#take(draft);
  }

  get(chat) {
    return this.#texts.get(chat) ?? "";
  }

  /** The threads of a chat that have a draft. Their drafts are kept under "17/3041". */
  threads(chat) {
    const places = [...this.#texts.keys()].filter((place) => `${place}`.startsWith(`${chat}/`));
    return places.map((place) => Number(place.split("/")[1]));
  }

  set(chat, text) {
    const { store, events, link } = this.#context;
    const key = `draft/${chat}`;
    events.background(text ? store.put(key, { chat, text }) : store.delete(key));
    link.broadcast("draft changed", { chat, text });
    this.#take({ chat, text });
  }

  #take({ chat, text }) {
    if (text) this.#texts.set(chat, text);
    else this.#texts.delete(chat);
    this.#context.events.emit("draft", chat);
  }
}

import { quotation } from "./bubble.js";
import { element, fill, isTouchScreen, setAttributes } from "./elements.js";
import { emojiPicker } from "./emoji.js";
import { problem } from "./forms.js";
import { iconButton } from "./icons.js";
import { Mentions } from "./mentions.js";
import { explain } from "./refusals.js";

/** The field for a new message, with its draft and the message that it replies to. */
export class Composer {
  #client;
  #chat;
  #log;
  #mentions;
  #stopListening;
  #repliedEntry = null;
  #reply = element("div.reply");
  #problem = element("div");
  #input = element("textarea", {
    rows: 1,
    dir: "auto",
    enterkeyhint: isTouchScreen() ? "enter" : "send",
    oninput: () => this.#edited(),
    onkeydown: (event) => this.#handleKey(event),
  });

  constructor(client, chat, members, log) {
    this.#client = client;
    this.#chat = chat;
    this.#log = log;
    this.#mentions = new Mentions(client, members, this.#input, (text) => this.insert(text));
    const send = iconButton("send", "Send", {
      class: "icon send",
      onclick: () => this.#send(),
      // The field keeps the focus, so a phone's keyboard stays open.
      onmousedown: (event) => event.preventDefault(),
    });
    const emoji = emojiPicker((text) => this.insert(text));
    const controls = element("div.controls", this.#input, emoji, send);
    this.node = element("div.composer", this.#mentions.node, this.#problem, this.#reply, controls);
    this.#stopListening = client.on("draft", () => this.#showDraft());
    this.#showDraft();
  }

  setTitle(title) {
    const label = `Message ${title}`;
    setAttributes(this.#input, { placeholder: label, "aria-label": label });
  }

  focus() {
    this.#input.focus();
  }

  /** Replaces the selection. */
  insert(text) {
    this.#input.setRangeText(text, this.#input.selectionStart, this.#input.selectionEnd, "end");
    this.focus();
    this.#edited();
  }

  /** Makes the next message a reply to `entry`, or with `null` an ordinary one. */
  replyTo(entry) {
    this.focus();
    this.#repliedEntry = entry;
    const cancel = iconButton("close", "Cancel the reply", { onclick: () => this.replyTo(null) });
    fill(this.#reply, entry && [element("div.quote", quotation(this.#client, entry)), cancel]);
  }

  close() {
    this.#stopListening();
    this.#client.typing.stop(this.#chat);
  }

  #showDraft() {
    const draft = this.#client.drafts.get(this.#chat);
    if (this.#input.value !== draft) this.#input.value = draft;
    if (CSS.supports("field-sizing", "content")) return;
    this.#input.style.height = "";
    if (draft) this.#input.style.height = `${this.#input.scrollHeight + 2}px`;
  }

  #edited() {
    const { drafts, typing } = this.#client;
    drafts.set(this.#chat, this.#input.value);
    if (this.#input.value) typing.start(this.#chat);
    else typing.stop(this.#chat);
    this.#mentions.suggest();
    fill(this.#problem);
  }

  #handleKey(event) {
    if (event.isComposing || event.altKey || event.shiftKey) return;
    if (this.#mentions.handleKey(event.key)) return event.preventDefault();
    if (event.key === "Enter" && !isTouchScreen()) this.#send();
    else if (event.key === "Escape" && this.#repliedEntry) this.replyTo(null);
    else if (event.key === "ArrowUp" && !this.#input.value) this.#log.focus();
    else return;
    event.preventDefault();
  }

  async #send() {
    const text = this.#input.value.trim();
    if (!text) return;
    const fields = {
      ...this.#mentions.fieldsFor(text),
      reply_to: this.#repliedEntry?.seq,
      seen: this.#log.lastVisibleSeq || undefined,
    };
    const queued = this.#client.send(this.#chat, text, fields);
    this.#log.reveal();
    if (this.#repliedEntry) this.replyTo(null);
    this.focus();
    this.#input.value = "";
    this.#edited();
    // The browser asks before it leaves the page in the moment until the message is stored.
    const warn = (event) => event.preventDefault();
    addEventListener("beforeunload", warn);
    try {
      await queued;
    } catch (error) {
      this.insert(text);
      fill(this.#problem, problem(explain(error)));
    }
    removeEventListener("beforeunload", warn);
  }
}

import { quotation } from "./bubble.js";
import { showFailure, showToast } from "./dialogs.js";
import { element, fill, fillIfChanged, isTouchScreen, setAttributes } from "./elements.js";
import { emojiPicker } from "./emoji.js";
import { button, problem } from "./forms.js";
import { iconButton } from "./icons.js";
import { Mentions } from "./mentions.js";
import { messageExcerpt } from "./names.js";
import { explain } from "./refusals.js";

/** The field for a new message, with its draft and the message that it replies to, or an edit. */
export class Composer {
  #client;
  #chat;
  #log;
  #mentions;
  #stopListening;
  #repliedEntry = null;
  /** The message whose text is in the field. The draft waits meanwhile. */
  #editedEntry = null;
  #isBlocked = false;
  #buttons;
  #limit = element("p.limit", { id: "limit", "aria-live": "polite" });
  #reply = element("div.reply");
  #problem = element("div");
  /** Unlike other problems, it stays while the user types. */
  #refusedEdit = element("div");
  #input = element("textarea", {
    rows: 1,
    dir: "auto",
    "aria-describedby": "limit",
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
    const notes = [this.#limit, this.#refusedEdit, this.#problem, this.#reply];
    this.#buttons = [emoji[0], send];
    this.node = element("div.composer", this.#mentions.node, notes, controls);
    this.#stopListening = client.on("draft", () => this.#showDraft());
    this.#showDraft();
  }

  setTitle(title) {
    const label = `Message ${title}`;
    setAttributes(this.#input, { placeholder: label, "aria-label": label });
  }

  /** Says what limits the user's writing. A blocked field keeps its draft. */
  setLimit({ text, isBlocked = false }) {
    fillIfChanged(this.#limit, text, () => text);
    this.#isBlocked = isBlocked;
    setAttributes(this.#input, { readonly: isBlocked });
    for (const control of this.#buttons) setAttributes(control, { disabled: isBlocked });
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
    if (this.#editedEntry) this.#endEdit();
    this.focus();
    this.#repliedEntry = entry;
    const cancel = iconButton("close", "Cancel the reply", { onclick: () => this.replyTo(null) });
    fill(this.#reply, entry && [element("div.quote", quotation(this.#client, entry)), cancel]);
  }

  /** Puts the text of an own message into the field. */
  async edit(entry) {
    if (this.#isBlocked) return showToast(this.#limit.textContent, 4000);
    const text = entry.more ? await this.#log.wholeText(entry) : (entry.text ?? "");
    this.#beginEdit({ ...entry, text }, text);
  }

  close() {
    this.#stopListening();
    this.#client.typing.stop(this.#chat);
  }

  #beginEdit(entry, text) {
    this.replyTo(null);
    this.#editedEntry = entry;
    const cancel = iconButton("close", "Cancel the edit", { onclick: () => this.#endEdit() });
    const words = element("span.line", { dir: "auto" }, messageExcerpt(entry));
    fill(this.#reply, element("div.quote", element("b.line", "Edit message"), words), cancel);
    fill(this.#refusedEdit);
    this.#input.value = text;
    this.#showDraft();
  }

  #endEdit() {
    this.#editedEntry = null;
    fill(this.#reply);
    fill(this.#problem);
    this.#showDraft();
    this.focus();
  }

  /** The field is free at once. A refused text is one click away. */
  async #saveEdit(text) {
    const entry = this.#editedEntry;
    this.#endEdit();
    if (text === entry.text) return;
    try {
      await this.#client.messages.edit(entry, text);
    } catch (error) {
      const reason = `Not edited. ${explain(error)} `;
      if (!this.node.isConnected) return showToast(reason, 6000);
      const again = button("Edit again", () => this.#beginEdit(entry, text), "link");
      fill(this.#refusedEdit, problem([reason, again]));
    }
  }

  #goUp() {
    const mayEdit = this.#client.supports("edit") && !this.#isBlocked && !this.#repliedEntry;
    const own = mayEdit && this.#log.lastOwnMessage;
    if (own) showFailure(() => this.edit(own));
    else this.#log.focus();
  }

  #showDraft() {
    const draft = this.#editedEntry ? this.#input.value : this.#client.drafts.get(this.#chat);
    if (this.#input.value !== draft) this.#input.value = draft;
    if (CSS.supports("field-sizing", "content")) return;
    this.#input.style.height = "";
    if (draft) this.#input.style.height = `${this.#input.scrollHeight + 2}px`;
  }

  #edited() {
    const { drafts, typing } = this.#client;
    if (this.#editedEntry) this.#showDraft();
    else drafts.set(this.#chat, this.#input.value);
    if (this.#input.value && !this.#editedEntry) typing.start(this.#chat);
    else typing.stop(this.#chat);
    this.#mentions.suggest();
    fill(this.#problem);
  }

  #handleKey(event) {
    if (event.isComposing || event.altKey || event.shiftKey) return;
    if (this.#mentions.handleKey(event.key)) return event.preventDefault();
    if (event.key === "Enter" && !isTouchScreen()) this.#send();
    else if (event.key === "Escape" && this.#repliedEntry) this.replyTo(null);
    else if (event.key === "Escape" && this.#editedEntry) this.#endEdit();
    else if (event.key === "ArrowUp" && !this.#input.value && !this.#editedEntry) this.#goUp();
    else return;
    event.preventDefault();
  }

  async #send() {
    const text = this.#input.value.trim();
    if (!text || this.#isBlocked) return;
    fill(this.#refusedEdit);
    if (this.#editedEntry) return this.#saveEdit(text);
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

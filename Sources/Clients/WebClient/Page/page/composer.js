import { quotation } from "./bubble.js";
import { showFailure, showToast } from "./dialogs.js";
import { element, fill, fillIfChanged, isTouchScreen, setAttributes } from "./elements.js";
import { focusedElement } from "./elements.js";
import { button, problem } from "./forms.js";
import { iconButton } from "./icons.js";
import { withScreens } from "./loader.js";
import { changedMentions, mentionFields } from "./mentions.js";
import { explain } from "./refusals.js";
import { isFeatureHidden, isFromCard, perClient } from "./surface.js";
import { t } from "./texts.js";
import { fileInput } from "./uploads.js";
import { RIGHT_TO_LEFT_AFTER_MENTIONS, messageExcerpt } from "./words.js";

/** Browsers insert an undoable text line by line, which is slow for a long one. */
const UNDOABLE_LENGTH_MAXIMUM = 2000;
/** Chosen files stay while another chat is open. */
const traysOfChats = perClient(() => new Map());
/** So does a reply or an edit that the user has begun: `{replied, edited, text, stop}`. */
const begunInChats = perClient(() => new Map());

function hasFiles(event) {
  return event.dataTransfer.types.includes("Files") && !isFromCard(event);
}

/**
 * Reports that a message is deleted, or that a restore may have given its `seq` to another.
 *
 * @type {(client: any, entry: {chat: string, seq: number}, listener: () => void) => () => void}
 */
function watchQuoted(client, { chat, seq }, listener) {
  const stopChanges = client.on("change", (change) => {
    if (change.kind === "delete" && change.chat === chat && change.target === seq) listener();
  });
  const stops = [stopChanges, client.on("reset", listener)];
  return () => stops.forEach((stop) => stop());
}

/** What a log asks of its composer, which is created after it. */
export function composerActions(composer) {
  return {
    reply: (entry) => composer().replyTo(entry),
    edit: (entry) => composer().edit(entry),
    rewrite: (text, files) => composer().restore(text, files),
  };
}

/** The field for a new message, with its draft and the message that it replies to, or an edit. */
export class Composer {
  /** For the element on which the user can drop files. */
  dropListeners = {
    ondragover: (event) => {
      if (!hasFiles(event)) return;
      // Otherwise the browser would open the file in place of the page.
      event.preventDefault();
      if (isFeatureHidden(this.node, "files")) event.dataTransfer.dropEffect = "none";
    },
    ondrop: (event) => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      this.attach([...event.dataTransfer.files]);
    },
  };
  #client;
  #chat;
  #thread;
  /** The key of the draft and the chosen files. Each thread has its own. */
  #place;
  #cancelExpiry;
  #stopWatchingQuoted;
  #log;
  #members;
  #suggestions;
  #stopListening;
  #repliedEntry = null;
  /** The message whose text is in the field. The draft waits meanwhile. */
  #editedEntry = null;
  #isBlocked = false;
  #buttons;
  #controls;
  #files = element("div");
  #limit = element("p.limit", { "aria-live": "polite", tabindex: -1 });
  #reply = element("div.reply");
  #problem = element("div");
  /** Unlike other problems, it stays while the user types. */
  #refusedEdit = element("div");
  #input = element("textarea", {
    rows: 1,
    dir: "auto",
    enterkeyhint: isTouchScreen() ? "enter" : "send",
    oninput: () => this.#edited(),
    onkeydown: (event) => this.#handleKey(event),
    onpaste: (event) => this.#paste(event),
  });

  constructor(client, chat, members, log, thread) {
    this.#client = client;
    this.#chat = chat;
    this.#thread = thread;
    this.#place = thread ? `${chat}/${thread}` : chat;
    this.#log = log;
    this.#members = members;
    this.#limit.id = `limit-${this.#place}`;
    setAttributes(this.#input, { id: `text-${this.#place}`, "aria-describedby": this.#limit.id });
    const label = t("Reply in thread");
    if (thread) setAttributes(this.#input, { placeholder: t("Reply"), "aria-label": label });
    const send = iconButton("send", t("Send"), {
      class: "icon send",
      onclick: () => this.#send(),
      // The field keeps the focus, so a phone's keyboard stays open.
      onmousedown: (event) => event.preventDefault(),
    });
    const emoji = iconButton("emoji", t("Emoji"), {
      class: "icon add-emoji",
      onclick: () => withScreens(({ openEmoji }) => {
        return openEmoji(client, controls.getBoundingClientRect(), (text) => this.insert(text));
      }),
    });
    const sendNote = (note) => this.#send([note]);
    const voice = iconButton("microphone", t("Record a voice note"), {
      class: "icon voice",
      hidden: !navigator.mediaDevices,
      onclick: () => withScreens((screens) => screens.openRecorder(client, sendNote)),
    });
    const chooser = fileInput({ multiple: true }, (files) => this.attach(files));
    const attach = iconButton("clip", t("Attach files"), {
      class: "icon attach",
      onclick: () => chooser.click(),
    });
    const tray = traysOfChats(this.#client).get(this.#place);
    tray?.redraw();
    fill(this.#files, tray?.node);
    const controls = element("div.controls", this.#input, attach, chooser, emoji, voice, send);
    const notes = [this.#limit, this.#refusedEdit, this.#problem, this.#reply, this.#files];
    this.#controls = controls;
    this.#buttons = [attach, emoji, voice, send];
    this.node = element("div.composer", notes, controls);
    this.#stopListening = client.on("draft", () => this.#showDraft());
    this.#showDraft();
    const { replied, edited, text, stop } = begunInChats(this.#client).get(this.#place) ?? {};
    stop?.();
    if (edited) this.#beginEdit(edited, text);
    else if (replied) this.replyTo(replied);
  }

  setTitle(title) {
    const label = t("Message {name}", { name: title });
    // A phone has no room for the title.
    const placeholder = isTouchScreen() ? t("Message") : label;
    setAttributes(this.#input, { placeholder, "aria-label": label });
  }

  /** Says what limits the user's writing. A blocked field keeps its draft. A reader sees none. */
  setLimit({ text, isBlocked = false, isReader = false }) {
    fillIfChanged(this.#limit, text, () => text);
    const movesFocus = isReader !== this.#controls.hidden && this.node.contains(focusedElement());
    setAttributes(this.#controls, { hidden: isReader });
    if (movesFocus) this.focus({ preventScroll: true });
    this.#isBlocked = isBlocked;
    setAttributes(this.#input, { readonly: isBlocked });
    for (const control of this.#buttons) setAttributes(control, { disabled: isBlocked });
  }

  focus(options) {
    (this.#controls.hidden ? this.#limit : this.#input).focus(options);
  }

  /** Replaces the selection. Only `execCommand` keeps the browser's history for undoing. */
  insert(text) {
    this.focus();
    const isUndoable = focusedElement() === this.#input && text.length <= UNDOABLE_LENGTH_MAXIMUM;
    if (isUndoable && document.execCommand("insertText", false, text)) return;
    this.#input.setRangeText(text, this.#input.selectionStart, this.#input.selectionEnd, "end");
    this.#edited();
  }

  attach(files) {
    if (isFeatureHidden(this.node, "files")) return;
    this.focus();
    if (!this.#input.readOnly) this.#addFiles(files);
  }

  /** Takes back the content of a message that was not sent. */
  restore(text, files) {
    this.insert(text);
    if (files.length > 0) this.#addFiles(files);
  }

  /** Makes the next message a reply to `entry`, or with `null` an ordinary one. */
  replyTo(entry) {
    if (this.#editedEntry) this.#endEdit();
    this.focus();
    this.#showProblem();
    this.#repliedEntry = entry;
    this.#watchExpiry(entry);
    this.#stopWatchingQuoted?.();
    this.#stopWatchingQuoted = entry && watchQuoted(this.#client, entry, () => {
      this.#repliedEntry = null;
      fill(this.#reply);
    });
    const onclick = () => this.replyTo(null);
    const cancel = iconButton("close", t("Cancel the reply"), { onclick });
    fill(this.#reply, entry && [element("div.quote", quotation(this.#client, entry)), cancel]);
  }

  /** Puts the text of an own message into the field. */
  async edit(entry) {
    const text = entry.more ? await this.#log.wholeText(entry) : (entry.text ?? "");
    this.#beginEdit({ ...entry, text }, text);
  }

  close() {
    const [replied, edited, text] = [this.#repliedEntry, this.#editedEntry, this.#input.value];
    const begun = begunInChats(this.#client);
    const stop = replied && watchQuoted(this.#client, replied, () => (kept.replied = null));
    const kept = { replied, edited, text, stop };
    if (replied || edited) begun.set(this.#place, kept);
    else begun.delete(this.#place);
    this.#stopWatchingQuoted?.();
    this.#stopListening();
    this.#cancelExpiry?.();
    this.#client.typing.stop(this.#chat);
  }

  /** The quoted message must not outlast its expiry here. The focus stays where it is. */
  #watchExpiry(entry) {
    this.#cancelExpiry?.();
    this.#cancelExpiry = this.#client.messages.onExpiry(entry ?? {}, () => {
      this.#repliedEntry = this.#editedEntry = null;
      fill(this.#reply);
      this.#showDraft();
    });
  }

  #beginEdit(entry, text) {
    this.replyTo(null);
    this.#editedEntry = entry;
    this.#watchExpiry(entry);
    const cancel = iconButton("close", t("Cancel the edit"), { onclick: () => this.#endEdit() });
    const words = element("span.line", { dir: "auto" }, messageExcerpt(this.#client, entry));
    fill(this.#reply, element("div.quote", element("b.line", t("Edit message")), words), cancel);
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
      const mentions = changedMentions(this.#members, entry.text, text);
      await this.#client.messages.edit(entry, text, undefined, mentions);
    } catch (error) {
      const reason = `${t("Not edited.")} ${explain(error)} `;
      if (!this.node.isConnected) return showToast(reason, 6000);
      const again = button(t("Edit again"), () => this.#beginEdit(entry, text), "link");
      fill(this.#refusedEdit, problem([reason, again]));
    }
  }

  #goUp() {
    const mayEdit = !this.#isBlocked && !this.#repliedEntry;
    const own = mayEdit && this.#log.lastOwnMessage;
    if (own) showFailure(() => this.edit(own));
    else this.#log.focus();
  }

  #showDraft() {
    const draft = this.#editedEntry ? this.#input.value : this.#client.drafts.get(this.#place);
    if (this.#input.value !== draft) this.#input.value = draft;
    const dir = RIGHT_TO_LEFT_AFTER_MENTIONS.test(draft.slice(0, 200)) ? "rtl" : "auto";
    setAttributes(this.#input, { dir });
    if (CSS.supports("field-sizing", "content")) return;
    this.#input.style.height = "";
    if (draft) this.#input.style.height = `${this.#input.scrollHeight + 2}px`;
  }

  #edited() {
    const { drafts, typing } = this.#client;
    if (this.#editedEntry) this.#showDraft();
    else drafts.set(this.#place, this.#input.value);
    if (this.#input.value && !this.#editedEntry) typing.start(this.#chat);
    else typing.stop(this.#chat);
    if (this.#suggestions || this.#input.value.includes("@")) this.#suggest();
    this.#showProblem();
  }

  #suggest() {
    withScreens(({ MentionSuggestions }) => {
      const [client, insert] = [this.#client, (text) => this.insert(text)];
      this.#suggestions ??= new MentionSuggestions(client, this.#members, this.#input, insert);
      if (!this.#suggestions.node.parentNode) this.node.prepend(this.#suggestions.node);
      this.#suggestions.suggest();
    });
  }

  #showProblem(text) {
    fill(this.#problem, text && problem(text));
  }

  #paste(event) {
    const { files, types } = event.clipboardData;
    // Office programs add a picture to the text that they copy.
    if (files.length === 0 || (types.includes("text/html") && types.includes("text/plain"))) return;
    event.preventDefault();
    this.attach([...files]);
  }

  #addFiles(files) {
    withScreens(({ FileTray }) => {
      const tray = traysOfChats(this.#client).get(this.#place) ?? new FileTray(this.#client);
      traysOfChats(this.#client).set(this.#place, tray);
      fill(this.#files, tray.node);
      this.#showProblem(tray.add(files));
    });
  }

  #handleKey(event) {
    if (event.isComposing || event.altKey || event.shiftKey) return;
    if (this.#suggestions?.handleKey(event.key)) return event.preventDefault();
    if (event.key === "Enter" && !isTouchScreen()) this.#send();
    else if (event.key === "Escape" && this.#repliedEntry) this.replyTo(null);
    else if (event.key === "Escape" && this.#editedEntry) this.#endEdit();
    else if (event.key === "ArrowUp" && !this.#input.value && !this.#editedEntry) this.#goUp();
    else return;
    event.preventDefault();
  }

  async #send(recorded = []) {
    const text = this.#input.value.trim();
    const tray = traysOfChats(this.#client).get(this.#place);
    const attached = this.#editedEntry ? this.#editedEntry.attachments : tray?.items;
    if (recorded.length > 0 && (this.#editedEntry || this.#input.readOnly)) {
      return this.#addFiles(recorded);
    }
    if (!(text || attached?.length || recorded.length) || this.#input.readOnly) return;
    fill(this.#refusedEdit);
    if (this.#editedEntry) return this.#saveEdit(text);
    // The tray says why. A recording waits there too.
    if (tray?.hasRefusedFile) return this.#addFiles(recorded);
    const files = [...recorded, ...(tray?.take() ?? [])];
    const fields = {
      ...mentionFields(this.#members, text),
      reply_to: this.#repliedEntry?.seq,
      thread: this.#thread,
      seen: this.#log.lastVisibleSeq || undefined,
      threads: false,
    };
    const queued = this.#client.sendFiles(this.#chat, text, files, fields);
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
      this.restore(text, files);
      this.#showProblem(explain(error));
    }
    removeEventListener("beforeunload", warn);
  }
}

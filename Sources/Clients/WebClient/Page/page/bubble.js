import { messageActions, showProfile } from "./actions.js";
import { avatar, nameLine, userLook } from "./avatars.js";
import { countBadges, threadCounts } from "./counts.js";
import { element, fill, fillIfChanged, setAttributes, setClasses } from "./elements.js";
import { fileViews, shapeFrame } from "./files.js";
import { actionButton, button } from "./forms.js";
import { deliveryIcon, icon, iconButton } from "./icons.js";
import { withScreens } from "./loader.js";
import { describeMissingText, filesOf, fullName } from "./names.js";
import { isPicture, isolated, nameList } from "./names.js";
import { menuListeners } from "./presses.js";
import { Reactions } from "./reactions.js";
import { explain } from "./refusals.js";
import { linkTo } from "./routes.js";
import { isFrozen } from "./rules.js";
import { StreamedText } from "./streamed-text.js";
import { isFromCard } from "./surface.js";
import { t } from "./texts.js";
import { clockTime, dateAndTime, exactTime, shownTime } from "./times.js";
import { uploadRefusals } from "./uploads.js";
import { formatText, mentionedNames, messageExcerpt, plainText } from "./words.js";

const FOLDED_LENGTH = 2000;
const sendRefusals = () => ({ not_allowed: t("You cannot write in this chat.") });
const MENU_KEY = "M";
const BUBBLE_CONTROLS = "a, .text button, .files :is(button, input), .reaction, .replies";

function isUploading(unsent) {
  return Boolean(unsent?.uploads && !unsent.client_id);
}

/** The sender and the start of a message, above a reply to it. */
export function quotation(client, entry) {
  const text = element("span.line", { dir: "auto" }, messageExcerpt(client, entry));
  return [element("b.line", fullName(client, entry.from)), text];
}

/**
 * One message. Its text is drawn again only if it grows, is edited, or the app's check changes it.
 * Name, time and ticks change around it.
 */
export class Bubble {
  #context;
  #item;
  #isInGroup;
  #body;
  #quote;
  #tools = null;
  #reactions = null;
  #replies = null;
  #isTabStop = null;
  #picture = element("span.picture");
  #sender = element("div");
  #files;
  #fileIDs;
  #album = {};
  #forwarded = null;
  #streamed = null;
  #text = element("div.text");
  #stamp = element("span.stamp", { dir: "ltr" });
  #refusal = element("div.refusal");

  constructor(context, item) {
    const { client, timeline } = (this.#context = context);
    this.#isInGroup = client.chats.get(timeline.chat).kind !== "direct";
    const words = element("div.words", { dir: "auto" }, this.#text, this.#stamp);
    const parts = [this.#sender, words, this.#refusal];
    this.#body = element("div.bubble", parts);
    const listeners = {
      onkeydown: (event) => this.#handleKey(event),
      onpointerenter: () => this.#drawTools(),
      onfocusin: () => this.#drawTools(),
      onclick: ({ target }) => {
        const person = target.closest("[data-user], .sender, .avatar");
        if (this.node.contains(person)) showProfile(context, person.dataset.user ?? item.from);
      },
      ...menuListeners((point) => this.#run(MENU_KEY, point)),
    };
    const picture = this.#isInGroup && !item.isOwn && this.#picture;
    this.node = element("article.message", listeners, picture, this.#body);
    if (!item.isPartial) return;
    this.#streamed = new StreamedText(context, item, this.node, () => this.#drawText());
    this.#stamp.before(this.#streamed.stopButton);
  }

  /** `quoted` is the message that this one replies to, if it is known. */
  draw(item, { isFirst, isLast, quoted }) {
    const { isOwn, unsent, reactions } = (this.#item = item);
    const name = isOwn ? t("You") : fullName(this.#context.client, item.from);
    const isBot = !isOwn && this.#context.client.people.get(item.from)?.bot;
    setClasses(this.node, { own: isOwn, first: isFirst, failed: unsent?.error });
    this.#drawText();
    const hasQuote = item.reply_to && item.reply_to !== this.#context.timeline.thread;
    if (hasQuote || this.#quote) this.#drawQuote(quoted);
    if (item.attachments || this.#files) this.#drawFiles(item);
    if (item.data?.forwarded || this.#forwarded) this.#drawForwarded();
    this.#drawStamp(isBot ? t("{name} (bot)", { name }) : name);
    this.#context.drawCard(this.#text, item);
    if (this.#tools) this.#drawTools();
    if (this.#context.openThread && item.seq) this.#drawReplies();
    if (reactions || this.#reactions) this.#drawReactions();
    const delay = [unsent?.error, unsent?.heldUntil, unsent?.seq, isUploading(unsent)];
    if (isOwn) fillIfChanged(this.#refusal, delay, () => unsent && this.#unsentControls(unsent));
    const bar = unsent?.progress && this.#refusal.querySelector("progress");
    if (bar) bar.value = unsent.progress;
    if (isOwn || !this.#isInGroup) return;
    const look = { ...userLook(this.#context.client, item.from), isOnline: false };
    const sender = () => isFirst && nameLine(`b.sender.${look.tone}`, look);
    fillIfChanged(this.#sender, [look, isFirst], sender);
    fillIfChanged(this.#picture, [look, isLast], () => isLast && avatar(look));
  }

  /** Only one message of the log takes part in the tab order, with its links and reactions. */
  setTabStop(isTabStop) {
    if (isTabStop === this.#isTabStop) return;
    this.#isTabStop = isTabStop;
    const controls = this.node.querySelectorAll(BUBBLE_CONTROLS);
    for (const node of [this.node, ...controls]) node.tabIndex = isTabStop ? 0 : -1;
  }

  get #delivery() {
    const { unsent } = this.#item;
    if (unsent) return unsent.seq ? "sent" : "waiting";
    return this.#context.client.receipts.state(this.#item);
  }

  /** The actions, and last the menu of them all. */
  get #actions() {
    const actions = messageActions(this.#context, this.#item);
    const run = (point) =>
      withScreens((screens) => screens.openMessageMenu(this.#context, this.#item, point));
    const menu = { key: MENU_KEY, icon: "more", label: t("More actions"), run, isTool: true };
    return actions.length > 0 ? [...actions, menu] : [];
  }

  #handleKey(event) {
    if (event.ctrlKey || event.metaKey || event.altKey || isFromCard(event)) return;
    // The key that is labelled "delete" on a Mac is Backspace.
    if (this.#run(event.key === "Backspace" ? "Delete" : event.key)) event.preventDefault();
  }

  /** A menu opens at `point`, or else at the bubble. */
  #run(key, point) {
    const action = this.#actions.find((other) => other.key.toLowerCase() === key.toLowerCase());
    if (!action) return false;
    // A dialog returns the focus to where it was, and the tools are hidden by then.
    this.node.focus({ preventScroll: true });
    action.run(point ?? this.#body.getBoundingClientRect());
    return true;
  }

  #drawTools() {
    this.#tools ??= this.node.appendChild(element("span.tools", { "aria-live": "off" }));
    const tools = this.#actions.filter(({ isTool }) => isTool);
    const tool = ({ key, icon: name, label }) => {
      const shortcut = key === "+" ? "Plus" : key;
      const onclick = ({ currentTarget }) => this.#run(key, currentTarget.getBoundingClientRect());
      return iconButton(name, label, { onclick, tabindex: -1, "aria-keyshortcuts": shortcut });
    };
    fillIfChanged(this.#tools, tools, () => tools.map(tool));
  }

  #drawStamp(name) {
    if (this.#item.isPartial) {
      const typist = { names: name, count: 1 };
      this.node.ariaLabel = t("{names} is typing …|{names} are typing …", typist);
      return;
    }
    const { client, timeline } = this.#context;
    const { isOwn, unsent, deleted, edited, changed, seq, expires } = this.#item;
    const time = shownTime(this.#item);
    const delivery = isOwn && !unsent?.error && !deleted && this.#delivery;
    const isPinned = !deleted && client.properties.get(timeline.chat).pins.includes(seq);
    const state = [name, time, delivery, deleted, edited, changed, isPinned, expires];
    fillIfChanged(this.#stamp, [state, mentionedNames(client, this.#item)], () => {
      const clock = clockTime(time);
      const moment = edited && !deleted ? t("edited {time}", { time: clock }) : clock;
      const words = describeMissingText(this.#item) ?? plainText(client, this.#item, 500);
      this.node.ariaLabel = `${name}, ${moment}: ${words}`;
      const pin = isPinned && icon("pinned", t("pinned"));
      const end = expires && t("disappears on {time}", { time: dateAndTime(expires) });
      setAttributes(this.#stamp, { title: end });
      const timer = end && icon("timer", end);
      return [pin, timer, element("time", moment), delivery && deliveryIcon(delivery)];
    });
  }

  #drawFiles(message) {
    // An edit can bring the first file.
    this.#files ??= this.#body.insertBefore(element("div.files"), this.#text.parentNode);
    // A preview has no `data`, and leaves the same files as they are.
    const ids = `${message.attachments}`;
    if (message.more && ids === this.#fileIDs) return;
    this.#fileIDs = ids;
    const files = filesOf(message);
    const { unsent, edited, changed } = message;
    // The views stay while the files of an own message get their ids.
    const isKept = (unsent || this.#album.isKept) && !edited && !changed && files.length > 0;
    const state = isKept ? files.map(isPicture) : files;
    const { client, timeline } = this.#context;
    // The cluster has not said yet when an unsent message expires.
    const mayExpire = unsent && client.chats.get(timeline.chat)?.expire_s > 0;
    const expires = mayExpire ? Infinity : message.expires;
    const album = { client, files, unsent, isKept, expires, message };
    fillIfChanged(this.#files, state, () => {
      this.#isTabStop = null;
      return fileViews((this.#album = album));
    });
    Object.assign(this.#album, album);
    shapeFrame(this.#files);
  }

  #drawForwarded() {
    if (!this.#forwarded) this.#sender.after((this.#forwarded = element("small", t("Forwarded"))));
    this.#forwarded.hidden = Boolean(this.#item.deleted);
  }

  #drawReplies() {
    const { client, timeline, openThread } = this.#context;
    const { count = 0, users = [] } = this.#item.replies ?? {};
    const hasDraft = client.drafts.get(`${timeline.chat}/${this.#item.seq}`).trim();
    if (!this.#replies && count === 0 && !hasDraft) return;
    if (!this.#replies) {
      this.#replies = button([], () => openThread(this.#item.seq), "replies");
      this.#text.parentNode.after(this.#replies);
      this.#isTabStop = null;
    }
    const names = nameList(client, users);
    const counts = threadCounts(client, timeline.chat, this.#item.seq);
    this.#replies.hidden = count === 0 && !hasDraft;
    fillIfChanged(this.#replies, [count, names, counts], () => [
      icon("thread"),
      count > 0 && element("b", t("{count} reply|{count} replies", { count })),
      element("small.line", names),
      countBadges(counts),
    ]);
  }

  #drawReactions() {
    if (!this.#reactions) {
      this.#reactions = new Reactions(this.#context.client);
      this.#refusal.before(this.#reactions.node);
    }
    const { client, timeline } = this.#context;
    const isReadOnly = this.#context.hides("reactions") || isFrozen(client, timeline.chat);
    this.#reactions.draw(this.#item, { isReadOnly });
    this.#isTabStop = null;
  }

  #drawText() {
    const [{ client }, item] = [this.#context, this.#item];
    const streamed = this.#streamed?.update(item);
    const people = [mentionedNames(client, item), client.people.get(item.from)?.bot];
    const state = [item.edited, item.deleted, item.changed, people, streamed];
    const draw = () => this.#textNodes(streamed?.text);
    fillIfChanged(this.#text, state, draw, this.#streamed?.replace);
  }

  /** A message of any `type` is shown by its text, unless the app draws a card. */
  #textNodes(streamedText) {
    const { text, more } = this.#item;
    const missing = describeMissingText(this.#item);
    this.#isTabStop = null;
    if (missing) return !this.#item.attachments && element("i.quiet", missing);
    if (streamedText) {
      return formatText(this.#context.client, { ...this.#item, text: streamedText, more: false });
    }
    const isFolded = more || text.length > FOLDED_LENGTH;
    const unfold = async () => {
      const { edited, seq } = this.#item;
      const whole = (this.#item.more && (await this.#context.timeline.entry(seq))) || this.#item;
      if (this.#item.edited !== edited || this.#item.deleted) return;
      fill(this.#text, formatText(this.#context.client, whole));
      if (this.#files) this.#drawFiles(whole);
      this.node.focus({ preventScroll: true });
    };
    const rest = isFolded && ["… ", actionButton(t("Show all"), unfold, "link")];
    return [formatText(this.#context.client, this.#item, FOLDED_LENGTH), rest];
  }

  #drawQuote(quoted) {
    const { client, timeline } = this.#context;
    if (!this.#quote) {
      this.#quote = element("a.quote", linkTo(timeline.chat, this.#item.reply_to));
      this.#sender.after(this.#quote);
    }
    setAttributes(this.#quote, { hidden: Boolean(this.#item.deleted) });
    const state = quoted && [fullName(client, quoted.from), quoted.edited, quoted.deleted];
    fillIfChanged(this.#quote, [state, quoted && mentionedNames(client, quoted)], () => {
      if (quoted) return quotation(client, quoted);
      return [element("b.line", t("Reply")), element("span.line", t("to an earlier message"))];
    });
  }

  /** If the other user has declined the chat, only a new request opens it again. */
  async #retry(unsent) {
    const { chats, outbox } = this.#context.client;
    if (unsent.error.code === "not_allowed" && !unsent.error.reason && !this.#isInGroup) {
      await chats.askAgain(unsent.chat).catch((error) => {
        // The message then shows its own refusal.
        if (error.isTemporary) throw error;
      });
    }
    await outbox.retry(unsent);
  }

  async #rewrite(unsent) {
    const { outbox } = this.#context.client;
    const { content } = unsent;
    // Discarding the message deletes the uploads of an unfinished one.
    const take = (file, index) =>
      isUploading(unsent) && unsent.uploads[index].key ? outbox.file(unsent, index) : file;
    const files = await Promise.allSettled(filesOf(content).map(take));
    this.#context.rewrite(content.text, files.flatMap(({ value }) => value ?? []));
    await outbox.discard(unsent);
  }

  #explainRefusal({ error, content }) {
    const file = filesOf(content)[error.file];
    if (!file) return explain(error, sendRefusals());
    return `${isolated(file.name)}: ${explain(error, uploadRefusals(this.#context.client))}`;
  }

  #unsentControls(unsent) {
    const { error, heldUntil, seq } = unsent;
    const discard = () => this.#context.client.outbox.discard(unsent);
    if (isUploading(unsent) && !error) {
      const bar = element("progress", { value: 0, "aria-label": t("Uploading") });
      return element("div.marked", bar, actionButton(t("Cancel"), discard, "link"));
    }
    if (seq || !(error || heldUntil)) return [];
    const reason = error
      ? `${t("Not sent.")} ${this.#explainRefusal(unsent)}`
      : t("Will be sent at {time}.", { time: exactTime(heldUntil) });
    return [
      element("p", { role: "alert" }, reason),
      error && actionButton(t("Try again"), () => this.#retry(unsent), "link"),
      actionButton(t("Change"), () => this.#rewrite(unsent), "link"),
      actionButton(t("Delete"), discard, "link"),
    ];
  }
}

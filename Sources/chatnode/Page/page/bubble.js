import { avatar, toneOf } from "./avatars.js";
import { copyText } from "./dialogs.js";
import { element, fill, fillIfChanged, setClasses } from "./elements.js";
import { actionButton, attempt } from "./forms.js";
import { deliveryIcon, iconButton } from "./icons.js";
import { fullName } from "./names.js";
import { explain } from "./refusals.js";
import { addressOf, fullAddress, linkTo } from "./routes.js";
import { clockTime } from "./times.js";
import { formatText } from "./words.js";

const FOLDED_LENGTH = 2000;
const SEND_REFUSALS = { not_allowed: "You cannot write in this chat." };

/** The sender and the start of a message, above a reply to it. */
export function quotation(client, entry) {
  const text = element("span.line", { dir: "auto" }, entry.text?.slice(0, 200));
  return [element("b.line", fullName(client, entry.from)), text];
}

/** One message. Its text is drawn once; name, time and ticks change around it. */
export class Bubble {
  #context;
  #item;
  #isInGroup;
  #body;
  #quote;
  #quoted = null;
  #tools = null;
  #isTabStop = null;
  #picture = element("span.picture");
  #sender = element("div");
  #text = element("span.text");
  #stamp = element("span.stamp", { dir: "ltr" });
  #refusal = element("div.refusal");

  constructor(context, item) {
    const { client, timeline } = (this.#context = context);
    this.#item = item;
    this.#isInGroup = client.chats.get(timeline.chat).kind !== "direct";
    this.#quote = item.reply_to && element("a.quote", linkTo(timeline.chat, item.reply_to));
    const words = element("div.words", { dir: "auto" }, this.#text, this.#stamp);
    this.#body = element("div.bubble", this.#sender, this.#quote, words, this.#refusal);
    const listeners = {
      onkeydown: (event) => this.#handleKey(event),
      onpointerenter: () => this.#addTools(),
      onfocus: () => this.#addTools(),
    };
    const picture = this.#isInGroup && !item.isOwn && this.#picture;
    this.node = element("article.message", listeners, picture, this.#body);
    this.#drawText();
    if (this.#quote) this.#loadQuote();
  }

  draw(item, { isFirst, isLast }) {
    const { client } = this.#context;
    const { isOwn, unsent } = (this.#item = item);
    const error = unsent?.error;
    const name = isOwn ? "You" : fullName(client, item.from);
    const delivery = isOwn && !error && this.#delivery;
    setClasses(this.node, { own: isOwn, first: isFirst, last: isLast, failed: error });
    fillIfChanged(this.#stamp, [name, item.time, delivery], () => {
      const time = clockTime(item.time);
      this.node.ariaLabel = `${name}, ${time}: ${item.text?.slice(0, 500) ?? ""}`;
      return [element("time", time), delivery && deliveryIcon(delivery)];
    });
    if (this.#quote) this.#drawQuote();
    if (isOwn) fillIfChanged(this.#refusal, error, () => error && this.#refusalControls(unsent));
    if (isOwn || !this.#isInGroup) return;
    const tone = toneOf(item.from);
    const sender = () => isFirst && element(`b.sender.line.${tone}`, name);
    fillIfChanged(this.#sender, [name, isFirst], sender);
    fillIfChanged(this.#picture, [name, isLast], () => isLast && avatar({ name, tone }));
  }

  /** Only one message of the log takes part in the tab order, with its links. */
  setTabStop(isTabStop) {
    if (isTabStop === this.#isTabStop) return;
    this.#isTabStop = isTabStop;
    for (const node of [this.node, ...this.node.querySelectorAll("a, .text button")]) {
      node.tabIndex = isTabStop ? 0 : -1;
    }
  }

  get #delivery() {
    const { unsent } = this.#item;
    if (unsent) return unsent.seq ? "sent" : "waiting";
    return this.#context.client.receipts.state(this.#item);
  }

  get #actions() {
    const { chat, seq } = this.#item;
    const copy = () => attempt(this.#text, async () => copyText(await this.#wholeText()));
    const copyLink = () => copyText(fullAddress(addressOf(chat, seq)));
    return [
      { key: "r", icon: "reply", label: "Reply", run: () => this.#context.reply(this.#item) },
      { key: "c", icon: "copy", label: "Copy text", run: copy },
      { key: "l", icon: "link", label: "Copy link", run: copyLink },
    ];
  }

  #handleKey(event) {
    if (this.#item.unsent || event.ctrlKey || event.metaKey || event.altKey) return;
    const action = this.#actions.find(({ key }) => key === event.key.toLowerCase());
    if (!action) return;
    event.preventDefault();
    action.run();
  }

  #addTools() {
    if (this.#tools || this.#item.unsent) return;
    const tool = ({ key, icon, label, run }) =>
      iconButton(icon, label, { onclick: run, tabindex: -1, "aria-keyshortcuts": key });
    this.#tools = element("span.tools", { "aria-live": "off" }, this.#actions.map(tool));
    this.#body.append(this.#tools);
  }

  #drawText() {
    const { text = "", more } = this.#item;
    const isFolded = more || text.length > FOLDED_LENGTH;
    const unfold = async () => {
      fill(this.#text, formatText(await this.#wholeText()));
      this.node.focus({ preventScroll: true });
    };
    const rest = isFolded && ["… ", actionButton("Show all", unfold, "link")];
    fill(this.#text, formatText(text.slice(0, FOLDED_LENGTH)), rest);
  }

  async #wholeText() {
    const { more, seq, text } = this.#item;
    return more ? (await this.#context.timeline.entry(seq)).text : text;
  }

  async #loadQuote() {
    try {
      this.#quoted = await this.#context.timeline.entry(this.#item.reply_to);
      this.#drawQuote();
    } catch (error) {
      this.#quote.title = explain(error);
    }
  }

  #drawQuote() {
    const { client } = this.#context;
    fillIfChanged(this.#quote, this.#quoted && fullName(client, this.#quoted.from), () => {
      if (this.#quoted) return quotation(client, this.#quoted);
      return [element("b.line", "Reply"), element("span.line", "to an earlier message")];
    });
  }

  #refusalControls(unsent) {
    const { outbox } = this.#context.client;
    const rewrite = () => {
      this.#context.rewrite(unsent.content.text);
      return outbox.discard(unsent);
    };
    return [
      element("p", { role: "alert" }, `Not sent. ${explain(unsent.error, SEND_REFUSALS)}`),
      actionButton("Try again", () => outbox.retry(unsent), "link"),
      actionButton("Change", rewrite, "link"),
      actionButton("Delete", () => outbox.discard(unsent), "link"),
    ];
  }
}

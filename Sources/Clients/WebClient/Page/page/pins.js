import { element, fillIfChanged, setAttributes } from "./elements.js";
import { icon } from "./icons.js";
import { addressOf, goTo } from "./routes.js";
import { t } from "./texts.js";
import { messageExcerpt } from "./words.js";

/** The line above the messages. It leads to a pinned message, and then shows the one before. */
export class PinnedLine {
  node = element("a.pinned", { hidden: true, onclick: (event) => this.#follow(event) });
  #client;
  #timeline;
  /** The pin that the user has stepped to. Without one, the line shows the newest. */
  #chosenSeq;
  #shownSeq;

  constructor(client, timeline) {
    this.#client = client;
    this.#timeline = timeline;
  }

  draw() {
    const pins = this.#pins;
    const seq = (this.#shownSeq = pins.includes(this.#chosenSeq) ? this.#chosenSeq : pins.at(-1));
    setAttributes(this.node, { hidden: !seq, href: addressOf(this.#timeline.chat, seq) });
    const entry = seq && this.#timeline.peek(seq);
    const text = entry ? messageExcerpt(this.#client, entry) : t("An earlier message");
    const place = { number: pins.indexOf(seq) + 1, total: pins.length };
    const title = pins.length > 1 ? t("Pinned {number} of {total}", place) : t("Pinned");
    fillIfChanged(this.node, [seq, title, text], () => {
      return seq && [icon("pinned"), element("b", title), element("bdi.line", text)];
    });
  }

  get #pins() {
    const { chat } = this.#timeline;
    const hiddenThrough = this.#client.chats.get(chat)?.hidden_through ?? 0;
    return this.#client.properties.get(chat).pins.filter((seq) => seq > hiddenThrough);
  }

  #follow(event) {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    const shown = this.#shownSeq;
    this.#chosenSeq = this.#pins.findLast((seq) => seq < shown);
    goTo(this.#timeline.chat, shown);
  }
}

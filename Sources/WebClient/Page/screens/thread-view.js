import { Composer, composerActions } from "../page/composer.js";
import { element, fillIfChanged, isTouchScreen } from "../page/elements.js";
import { iconButton } from "../page/icons.js";
import { MessageLog } from "../page/log.js";
import { chatTitle, messageExcerpt } from "../page/names.js";
import { writingLimit } from "../page/rules.js";
import { addLayer } from "../page/steps.js";
import { t } from "../page/texts.js";

/** One thread in the third column. On a narrow screen it covers the chat. */
export class ThreadView {
  #client;
  #members;
  #thread;
  #log;
  /** @type {Composer} */
  #composer;
  #layer;
  #subtitle = element("small.line");

  /**
   * @param {import("../client.js").RookeryClient} client
   * @param {{chat: string, first: number, seq?: number}} place
   * @param {{members: any, mainLog: MessageLog, leave: () => void}} surroundings
   */
  constructor(client, { chat, first, seq }, { members, mainLog, leave }) {
    this.first = first;
    this.#client = client;
    this.#members = members;
    const thread = (this.#thread = client.openThread(chat, first, seq));
    const actions = composerActions(() => this.#composer);
    this.#log = new MessageLog(client, chat, seq, { ...actions, thread, mainLog });
    this.#composer = new Composer(client, chat, members, this.#log, first);
    const header = element(
      "header",
      iconButton("back", t("Back to the chat"), { class: "icon back", onclick: leave }),
      element("div.lines", element("h2.line", t("Thread")), this.#subtitle),
      iconButton("close", t("Close"), { class: "icon close", onclick: leave }),
    );
    const attributes = { "aria-label": t("Thread"), tabindex: -1, ...this.#composer.dropListeners };
    const parts = [header, this.#log.node, this.#composer.node];
    this.node = element("aside.details.thread", attributes, parts);
    this.#layer = { isOpen: () => this.node.isConnected, close: leave };
    addLayer(this.#layer);
    thread.onChange(() => this.draw());
    this.draw();
  }

  /** On a touch screen the keyboard would cover the replies. */
  focus() {
    (isTouchScreen() ? this.node : this.#composer).focus();
  }

  /** @param {number} seq Is shown if it is known as a reply of this thread. Returns whether so. */
  reveal(seq) {
    if (this.#thread.peek(seq)?.thread !== this.first) return false;
    addLayer(this.#layer);
    this.#log.reveal(seq);
    return true;
  }

  draw() {
    const { chat, first } = this.#thread;
    const row = this.#client.chats.get(chat);
    if (!row) return;
    const words = [chatTitle(this.#client, row), first && messageExcerpt(first)];
    fillIfChanged(this.#subtitle, words, () => {
      return [element("bdi", words[0]), first && [" · ", element("bdi", words[1])]];
    });
    this.#composer.setLimit(writingLimit(this.#client, chat, this.#members.ownSilence));
  }

  close() {
    this.#log.close();
    this.#composer.close();
    this.node.remove();
  }
}

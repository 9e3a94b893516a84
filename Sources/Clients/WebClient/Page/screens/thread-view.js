import { Composer, composerActions } from "../page/composer.js";
import { positionIn } from "../page/counts.js";
import { showFailure } from "../page/dialogs.js";
import { element, fillIfChanged, isTouchScreen, listen } from "../page/elements.js";
import { button } from "../page/forms.js";
import { iconButton } from "../page/icons.js";
import { MessageLog } from "../page/log.js";
import { chatTitle } from "../page/names.js";
import { excerptLine } from "../page/preview.js";
import { writingLimit } from "../page/rules.js";
import { addLayer } from "../page/steps.js";
import { t } from "../page/texts.js";
import { messageExcerpt } from "../page/words.js";

/** The newest page of a thread has at least so many replies. */
const NEWEST_REPLIES = 40;

/** One thread in the third column. On a narrow screen it covers the chat. */
export class ThreadView {
  #client;
  #members;
  #thread;
  #log;
  /** @type {Composer} */
  #composer;
  #layer;
  #stopListening;
  #subtitle = element("small");
  #follow = button("", () => showFailure(() => this.#toggleFollowing()), "chip");

  /**
   * @param {import("../client.js").RookeryClient} client
   * @param {{chat: string, first: number, seq?: number}} place
   * @param {{members: any, leave: () => void}} surroundings
   */
  constructor(client, { chat, first, seq }, { members, leave }) {
    this.first = first;
    this.#client = client;
    this.#members = members;
    const { read, unread } = positionIn(client, { chat, thread: first });
    const anchor = seq ?? (unread >= NEWEST_REPLIES ? read + 1 : undefined);
    const thread = (this.#thread = client.openThread(chat, first, anchor));
    const actions = composerActions(() => this.#composer);
    this.#log = new MessageLog(client, chat, seq, { ...actions, members, thread });
    this.#composer = new Composer(client, chat, members, this.#log, first);
    const header = element(
      "header",
      iconButton("back", t("Back to the chat"), { class: "icon back", onclick: leave }),
      element("div.lines", element("h2.line", t("Thread")), this.#subtitle),
      this.#follow,
      iconButton("close", t("Close"), { class: "icon close", onclick: leave }),
    );
    const attributes = { "aria-label": t("Thread"), tabindex: -1, ...this.#composer.dropListeners };
    const parts = [header, this.#log.node, this.#composer.node];
    this.node = element("aside.details.thread", attributes, parts);
    this.#layer = { isOpen: () => this.node.isConnected, close: leave };
    addLayer(this.#layer);
    thread.onChange(() => this.draw());
    const stops = [
      listen(client, ["threads"], () => this.draw()),
      client.on("status", () => this.#fetchFollowing()),
    ];
    this.#stopListening = () => stops.forEach((stop) => stop());
    this.#fetchFollowing();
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
    const words = [chatTitle(this.#client, row), first && messageExcerpt(this.#client, first)];
    fillIfChanged(this.#subtitle, words, () => {
      return excerptLine("span", first && `${words[0]} · `, words[1] || words[0]);
    });
    const state = this.#client.threads.get(chat, this.first);
    const label = state?.following ? t("Unfollow") : t("Follow");
    this.#follow.hidden = !state;
    fillIfChanged(this.#follow, label, () => label);
    this.#composer.setLimit(writingLimit(this.#client, chat, this.#members.ownSilence));
  }

  close() {
    this.#stopListening();
    this.#log.close();
    this.#composer.close();
    this.node.remove();
  }

  #fetchFollowing() {
    if (!this.#client.isOnline) return;
    this.#client.threads.fetch(this.#thread.chat, this.first).catch((error) => {
      console.info("The next session tells whether the user follows this thread.", error);
    });
  }

  #toggleFollowing() {
    const [{ threads }, { chat }] = [this.#client, this.#thread];
    return threads.setFollowing(chat, this.first, !threads.get(chat, this.first)?.following);
  }
}

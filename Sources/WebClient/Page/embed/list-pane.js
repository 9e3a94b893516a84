import { element, fillIfChanged } from "../page/elements.js";
import { ChatList } from "../page/list.js";
import { connectionLine } from "../page/status.js";
import { t } from "../page/texts.js";
import { fire } from "./element-surface.js";

/** The content of `<rookery-chats>`. */
export class ListPane {
  #client;
  #surface;
  #list;
  #notice = element("div");

  /**
   * @param {import("../client.js").RookeryClient} client
   * @param {import("./element-surface.js").ElementSurface} surface
   */
  constructor(client, surface) {
    this.#client = client;
    this.#surface = surface;
    this.#list = new ChatList(client, surface.root);
    const parts = [connectionLine(client, surface.signal), this.#notice, this.#list.node];
    /** @type {HTMLElement} */
    this.node = element("nav.pane.sidebar", { "aria-label": t("Chats") }, parts);
    surface.onClose(client.on("chats", () => this.#draw()));
    surface.onClose(() => this.#list.close());
  }

  /** @param {string} [chat] Is marked as the open one. */
  show(chat) {
    this.#list.select(chat);
    this.#draw();
  }

  /** @type {(chat?: string, seq?: number) => void} */
  goTo(chat, seq) {
    if (chat && fire(this.#surface.host, "open", { chat, seq })) this.#list.select(chat);
  }

  #draw() {
    const { isLoaded, count, unreadTotal } = this.#client.chats;
    if (!isLoaded) return;
    const isEmpty = count === 0;
    fillIfChanged(this.#notice, isEmpty, () => isEmpty && element("p.empty", t("Nobody here yet")));
    this.#surface.reportUnread({ count: unreadTotal });
  }
}

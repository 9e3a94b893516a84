import { shownCounts } from "./counts.js";
import { element, fillIfChanged } from "./elements.js";
import { icon, iconButton } from "./icons.js";
import { withScreens } from "./loader.js";
import { t } from "./texts.js";

/** Opens the list of the user's threads, and counts the unread replies that she has passed. */
export class ThreadsButton {
  /**
   * @param {import("../client.js").RookeryClient} client
   * @param {string} [chat] Limits the list to one chat.
   */
  constructor(client, chat) {
    const onclick = () => withScreens((screens) => screens.openThreads(client, chat));
    this.node = iconButton("thread", t("Threads"), { class: "icon open-threads", onclick });
  }

  /** @param {Record<string, any>[]} rows The chats whose replies count. None hides the button. */
  draw(rows) {
    const readable = rows.filter((row) => !row.sealed && !row.declined);
    const unread = readable.reduce((total, row) => total + (row.replies_unread ?? 0), 0);
    const { count } = shownCounts({ unread });
    this.node.hidden = readable.length === 0;
    fillIfChanged(this.node, count, () => {
      this.node.ariaLabel = count ? t("Threads, {count} unread", { count }) : t("Threads");
      return [icon("thread"), count && element("span.count", count)];
    });
  }
}

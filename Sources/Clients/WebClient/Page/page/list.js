import { looksUnread } from "./counts.js";
import { arrange, beforeNextFrame, element, fillIfChanged, listen } from "./elements.js";
import { indexAfterKey, setAttributes, skeleton } from "./elements.js";
import { withScreens } from "./loader.js";
import { menuListeners } from "./presses.js";
import { drawPreview } from "./preview.js";
import { goTo, linkTo } from "./routes.js";
import { onViewEvent } from "./surface.js";
import { t } from "./texts.js";

const isAccepted = (row) => !row.request && !row.declined;

export const FILTERS = {
  All: (row) => isAccepted(row) && !row.archived,
  Unread: (row, client) => FILTERS.All(row) && looksUnread(client, row),
  Groups: (row) => FILTERS.All(row) && row.kind === "group",
  Archived: (row) => isAccepted(row) && row.archived,
  Requests: (row) => row.request,
};

const ROW_HEIGHT_REM = 4.3;
const ROWS_BEYOND_VIEW = 4;

/** The chat list. Only the rows near the view are in the document, and they are one tab stop. */
export class ChatList {
  filter = "All";
  /** @type {((files: File[]) => void) | undefined} Gets dropped files, once their chat is open. */
  onFiles;
  #client;
  #selected;
  #items = new Map();
  #list = element("ul", { onkeydown: (event) => this.#walk(event) });
  #notice = element("div");
  #redraw = beforeNextFrame(() => this.#draw());
  #rowHeight;
  #subscriptions;

  /** The rows grow with the font of `root`, the root of the list's surface. */
  constructor(client, root) {
    this.#rowHeight = ROW_HEIGHT_REM * parseFloat(getComputedStyle(root).fontSize);
    this.#client = client;
    const redraw = this.#redraw;
    this.node = element("div.chats", { onscroll: redraw }, this.#list, this.#notice);
    for (const name of ["dragenter", "dragover", "dragleave", "drop"]) {
      this.node.addEventListener(name, (event) => this.#handleDrag(event));
    }
    this.node.style.setProperty("--row-height", `${this.#rowHeight}px`);
    const observer = new ResizeObserver(redraw);
    observer.observe(this.node);
    // Times become dates, and mutes end.
    const timer = setInterval(redraw, 60_000);
    this.#subscriptions = [
      listen(client, ["chats", "people", "presence", "typing", "receipts"], redraw),
      onViewEvent("reminders", redraw),
      // The row of the open chat shows no draft.
      client.on("draft", (chat) => chat !== this.#selected && redraw()),
      // The next frame belongs to the bubble, and the row follows one frame later.
      client.on("outbox", beforeNextFrame(redraw)),
      () => observer.disconnect(),
      () => clearInterval(timer),
    ];
  }

  close() {
    for (const stop of this.#subscriptions) stop();
  }

  setFilter(filter) {
    this.filter = filter;
    this.node.scrollTop = 0;
    this.#draw();
  }

  select(chat) {
    this.#selected = chat;
    this.#scrollTo(chat);
  }

  focus(chat) {
    this.#scrollTo(chat);
    this.#items.get(chat)?.firstChild.focus();
  }

  /** Opens the next chat below (1) or above (-1) that passes `test`, and wraps around. */
  step(direction, test) {
    const rows = direction > 0 ? this.#rows : this.#rows.reverse();
    const start = rows.findIndex((row) => row.chat === this.#selected) + 1;
    const next = [...rows.slice(start), ...rows.slice(0, start)].find(test);
    if (next) goTo(next.chat);
  }

  get #rows() {
    // Reading a chat does not take it out of the unread ones while it is open.
    const stays = (row) => this.filter === "Unread" && row.chat === this.#selected;
    const isShown = (row) =>
      FILTERS[this.filter](row, this.#client) || (stays(row) && isAccepted(row));
    return this.#client.chats.list().filter(isShown);
  }

  #scrollTo(chat) {
    const top = this.#rows.findIndex((row) => row.chat === chat) * this.#rowHeight;
    if (top >= 0) {
      const lowest = top + this.#rowHeight - this.node.clientHeight;
      this.node.scrollTop = Math.min(top, Math.max(lowest, this.node.scrollTop));
    }
    this.#draw();
  }

  #walk(event) {
    const rows = this.#rows;
    const index = rows.findIndex((row) => this.#items.get(row.chat)?.contains(event.target));
    const target = rows[indexAfterKey(event, index, rows.length)];
    if (target) this.focus(target.chat);
  }

  #newItem(chat) {
    const open = (at) => withScreens((screens) => screens.openRowMenu(this.#client, chat, at));
    return element("li", menuListeners(open), element("a", linkTo(chat)));
  }

  /** The browser must not get a file that misses the rows, since it would leave the page. */
  #handleDrag(event) {
    const { type, target, dataTransfer } = event;
    if (!this.onFiles || !dataTransfer.types.includes("Files")) return;
    event.preventDefault();
    const [chat, item] = [...this.#items].find(([, node]) => node.contains(target)) ?? [];
    dataTransfer.dropEffect = item ? "copy" : "none";
    item?.classList.toggle("receiving", type === "dragover");
    if (!item || type !== "drop") return;
    goTo(chat);
    this.onFiles([...dataTransfer.files]);
  }

  #draw() {
    const rows = this.#rows;
    // The first frame has only the rows in view, and forces no layout to read the position.
    const isFirstFrame = this.#items.size === 0;
    const beyond = isFirstFrame ? 0 : ROWS_BEYOND_VIEW;
    const scrollTop = isFirstFrame ? 0 : this.node.scrollTop;
    // An element in another page can be taller than the window.
    const height = Math.max(innerHeight, isFirstFrame ? 0 : this.node.clientHeight);
    const count = Math.ceil(height / this.#rowHeight) + 2 * beyond;
    const above = Math.floor(scrollTop / this.#rowHeight) - beyond;
    const first = Math.max(0, Math.min(above, rows.length - count));
    const shown = rows.slice(first, first + count);
    const tabStop = shown.find((row) => row.chat === this.#selected) ?? shown[0];
    const items = new Map();
    for (const [index, row] of shown.entries()) {
      const item = this.#items.get(row.chat) ?? this.#newItem(row.chat);
      const isOpen = row.chat === this.#selected;
      setAttributes(item, { "aria-posinset": first + index + 1, "aria-setsize": rows.length });
      setAttributes(item.firstChild, {
        "aria-current": isOpen && "page",
        tabindex: row === tabStop ? 0 : -1,
      });
      drawPreview(item.firstChild, this.#client, row, { isOpen });
      items.set(row.chat, item);
    }
    this.#items = items;
    this.#list.style.height = `${rows.length * this.#rowHeight}px`;
    this.#list.style.paddingTop = `${first * this.#rowHeight}px`;
    arrange(this.#list, [...items.values()]);
    this.#drawNotice(rows.length === 0);
    if (isFirstFrame && shown.length > 0 && shown.length < rows.length) {
      // The next frame may be the one that paints the first rows, so the others wait one more.
      requestAnimationFrame(this.#redraw);
    }
  }

  #drawNotice(isEmpty) {
    const { isLoaded } = this.#client.chats;
    fillIfChanged(this.#notice, [isEmpty, isLoaded, this.filter], () => {
      if (!isEmpty) return [];
      if (!isLoaded) return skeleton(t("Loading chats"));
      return this.filter !== "All" && element("p.empty", t("No such chats."));
    });
  }
}

// The list of the user's threads, from all chats or from one.
import { card, chatLook } from "../page/avatars.js";
import { countBadges, threadCounts } from "../page/counts.js";
import { beforeNextFrame, element, fill, fillIfChanged, listen } from "../page/elements.js";
import { actionButton, loading } from "../page/forms.js";
import { linkTo } from "../page/routes.js";
import { t } from "../page/texts.js";
import { briefTime } from "../page/times.js";
import { messageExcerpt } from "../page/words.js";
import { toggle } from "./controls.js";
import { openDialog } from "./modals.js";

/** @typedef {import("../client.js").RookeryClient} Reader */
/** @typedef {{chat: string, thread: number} & Record<string, any>} ListedThread */

/** How far the time of an entry can be ahead without a wrong clock. */
const AHEAD_MILLISECONDS = 60_000;

/**
 * @param {Reader} client
 * @param {string} [chat] Lists only the threads of this chat.
 */
export function openThreads(client, chat) {
  const list = element("div");
  /** @type {(() => void)[]} One for each row. */
  let drawings = [];
  /** @type {(() => void)[]} Each cancels the wait for the expiry of a first message. */
  const expiries = [];

  /** @param {ListedThread} listed */
  function row(listed) {
    const link = element("a.row", linkTo(listed.chat, `${listed.thread}/thread`));
    // If replies are gone but still count, the thread shows nothing that reading would mark.
    if (listed.replies.count === 0 && listed.unread > 0) {
      const { head, request } = client.chats.get(listed.chat);
      const clear = () => client.threads.markRead(listed.chat, listed.thread, head);
      if (!request) link.addEventListener("click", clear);
    }
    const draw = () => drawThreadRow(client, link, listed);
    const forget = () => {
      listed.first = { expired: true };
      draw();
    };
    expiries.push(client.messages.onExpiry(listed.first ?? {}, forget));
    drawings.push(draw);
    draw();
    return link;
  }

  /** @type {(unread: boolean, cursor?: string) => Promise<HTMLElement[]>} */
  async function rowsFrom(unread, cursor) {
    const page = await client.threads.list({ chat, unread, cursor });
    const rows = page.threads.filter((listed) => canShowThread(client, listed)).map(row);
    // A page can be empty although more follow.
    if (rows.length === 0 && !page.done) return rowsFrom(unread, page.cursor);
    if (drawings.length === 0) return [element("p.empty", t("No such threads."))];
    const more = actionButton(t("Show more"), async () => {
      const later = await rowsFrom(unread, page.cursor);
      more.parentNode.focus();
      more.replaceWith(...later);
    });
    return page.done ? rows : [...rows, more];
  }

  /** @param {boolean} unread */
  function show(unread) {
    drawings = [];
    fill(list, loading(() => rowsFrom(unread)));
  }

  const redraw = beforeNextFrame(() => drawings.forEach((draw) => draw()));
  const stop = listen(client, ["threads", "people", "chats"], redraw);
  show(false);
  const dialog = openDialog(t("Threads"), toggle(t("Only unread ones"), false, show), list);
  dialog.addEventListener("close", () => [stop, ...expiries].forEach((cancel) => cancel()));
}

/** @type {(client: Reader, listed: ListedThread) => boolean} */
function canShowThread(client, { chat, replies, unread, following }) {
  const row = client.chats.get(chat);
  const isOfInterest = replies.count > 0 || unread > 0 || following;
  return Boolean(row) && !row.sealed && !row.declined && isOfInterest;
}

/** @type {(client: Reader, link: HTMLElement, listed: ListedThread) => void} */
function drawThreadRow(client, link, { chat, thread, first, replies, active }) {
  const row = client.chats.get(chat);
  link.hidden = !row;
  if (!row) return;
  const look = chatLook(client, row);
  const count = t("{count} reply|{count} replies", { count: replies.count });
  const excerpt = first ? messageExcerpt(client, first) : t("An earlier message");
  const counts = threadCounts(client, chat, thread);
  // After a wrong clock, `active` stays in the future, and does not say when the reply was written.
  const time = active && active < client.time + AHEAD_MILLISECONDS && briefTime(active);
  fillIfChanged(link, [look, excerpt, counts], () => [
    card(look, [count, " · ", element("bdi", excerpt)]),
    countBadges(counts),
    time && element("time", time),
  ]);
}

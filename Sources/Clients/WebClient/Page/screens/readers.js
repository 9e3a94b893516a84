// Who has read a message. The cluster keeps positions and no times, so the list has only names.
import { userCard, userLook } from "../page/avatars.js";
import { element, fillIfChanged, listen } from "../page/elements.js";
import { button, loading, section } from "../page/forms.js";
import { t } from "../page/texts.js";
import { openDialog } from "./modals.js";
import { openProfile } from "./profile-card.js";

const READER_ROWS_STEP = 100;
/** How many entries after the message are searched for joins. */
const JOIN_SEARCH_ENTRIES = 200;

/**
 * A new member's position starts at the join, which does not mean that they have read anything.
 *
 * @param {number} seq
 * @param {{user: string, read?: number}[]} receipts
 * @param {{seq: number, kind: string, users?: string[]}[]} laterEntries
 */
function readersOf(seq, receipts, laterEntries) {
  const joins = laterEntries.filter(({ kind }) => kind === "join");
  const joinedAt = new Map(joins.map((join) => [join.seq, new Set(join.users)]));
  return receipts
    .filter(({ user, read = 0 }) => read >= seq && !joinedAt.get(read)?.has(user))
    .map(({ user }) => user);
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {{chat: string, seq: number, thread?: number}} message
 */
export function openReaders(client, { chat, seq, thread }) {
  const list = element("div", { tabindex: -1 });
  /** @type {string[]} */
  let readers = [];
  let shownCount = READER_ROWS_STEP;

  async function load() {
    const [receipts, own, { entries = [] }] = await Promise.all([
      client.receipts.fetchThread(chat, thread),
      client.call("GET", "/v1/users/me"),
      client.call("GET", `/v1/chats/${chat}/messages?after=${seq}&limit=${JOIN_SEARCH_ENTRIES}`),
    ]);
    if (own.receipts === false) {
      return [element("p.quiet", t("You have turned read receipts off, so you see none."))];
    }
    readers = readersOf(seq, receipts, entries);
    draw();
    const count = readers.length;
    const title = t("{count} person|{count} people", { count });
    return [
      count > 0 ? section(title, list) : element("p", t("Nobody has read this yet.")),
      element("small", t("People who have turned read receipts off are not listed.")),
    ];
  }

  /** @param {string} user */
  function row(user) {
    return button(userCard(client, user), () => openProfile(client, user, chat), "row");
  }

  function showMore() {
    shownCount += READER_ROWS_STEP;
    draw();
  }

  function draw() {
    const shown = readers.slice(0, shownCount);
    fillIfChanged(list, shown.map((user) => userLook(client, user)), () => [
      shown.map(row),
      shown.length < readers.length && button(t("Show more"), showMore),
    ]);
  }

  const dialog = openDialog(t("Read by"), loading(load));
  dialog.classList.add("narrow");
  dialog.addEventListener("close", listen(client, ["people", "presence"], draw));
}

import { Bubble } from "./bubble.js";
import { positionIn, threadCounts } from "./counts.js";
import { arrange, element, fillIfChanged, setAttributes, walkByKey } from "./elements.js";
import { focusedElement } from "./elements.js";
import { describeReply, foldEntries, replyLine, shownKind } from "./folding.js";
import { describeTurnover, foldTurnover, isTurnover } from "./folding.js";
import { withScreens } from "./loader.js";
import { describeChange } from "./names.js";
import { isFromCard } from "./surface.js";
import { t } from "./texts.js";
import { dayName, isSameDay, shownTime } from "./times.js";

/** Messages of one sender within this time share a name and an avatar. */
const RUN_MILLISECONDS = 600_000;
const WALKED_ROWS = ".message, .thread-line";

/** The rows of a timeline. A row is created once, and an unsent message keeps it as an entry. */
export class EntryRows {
  node = element("div", {
    role: "log",
    "aria-label": t("Messages"),
    onkeydown: (event) => {
      if (!isFromCard(event)) walkByKey(event, [...this.node.querySelectorAll(WALKED_ROWS)]);
    },
    onfocusin: () => this.#placeTabStop(),
  });
  #context;
  #rows = [];
  /** The position as the user found it, which places the line above the new messages. */
  #opened;
  /** The last entry at the time of drawing. It may be of a kind that has no row. */
  #lastSeq = 0;
  /** An entry keeps its item, so a row sees at a glance that it has nothing to draw. */
  #itemsOfEntries = new WeakMap();

  constructor(context) {
    this.#context = context;
    this.markUnread();
    if (context.timeline.thread) this.node.ariaLabel = t("Replies");
  }

  find(seq) {
    return this.#rows.find((row) => row.item.seq === seq);
  }

  /** The first row at or after `seq`. */
  findFrom(seq) {
    return this.#rows.find((row) => row.item.seq >= seq);
  }

  seqOf(node) {
    return this.#rows.find((row) => row.node === node)?.item.seq;
  }

  /** Moves the line above the messages that are unread now. */
  markUnread() {
    this.#opened = positionIn(this.#context.client, this.#context.timeline);
  }

  /** The position up to which a user has read the chat who sees these rows. */
  lastSeqAmong(nodes) {
    const index = this.#rows.findIndex((row) => row.node === nodes.at(-1));
    if (index < 0) return 0;
    const next = this.#rows[index + 1]?.item.seq;
    return next ? next - 1 : this.#lastSeq;
  }

  copySelection(event) {
    const rows = this.#rows.filter((row) => row.bubble);
    withScreens((screens) => screens.copyMessages(event, this.#context, rows));
  }

  focusLast() {
    this.#bubbles.at(-1)?.node.focus();
  }

  /** Makes the next `draw` look at the names, dates and ticks of all rows. */
  invalidate() {
    this.#itemsOfEntries = new WeakMap();
  }

  draw() {
    const items = this.#items();
    const rows = this.#rowsFor(items);
    // Screen readers announce messages that arrive, and not pages that load.
    const isLive = this.#rows.includes(rows[0]) && this.#context.timeline.isFollowing;
    setAttributes(this.node, { "aria-live": isLive ? "polite" : "off" });
    const { client, timeline } = this.#context;
    const now = positionIn(client, timeline);
    // The count grows until the user begins to read.
    if (this.#opened.unread > 0 && now.read === this.#opened.read) this.#opened = now;
    const { read, unread } = this.#opened;
    const isNew = ({ seq, kind, isOwn }) =>
      seq > read && (kind === "message" || kind === "reply") && !isOwn;
    const firstNew = timeline.entries[0]?.seq <= read + 1 && items.find(isNew);
    let time;
    for (const [index, item] of items.entries()) {
      const newCount = item === firstNew ? unread : 0;
      const quotedSeq = item.kind === "reply" ? item.thread : item.reply_to;
      const quoted = quotedSeq && timeline.peek(quotedSeq);
      const [previous, next] = [items[index - 1], items[index + 1]];
      const timeBefore = time;
      // Only messages have `written`. While a chat's time is ahead it stands still, so another
      // entry with the same `time` stays under the date above it.
      const hasOwnDate = item.kind === "message" || item.written || item.time !== previous?.time;
      if (hasOwnDate) time = shownTime(item);
      rows[index].draw(item, { previous, next, newCount, quoted, time, timeBefore });
      const { node } = rows[index];
      if (isLive && !item.isOwn && !node.isConnected) node.classList.add("arriving");
    }
    this.#rows = rows;
    // A reply that counts as unread may be gone, so the end of a thread stands for the chat's head.
    const head = now.unread > 0 && !timeline.hasNewer && timeline.head;
    this.#lastSeq = head || (timeline.entries.at(-1)?.seq ?? 0);
    const hadFocus = this.node.contains(focusedElement());
    arrange(this.node, rows.map((row) => row.node));
    if (hadFocus && focusedElement() === document.body) {
      this.node.closest(".scroller").focus({ preventScroll: true });
    }
    this.#placeTabStop();
  }

  get #bubbles() {
    return this.#rows.map((row) => row.bubble).filter(Boolean);
  }

  #rowsFor(items) {
    const isKept = (index) => this.#rows[index]?.item === items[index];
    const others = this.#rows.filter((row, index) => !isKept(index));
    const known = new Map(others.map((row) => [identityOf(row.item), row]));
    return items.map((item, index) => {
      if (isKept(index)) return this.#rows[index];
      const row = known.get(identityOf(item)) ?? new EntryRow(this.#context, item);
      known.delete(identityOf(item));
      return row;
    });
  }

  /** Entries that have words, then unsent messages and growing answers in the shape of entries. */
  #items() {
    const { client, timeline } = this.#context;
    // Describing each join would fetch the profiles of all who have joined.
    const hasWords = (entry) =>
      entry.kind === "message" || isTurnover(entry, client.user) || describeChange(client, entry);
    const asEntry = (snapshot) => {
      const unsent = client.outbox.live(snapshot);
      return { ...unsent.content, kind: "message", from: client.user, time: unsent.time, unsent };
    };
    const showsEnd = timeline.isFollowing || !timeline.hasNewer;
    const unsent = showsEnd ? timeline.unsent : [];
    const growing = timeline.partial
      .filter(({ thread }) => showsEnd && thread === timeline.thread)
      .map((answer) => ({ ...answer, kind: "message", isPartial: true }));
    const items = this.#itemsOfEntries;
    const { read, unread } = this.#opened;
    const isUnread = ({ seq, from }) => unread > 0 && seq > read && from !== client.user;
    const entries = foldTurnover(this.#context, timeline.entries.filter(hasWords));
    const shown = foldEntries(this.#context, entries, isUnread);
    // A refusal must not hide in a thread that is closed.
    const waiting = unsent.filter((one) => one.content.thread === timeline.thread || one.error);
    return [...shown, ...waiting.map(asEntry), ...growing].map((entry) => {
      const [kind, isOwn] = [shownKind(timeline, entry), entry.from === client.user];
      if (items.get(entry)?.kind !== kind) items.set(entry, { ...entry, kind, isOwn });
      return items.get(entry);
    });
  }

  #placeTabStop() {
    const bubbles = this.#bubbles;
    const message = focusedElement().closest(".message");
    const focused = bubbles.find((bubble) => bubble.node === message);
    for (const bubble of bubbles) bubble.setTabStop(bubble === (focused ?? bubbles.at(-1)));
  }
}

/** A message or a change of the chat, with the date and the line for new messages above it. */
class EntryRow {
  #context;
  #notes = element("div");
  #drawn = [];

  constructor(context, item) {
    this.#context = context;
    this.bubble = item.kind === "message" ? new Bubble(context, item) : null;
    this.node = element("div.entry", this.#notes, this.bubble?.node);
  }

  draw(item, { previous, next, newCount, quoted, time, timeBefore }) {
    const state = [item, previous, next, newCount, quoted, time, timeBefore];
    if (state.every((value, index) => value === this.#drawn[index])) return;
    this.#drawn = state;
    this.item = item;
    const day = previous && !isSameDay(timeBefore, time) && dayName(time);
    const { client, timeline, openThread } = this.#context;
    const expiry = item.kind === "expired" && t("Messages have expired");
    const turnover = item.turnover && describeTurnover(client, item.turnover);
    const change = !this.bubble && (expiry || turnover || describeChange(client, item));
    const reply = item.kind === "reply" && describeReply(client, item, quoted);
    const counts = reply && threadCounts(client, timeline.chat, item.thread);
    const count = previous?.seq === timeline.thread && previous?.replies?.count;
    const news = (count) => t("{count} new message|{count} new messages", { count });
    fillIfChanged(this.#notes, [day, newCount, change, reply, counts, count], () => [
      count && element("p.note.divider", t("{count} reply|{count} replies", { count })),
      day && element("p.note", element("span.day", day)),
      newCount > 0 && element("p.note.new", news(newCount)),
      change && element("p.note", change),
      reply && replyLine(reply, counts, () => openThread(item.thread, item.seq)),
    ]);
    const isFirst = Boolean(day) || newCount > 0 || !isSameRun(previous, item);
    this.bubble?.draw(item, { isFirst, isLast: !isSameRun(item, next), quoted });
  }

  highlight() {
    this.node.parentNode.querySelector(".highlighted")?.classList.remove("highlighted");
    this.node.classList.add("highlighted");
    this.bubble?.node.focus({ preventScroll: true });
  }
}

function identityOf({ from, kind, client_id, seq, unsent }) {
  return `${from} ${kind} ${unsent?.client_id ?? unsent?.key ?? client_id ?? seq}`;
}

function isSameRun(earlier, later) {
  if (earlier?.kind !== "message" || later?.kind !== "message") return false;
  if (earlier.thread !== later.thread) return false;
  const pause = shownTime(later) - shownTime(earlier);
  return earlier.from === later.from && pause < RUN_MILLISECONDS;
}

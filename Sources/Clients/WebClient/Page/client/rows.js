// How frames change a row of the chat list. Rows are never changed in place.
//
// `isLive` marks a row whose counts come from frames, and not from an answer.
import { isChange, isDataChange, isHandshake, messageAfter } from "./changes.js";

const PREVIEW_LENGTH = 200;
const KINDS_WITH_KNOWN_EFFECT = ["message", "edit", "react", "pin"];
const NO_COUNTS = {
  unread: 0, mentions: 0, replies_unread: undefined, replies_mentions: undefined,
  unread_more: undefined,
};
const NO_REQUEST = { request: undefined, requested_by: undefined, declined: undefined };

/** Fills in what the server omits, and shortens the previews. */
function completeRow(row) {
  const preview = (entry) => entry && { ...entry, text: entry.text?.slice(0, PREVIEW_LENGTH) };
  const previews = { last: preview(row.last), last_message: preview(row.last_message) };
  if (row.preview?.seq) previews.preview = preview(row.preview);
  return { head: 0, read: 0, unread: 0, mentions: 0, users: [], ...row, ...previews };
}

export function newestMessageOf({ last, last_message }) {
  return last?.kind === "message" ? last : last_message;
}

/** The message that the list shows. An empty `preview` says that there is none. */
export function previewOf(row) {
  return row.preview ? (row.preview.seq && row.preview) : newestMessageOf(row);
}

export function unreadOf({ unread = 0, replies_unread = 0 }) {
  return unread + replies_unread;
}

/** A row that a device has stored before format 4 lacks `active` until it is fetched again. */
export function activityTime({ active, last, last_message }) {
  return active || (last_message && isChange(last) ? last_message : last)?.time;
}

/** The time that the list shows: `activityTime`, unless a clock has put that ahead. */
export function shownActivityTime(row) {
  const [active, message] = [activityTime(row), previewOf(row)];
  return (message?.time === active && message?.written) || active;
}

/**
 * Returns the row after a frame. `isStale` says that only the server can make it exact. Applying
 * a frame again changes nothing. `reader` has `user`, `hasBlocked(other)` and `mayBlock()`.
 *
 * @returns {{row: object, isStale?: boolean}}
 */
export function rowAfter(frame, row, reader) {
  if (frame.op === "entry") return rowAfterEntry(frame, row, reader);
  if (frame.op === "gap") return { row, isStale: frame.head > row.head || row.isLive };
  switch (frame.change) {
    case "read":
      return rowAfterCounts(frame, row, reader);
    case "muted":
      return { row: { ...row, muted_until: frame.muted_until } };
    case "settings":
      return rowAfterSettings(frame, row);
    case "added":
      return { row: { ...row, isAnswered: undefined }, isStale: true };
    default:
      return stale(row);
  }
}

/** With `replies`, only the main column is read. These are the threads that stay unread. */
export function rowAfterRead(read, row, replies) {
  const isNew = read > row.read;
  if (!isNew && (replies || !row.replies_unread)) return { row };
  const next = isNew && row.kind === "group" ? answered(row) : row;
  if (read < row.head) return stale(next);
  const sum = (name) => replies.reduce((total, thread) => total + thread[name], 0);
  const kept = replies && {
    replies_unread: Math.max(sum("unread"), row.replies_unread ?? 0),
    replies_mentions: Math.max(sum("mentions"), row.replies_mentions ?? 0),
  };
  return { row: { ...next, read: Math.max(read, row.read), ...NO_COUNTS, ...kept } };
}

function rowAfterCounts(frame, row, { mayBlock }) {
  const { read, unread, mentions = 0, replies_unread, replies_mentions, unread_more } = frame;
  // The counts of a frame include blocked senders and cleared messages.
  const mayBeTooHigh = unreadOf(frame) > 0 && (mayBlock() || row.hidden_through > 0);
  if (unread === undefined || read < row.read || mayBeTooHigh) return stale(row);
  const counts = { read, unread, mentions, replies_unread, replies_mentions, unread_more };
  const next = { ...rowAfterRead(read, row, []).row, ...counts, isLive: true };
  // Only this frame tells that the newest reply concerns the user.
  const reply = newestMessageOf(row);
  if (frame.thread_unread > 0 && reply?.thread === frame.thread && !reply.deleted) {
    Object.assign(next, { preview: undefined, active: Math.max(activityTime(row), reply.time) });
  }
  return { row: next };
}

function stale(row) {
  return { row, isStale: true };
}

export function mentionsUser(entry, user) {
  return Boolean(entry.mention_all || entry.mentions?.includes(user));
}

/** The server ends a request a moment after the user has written or read, and sends no frame. */
export function rowAfterFetch(fetched, known, user) {
  const row = completeRow(fetched);
  return known?.isAnswered || isWrittenBy(user, row.last) ? answered(row) : row;
}

/** A reaction counts as writing, but not its removal by a moderator. */
function isWrittenBy(user, entry) {
  return entry?.from === user && Boolean(entry.client_id) && !entry.by;
}

function answered(row) {
  return row.request ? { ...row, ...NO_REQUEST, isAnswered: true } : row;
}

function rowAfterSettings(frame, row) {
  const { muted_until, notify, pinned, archived, until_message, hidden_through, declined } = frame;
  const settings = { muted_until, notify, pinned, archived, until_message, hidden_through };
  // Only a row tells of a new request: the user may have ended the one in the frame.
  const next = { ...row, ...settings, ...(frame.request ? {} : { ...NO_REQUEST, declined }) };
  const isCleared = hidden_through >= row.head;
  const mayCountOthers = !isCleared && hidden_through !== row.hidden_through;
  return {
    row: isCleared ? { ...next, ...NO_COUNTS } : next,
    isStale: mayCountOthers || Boolean(frame.request && !row.request),
  };
}

function rowAfterEntry(entry, row, { user, hasBlocked }) {
  // An answer has overtaken this push, so a frame before it may have brought older counts.
  if (entry.seq <= row.head) return { row, isStale: row.isLive };
  const [isMessage, isOwn] = [entry.kind === "message", entry.from === user];
  const last_message = isMessage ? undefined : messageAfterChange(entry, newestMessageOf(row));
  const position = { head: entry.seq, ord: entry.ord, last: entry, last_message, isLive: true };
  const next = { ...row, ...position };
  // A frame with counts follows each reply that concerns the user.
  const isLeftOut = isHandshake(entry) || hasBlocked(entry.from) || (entry.thread && !isOwn);
  const isShown = isMessage && !isLeftOut;
  if (isShown && !isOwn && entry.seq > Math.max(row.read, row.hidden_through ?? 0)) {
    next.unread += 1;
    if (mentionsUser(entry, user) && !hasBlocked(entry.from)) next.mentions += 1;
  }
  if (isShown) Object.assign(next, { preview: undefined, active: entry.time });
  else if (isMessage) next.preview = previewOf(row) ?? {};
  else next.preview &&= messageAfterChange(entry, row.preview);
  if (isMessage && entry.expires) next.recount = Math.min(row.recount ?? Infinity, entry.expires);
  if (isDataChange(entry)) {
    const { data } = entry.settings;
    next.data = Object.keys(data).length > 0 ? data : undefined;
  }
  if (entry.settings?.frozen !== undefined) next.frozen = entry.settings.frozen || undefined;
  // An own entry can move the read position.
  const mayHaveRead = isOwn && row.unread > 0;
  const mayMention = entry.target && ("mentions" in entry || "mention_all" in entry);
  const isKnown =
    KINDS_WITH_KNOWN_EFFECT.includes(entry.kind) || entry.devices || isDataChange(entry);
  const isExact = isKnown && entry.seq === row.head + 1;
  const isStale = !isExact || mayHaveRead || mayMention;
  return { row: completeRow(isWrittenBy(user, entry) ? answered(next) : next), isStale };
}

function messageAfterChange(entry, message) {
  const changesText = entry.target === message?.seq && ["edit", "delete"].includes(entry.kind);
  return changesText ? messageAfter(entry, message) : message;
}

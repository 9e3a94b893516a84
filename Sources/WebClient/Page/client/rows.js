// How frames change a row of the chat list. Rows are never changed in place.

const PREVIEW_LENGTH = 200;
const KINDS_WITH_KNOWN_EFFECT = ["message", "edit", "react", "pin"];

/** Fills in what the server omits, and shortens the preview. */
export function completeRow(row) {
  const last = row.last && { ...row.last, text: row.last.text?.slice(0, PREVIEW_LENGTH) };
  return { head: 0, read: 0, unread: 0, mentions: 0, users: [], ...row, last };
}

/**
 * Returns the row after a frame. `isStale` says that only the server can make it exact. Applying
 * a frame again changes nothing.
 *
 * @returns {{row: object, isStale?: boolean}}
 */
export function rowAfter(frame, row, user) {
  if (frame.op === "entry") return rowAfterEntry(frame, row, user);
  if (frame.op === "gap") return { row, isStale: frame.head > row.head };
  const { muted_until, notify, pinned, archived, hidden_through } = frame;
  switch (frame.change) {
    case "read":
      return rowAfterRead(frame.read, row);
    case "muted":
      return { row: { ...row, muted_until } };
    case "settings":
      return { row: { ...row, muted_until, notify, pinned, archived, hidden_through } };
    default:
      return { row, isStale: true };
  }
}

export function rowAfterRead(read, row) {
  if (read <= row.read) return { row };
  if (read < row.head) return { row, isStale: true };
  return { row: { ...row, read, unread: 0, mentions: 0 } };
}

export function mentionsUser(entry, user) {
  return Boolean(entry.mention_all || entry.mentions?.includes(user));
}

function rowAfterEntry(entry, row, user) {
  if (entry.seq <= row.head) return { row };
  const next = completeRow({ ...row, head: entry.seq, ord: entry.ord, last: entry });
  const isMessage = entry.kind === "message";
  if (isMessage && entry.from !== user && entry.seq > row.read) {
    next.unread += 1;
    if (mentionsUser(entry, user)) next.mentions += 1;
  }
  // An own message can move the read position.
  const mayHaveRead = entry.from === user && row.unread > 0;
  const isExact = KINDS_WITH_KNOWN_EFFECT.includes(entry.kind) && entry.seq === row.head + 1;
  return { row: next, isStale: !isExact || mayHaveRead };
}

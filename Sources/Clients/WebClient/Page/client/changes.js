// How `edit`, `delete` and `react` entries change their messages. Nothing is changed in place.

const REACTIONS_MAXIMUM = 20;
const REACTION_USERS_MAXIMUM = 10;
export const REPLY_USERS_MAXIMUM = 10;
/** A message keeps them when it is deleted or expires. */
const LASTING_FIELDS = [
  "chat", "seq", "ord", "time", "from", "kind", "client_id", "target", "digest",
  "thread", "replies", "expired", "asOf", "written",
];
const EDITED_FIELDS = ["mentions", "mention_all", "attachments"];

export function isChange({ kind }) {
  return kind === "edit" || kind === "delete" || kind === "react";
}

export function isJoinOrLeave({ kind }) {
  return kind === "join" || kind === "leave";
}

/** Whether this entry changes only the `data` of its chat, which an app may do very often. */
export function isDataChange({ kind, settings = {} }) {
  return kind === "settings" && Object.keys(settings).join() === "data";
}

/** Whether this is a commit or a proposal of a sealed chat. */
export function isHandshake({ epoch, proposal }) {
  return epoch !== undefined || proposal;
}

/** Whether this is an edit of a message that the user cannot read. It has no content. */
export function isUnreadableEdit(entry) {
  const content = ["data", "more", "sealed", ...EDITED_FIELDS];
  const isBare = content.every((name) => entry[name] === undefined);
  return entry.kind === "edit" && entry.text === "" && Boolean(entry.body_hash) && isBare;
}

/** Spellings of an emoji differ in their variation selectors. */
export function findReaction(reactions, emoji) {
  const plain = (spelling) => spelling.replace(/\ufe0e|\ufe0f/g, "");
  return reactions.find((reaction) => plain(reaction.emoji) === plain(emoji));
}

/** The position up to which an entry includes all changes. For a push it is its own `seq`. */
export function positionOfState(entry) {
  return entry.asOf ?? entry.seq;
}

/** Records that the entries include all changes up to `position`. */
export function statesAsOf(position, entries) {
  const stamp = (entry) => ({ ...entry, asOf: Math.max(position, positionOfState(entry)) });
  return entries.map(stamp);
}

/** Applies the changes among consecutive entries to the messages that do not include them yet. */
export function withChangesApplied(entries, user) {
  const run = [...entries];
  const deleted = new Set();
  for (const change of entries.filter(isChange)) {
    if (change.kind === "delete") deleted.add(change.target);
    const index = change.target - run[0].seq;
    if (run[index]?.kind !== "message" || change.seq <= positionOfState(run[index])) continue;
    run[index] = { ...messageAfter(change, run[index], user), asOf: change.seq };
  }
  const isObsolete = (entry) => entry.kind === "edit" && deleted.has(entry.target);
  return withRepliesCounted(run.map((one) => (isObsolete(one) ? withoutContent(one) : one)));
}

/** Replies follow their first message, so a run has them all if it reaches that message's state. */
export function withRepliesCounted(run) {
  const threads = new Map();
  for (const reply of run.filter((entry) => entry.thread && !entry.deleted)) {
    if (!threads.has(reply.thread)) threads.set(reply.thread, []);
    threads.get(reply.thread).push(reply);
  }
  return run.map((entry) => {
    const isFirst = entry.replies || threads.has(entry.seq);
    if (!isFirst || positionOfState(entry) > run.at(-1).seq) return entry;
    const replies = summaryOfReplies(threads.get(entry.seq) ?? []);
    if (JSON.stringify(replies) === JSON.stringify(entry.replies)) return entry;
    // The stamp keeps the count if the run loses its end.
    return { ...entry, replies, asOf: run.at(-1).seq };
  });
}

/** The field `replies` of a message that has these. */
export function summaryOfReplies(replies) {
  if (replies.length === 0) return undefined;
  const users = [...new Set(replies.map(({ from }) => from))].slice(0, REPLY_USERS_MAXIMUM);
  return { count: replies.length, last: replies.at(-1).seq, users };
}

export function messageAfter(change, message, user) {
  if (isUnreadableEdit(change)) return message;
  if (change.expired) return withoutContent({ ...message, expired: true });
  // An edit without content belongs to a message that was deleted later.
  if (message.deleted || change.deleted || change.kind === "delete") return withoutContent(message);
  if (change.kind === "react") {
    return { ...message, reactions: reactionsAfter(change, message.reactions ?? [], user) };
  }
  // A preview comes without its data, and an edit without data keeps the earlier one.
  const { text, data = change.more ? undefined : message.data } = change;
  const more = change.more ?? (message.type && data === undefined ? message.more : undefined);
  const edited = { ...message, text, data, more, edited: change.seq, changed: change.changed };
  if (message.type === "sealed" && text === "") {
    Object.assign(edited, { sealed: change.sealed, more: change.more });
  }
  for (const name of EDITED_FIELDS.filter((field) => field in change)) {
    edited[name] = change[name].length === 0 ? undefined : change[name] || undefined;
  }
  return edited;
}

export function withoutContent(entry) {
  const kept = Object.entries(entry).filter(([name]) => LASTING_FIELDS.includes(name));
  return { ...Object.fromEntries(kept), deleted: true };
}

/** The cluster adds no entry for a reaction that changes nothing, so each one counts. */
function reactionsAfter({ emoji, from, on }, reactions, user) {
  const known = findReaction(reactions, emoji);
  // A log from before format 3 can have a user's reaction twice, in two spellings.
  if (on && known?.users?.includes(from)) return reactions;
  const users = (known?.users ?? []).filter((other) => other !== from);
  if (on) users.splice(from === user ? 0 : users.length, 0, from);
  const count = (known?.count ?? 0) + (on ? 1 : -1);
  const next = { emoji, ...known, count, users: users.slice(0, REACTION_USERS_MAXIMUM) };
  const all = known ? reactions.with(reactions.indexOf(known), next) : [...reactions, next];
  return all.filter((reaction) => reaction.count > 0).slice(0, REACTIONS_MAXIMUM);
}

// Chooses what the main column shows of threads, expired messages, joins and leaves.
import { countBadges } from "./counts.js";
import { element } from "./elements.js";
import { button } from "./forms.js";
import { icon } from "./icons.js";
import { firstName, nameList } from "./names.js";
import { isChannel } from "./rules.js";
import { t } from "./texts.js";
import { messageExcerpt } from "./words.js";

/** @typedef {{seq: number} & Record<string, any>} LogEntry */

/** @type {(entry: LogEntry, user: string) => boolean} */
function callsOn({ from, mentions, mention_all }, user) {
  return from !== user && Boolean(mention_all || mentions?.includes(user));
}

/**
 * "reply" and "expired" are lines in the place of bubbles.
 *
 * @type {(timeline: any, entry: LogEntry) => string}
 */
export function shownKind(timeline, entry) {
  if (entry.kind !== "message" || timeline.thread || entry.unsent) return entry.kind;
  if (entry.expired && !entry.replies) return "expired";
  return entry.thread ? "reply" : "message";
}

/** @type {(entry: LogEntry, user: string) => boolean} Whether others join or leave. */
export function isTurnover({ kind, seq, from, users = [] }, user) {
  const concernsUser = from === user || users.includes(user);
  return (kind === "join" || kind === "leave") && seq > 1 && !concernsUser;
}

/**
 * A channel shows no joins and leaves of others. Elsewhere, the first entry of a run of them stands
 * for all, and lists them in `turnover`.
 *
 * @type {(context: Record<string, any>, entries: LogEntry[]) => LogEntry[]}
 */
export function foldTurnover({ client, timeline }, entries) {
  const folds = (/** @type {LogEntry} */ entry) => isTurnover(entry, client.user);
  if (isChannel(client, timeline.chat)) return entries.filter((entry) => !folds(entry));
  /** @type {LogEntry[][]} */
  const runs = [];
  for (const entry of entries) {
    const run = runs.at(-1);
    if (run && folds(run[0]) && folds(entry)) run.push(entry);
    else runs.push([entry]);
  }
  return runs.map((run) => (run.length > 1 ? { ...run[0], turnover: run } : run[0]));
}

/** @type {(client: any, run: LogEntry[]) => string} Names each user by their last entry. */
export function describeTurnover(client, run) {
  const lastKinds = new Map();
  for (const { kind, from, users = [from] } of run) {
    for (const user of users) lastKinds.set(user, kind);
  }
  const [joined, gone] = ["join", "leave"].map((kind) => {
    return nameList(client, [...lastKinds.keys()].filter((user) => lastKinds.get(user) === kind));
  });
  return [
    joined && t("New here: {names}", { names: joined }),
    gone && t("No longer here: {names}", { names: gone }),
  ].filter(Boolean).join(" · ");
}

/**
 * Keeps the last of each run of expired messages. Of each thread it keeps the newest reply, and the
 * newest one that mentions the user. Directly below the first message, only unread ones stay.
 *
 * @param {Record<string, any>} context
 * @param {LogEntry[]} entries
 * @param {(entry: LogEntry) => boolean} isUnread
 */
export function foldEntries({ client, timeline }, entries, isUnread) {
  /** @type {LogEntry[]} */
  const kept = [];
  /** @type {(entry: LogEntry | undefined, kind: string) => boolean} */
  const is = (entry, kind) => entry !== undefined && shownKind(timeline, entry) === kind;
  const key = (/** @type {LogEntry} */ reply) => `${reply.thread} ${callsOn(reply, client.user)}`;
  const replies = entries.filter((entry) => entry.thread && !entry.deleted);
  const newest = new Map(replies.map((reply) => [key(reply), reply]));
  for (const entry of entries) {
    if (is(entry, "reply")) {
      const isNews = isUnread(entry) || callsOn(entry, client.user);
      const isEvident = kept.at(-1)?.seq === entry.thread && !isNews;
      if (newest.get(key(entry)) !== entry || isEvident) continue;
    }
    if (is(entry, "expired") && is(kept.at(-1), "expired")) kept.pop();
    kept.push(entry);
  }
  return kept;
}

/** @type {(client: any, reply: LogEntry, first?: LogEntry) => string[]} */
export function describeReply(client, reply, first) {
  const name = firstName(client, reply.from);
  const others = callsOn(reply, client.user)
    ? t("{name} mentioned you in a thread", { name })
    : t("{name} replied in a thread", { name });
  const deed = reply.isOwn ? t("You replied in a thread") : others;
  return [deed, first ? messageExcerpt(client, first) : t("An earlier message")];
}

/** @type {(words: string[], counts: object, open: () => void) => HTMLElement} */
export function replyLine([deed, excerpt], counts, open) {
  const words = element("span", element("b.line", deed), element("bdi.line", excerpt));
  const content = [icon("thread"), words, countBadges(counts)];
  return element("p.note", button(content, open, "chip.thread-line"));
}

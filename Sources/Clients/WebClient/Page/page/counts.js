// What is unread in a chat or a thread, and the marks that show it.
import { element } from "./elements.js";
import { isMarkedUnread } from "./reminders.js";
import { t } from "./texts.js";

const SHOWN_COUNT_MAXIMUM = 99;

/** @type {(client: object, row: Record<string, any>) => boolean} */
export function looksUnread(client, row) {
  return row.unread > 0 || row.replies_unread > 0 || isMarkedUnread(client, row.chat);
}

/**
 * `{read, unread, mentions}` in the column that a timeline or a thread shows.
 *
 * @type {(client: any, column: {chat: string, thread?: number}) => Record<string, any>}
 */
export function positionIn(client, { chat, thread }) {
  if (!thread) return client.chats.get(chat) ?? {};
  const state = client.threads.get(chat, thread);
  return { unread: 0, ...state, read: Math.max(state?.read ?? 0, thread) };
}

/** @param {Record<string, any>} counts A chat's row, or the state of a thread. */
export function shownCounts({ unread = 0, replies_unread = 0, ...counts }) {
  const total = unread + replies_unread;
  const isMany = counts.unread_more || total > SHOWN_COUNT_MAXIMUM;
  const count = total > 0 && (isMany ? `${SHOWN_COUNT_MAXIMUM}+` : `${total}`);
  return { count, isMentioned: counts.mentions > 0 || counts.replies_mentions > 0 };
}

/** @type {(client: any, chat: string, thread: number) => Record<string, any>} */
export function threadCounts(client, chat, thread) {
  const hasDraft = Boolean(client.drafts.get(`${chat}/${thread}`).trim());
  return { ...shownCounts(client.threads.get(chat, thread) ?? {}), hasDraft };
}

/** @type {(kind: string, label: string, text?: string) => HTMLElement} */
export function countBadge(kind, label, text) {
  return element(`span.count.${kind}`, { role: "img", "aria-label": label, title: label }, text);
}

/** @param {Record<string, any>} counts From `shownCounts` or `threadCounts`. */
export function countBadges({ count, isMentioned, hasDraft }) {
  return [
    hasDraft && element("small.danger", t("Draft")),
    isMentioned && countBadge("mentions", t("mentions you"), "@"),
    count && countBadge("messages", t("{count} unread", { count }), count),
  ];
}

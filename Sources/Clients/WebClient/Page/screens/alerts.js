// Tells of new messages by notifications, a sound and the badge, until they are read.
import { isInFront } from "../page/attention.js";
import { shortly } from "../page/elements.js";
import { chatTitle, describeEntry, fullName } from "../page/names.js";
import { NOTICE_CACHE, canNotify, withNotifications } from "../page/notifications.js";
import { currentRoute } from "../page/routes.js";
import { t } from "../page/texts.js";
import { messageExcerpt } from "../page/words.js";
import { chime, prepareSound, wantsSound } from "./sound.js";
import { isSubscribed, updateSubscription, wantsNotifications } from "./subscription.js";

/** The cluster does not tell a session that it has dropped the token. */
const SUBSCRIPTION_CHECK_MILLISECONDS = 3_600_000;
/** The service worker has no table of its own. */
const noticeWords = () => ({
  unknown: t("Open the app to see what is new."),
  message: t("New message"),
  added: t("added you to this group"),
  friend_request: t("wants to be your friend"),
  group: t("Group"),
  file: t("File"),
  files: t("{count} files", { count: "#" }),
});

/** @type {Map<string, () => void>} By chat: cancels the wait for its notification's expiry. */
const noticeExpiries = new Map();

/** @param {import("../client.js").RookeryClient} client */
export function installAlerts(client) {
  const followShortly = shortly(() => followUnread(client));
  client.on("message", (/** @type {any} */ entry) => announceMessage(client, entry));
  client.on("change", (/** @type {any} */ change) => {
    const { kind, chat, target } = change;
    if (kind === "edit") showEditInNotification(client, change);
    if (kind === "delete") closeNotifications(({ tag, data }) => tag === chat && data === target);
  });
  client.on("chats", followShortly);
  const subscribe = () => introduceReader(client).then(() => updateSubscription(client));
  client.on("status", (/** @type {boolean} */ isOnline) => isOnline && subscribe());
  setInterval(subscribe, SUBSCRIPTION_CHECK_MILLISECONDS);
  new BroadcastChannel(NOTICE_CACHE).onmessage = ({ data }) => {
    // The message may have been read or deleted meanwhile.
    if (data === "shown") followShortly();
    else subscribe();
  };
  prepareSound();
  followShortly();
  subscribe();
}

/**
 * Tells the service worker whose notifications it may show, and whether they make a sound.
 *
 * @param {import("../client.js").RookeryClient} client
 */
export async function introduceReader(client) {
  if (!wantsNotifications()) return;
  await withNotifications(async () => {
    const cache = await caches.open(NOTICE_CACHE);
    const { device } = client.session ?? (await (await cache.match("reader"))?.json()) ?? {};
    const reader = { user: client.user, device, isSilent: !wantsSound(), words: noticeWords() };
    await cache.put("reader", new Response(JSON.stringify(reader)));
  });
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {{chat: string, seq: number, time: number, written?: number, from: string}} entry
 */
async function announceMessage(client, entry) {
  const { chat, seq, written: time = entry.time } = entry;
  const isWanted = await client.chats.decideNotify(entry).catch((error) => {
    console.info("The thread did not load, so its reply makes no notification.", error);
  });
  if (!isWanted) return;
  if (isInFront()) return chat === currentRoute().chat ? undefined : chime();
  if (client.front.isInAnotherTab) return;
  if (!wantsNotifications()) return chime();
  const row = client.chats.get(chat);
  const title = row ? chatTitle(client, row) : fullName(client, entry.from);
  const body = describeEntry(client, entry, messageExcerpt(client, entry));
  const close = () => closeNotifications(({ tag, data }) => tag === chat && data === seq);
  noticeExpiries.get(chat)?.();
  noticeExpiries.set(chat, client.messages.onExpiry(entry, close));
  // Safari must show the push too, and can neither replace nor close a notification that is new.
  if (navigator.vendor.startsWith("Apple") && (await isSubscribed(client))) return;
  // The worker also gets the push for this message, and lets only the first of both ring.
  const notice = { kind: "message", user: client.user, chat, seq, time, title, body };
  (await navigator.serviceWorker.ready).active?.postMessage({ notice });
}

/**
 * Corrects the notification of an edited message, without a sound. Safari would add a second one.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {{chat: string, target: number, text?: string}} edit
 */
async function showEditInNotification(client, edit) {
  if (!wantsNotifications() || navigator.vendor.startsWith("Apple")) return;
  await withNotifications(async (/** @type {ServiceWorkerRegistration=} */ worker) => {
    const [shown] = (await worker?.getNotifications({ tag: edit.chat })) ?? [];
    if (shown?.data !== edit.target) return;
    const words = edit.text ? messageExcerpt(client, edit) : t("New message");
    const body = describeEntry(client, { ...edit, kind: "message" }, words);
    const { title, tag, data, icon } = shown;
    await worker?.showNotification(title, { body, tag, data, icon, silent: true });
  });
}

/** @param {import("../client.js").RookeryClient} client */
async function followUnread(client) {
  const { chats } = client;
  if (chats.isLoaded) navigator.setAppBadge?.(chats.unreadTotal).catch(console.info);
  const remaining = await closeNotifications((shown) => isDealtWith(client, shown));
  // A chat without a row is new, or the user has left it. Only the cluster can tell which.
  const unknown = remaining.filter(({ tag, data }) => data && !chats.get(tag));
  try {
    for (const { tag: chat } of chats.isLoaded && client.isOnline ? unknown : []) {
      await chats.refresh(chat);
      if (!chats.get(chat)) await closeNotifications(({ tag }) => tag === chat);
    }
  } catch (error) {
    console.info("The notification stays until the list changes again.", error);
  }
}

/**
 * A stored row can be older than a push, so `unread: 0` alone says nothing.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {Notification} notification
 */
function isDealtWith(client, { tag: chat, data: seq, body }) {
  // A join counts as read, so additions and friend requests stay until the page is in front.
  if (body.endsWith(noticeWords().added) || chat.startsWith("friend-")) return isInFront();
  const row = client.chats.get(chat);
  if (!row || row.head < seq) return false;
  const newest = client.chats.newestMessage(chat);
  const isDeleted = newest?.seq === seq && newest.deleted;
  if (row.hidden_through >= seq || isDeleted) return true;
  // A reply can be unread although the main column is read beyond it.
  const shown = client.chats.preview(chat);
  const mayBeUnreadReply = row.replies_unread > 0 && (shown?.seq !== seq || shown.thread);
  return !mayBeUnreadReply && (row.unread === 0 || row.read >= seq);
}

/**
 * Resolves to the notifications that stay.
 *
 * @param {(shown: Notification) => boolean} isObsolete
 */
async function closeNotifications(isObsolete) {
  /** @type {Notification[]} */
  const remaining = [];
  if (!canNotify() || Notification.permission !== "granted") return remaining;
  await withNotifications(async (/** @type {ServiceWorkerRegistration=} */ worker) => {
    for (const shown of (await worker?.getNotifications()) ?? []) {
      if (isObsolete(shown)) shown.close();
      else remaining.push(shown);
    }
  });
  return remaining;
}

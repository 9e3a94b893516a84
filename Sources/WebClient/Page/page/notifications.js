import { element, shortly } from "./elements.js";
import { toggle } from "./forms.js";
import { chatTitle, describeEntry, fullName } from "./names.js";
import { preference, setPreference } from "./preferences.js";
import { goTo } from "./routes.js";

function canNotify() {
  return "Notification" in window && "serviceWorker" in navigator;
}

function wantsNotifications() {
  return preference("notifications") === "on" && Notification.permission === "granted";
}

export function notificationToggle() {
  if (!canNotify()) return element("small", "This browser cannot show notifications here.");
  return toggle("Notify me of new messages", wantsNotifications(), async (isOn) => {
    if (isOn && (await Notification.requestPermission()) !== "granted") {
      throw new Error("allow notifications in the browser's settings for this site");
    }
    setPreference("notifications", isOn ? "on" : "off");
  });
}

/** Notifications outlive the page, and hold the texts of its last user. */
export async function removeNotifications() {
  if (!canNotify() || Notification.permission !== "granted") return;
  navigator.clearAppBadge?.();
  const worker = await navigator.serviceWorker.ready;
  for (const notification of await worker.getNotifications()) notification.close();
}

/** Shows one notification for each chat while the page has no focus, until the chat is read. */
export async function installNotifications(client) {
  if (!canNotify()) return;
  navigator.serviceWorker.onmessage = ({ data }) => goTo(data.chat);
  const worker = await navigator.serviceWorker.ready;

  client.on("message", (entry) => {
    if (!wantsNotifications() || document.hasFocus() || !client.chats.shouldNotify(entry)) return;
    const row = client.chats.get(entry.chat);
    const title = row ? chatTitle(client, row) : fullName(client, entry.from);
    const body = describeEntry(client, entry);
    worker.showNotification(title, { body, tag: entry.chat, data: entry.seq, icon: "icon.svg" });
  });

  client.on("change", async ({ kind, chat, target }) => {
    if (kind !== "delete" || !wantsNotifications()) return;
    const notifications = await worker.getNotifications({ tag: chat });
    notifications.find(({ data }) => data === target)?.close();
  });

  client.on("chats", shortly(followUnread));

  async function followUnread() {
    if (!wantsNotifications()) return;
    navigator.setAppBadge?.(client.chats.unreadTotal);
    for (const notification of await worker.getNotifications()) {
      if (client.chats.get(notification.tag)?.unread === 0) notification.close();
    }
  }
}

// What the first load needs for notifications. `screens/alerts.js` has the rest.
import { fullAddress } from "./routes.js";

/** Tells the service worker who is logged in. Its channel to the tabs has the same name. */
export const NOTICE_CACHE = `notices ${fullAddress(".")}`;

export function canNotify() {
  return "Notification" in window && "serviceWorker" in navigator && "locks" in navigator;
}

/**
 * Runs `work` while no tab or worker shows or lists notifications. If Chromium lists them while
 * it is about to show one, it forgets that one, and nothing can close it.
 *
 * @param {(worker?: ServiceWorkerRegistration) => unknown} work
 */
export function withNotifications(work) {
  const run = async () => work(await navigator.serviceWorker.getRegistration());
  return navigator.locks.request("rookery notifications", run);
}

/** Notifications and the subscription outlive the page. This needs no connection. */
export async function removeNotifications() {
  if (!canNotify()) return;
  await withNotifications(async (worker) => {
    await caches.delete(NOTICE_CACHE);
    for (const shown of (await worker?.getNotifications()) ?? []) shown.close();
    // Without a network the push service may take long to answer.
    worker?.pushManager?.getSubscription().then((old) => old?.unsubscribe()).catch(console.warn);
  });
}

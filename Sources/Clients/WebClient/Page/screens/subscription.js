// Keeps the browser's Web Push subscription and the device's push token equal.
import { canNotify } from "../page/notifications.js";
import { preference, setPreference } from "../page/preferences.js";
import { t } from "../page/texts.js";

/** @param {string} reason */
const onlyWhileOpen = (reason) =>
  t("Notifications come only while this page is open, because {reason}", { reason });
const reachWords = () => ({
  subscribed: t("Notifications also come while this page is closed."),
  offline: t("Notifications for a closed page are checked when a server answers."),
  withoutServer: onlyWhileOpen(t("this server does not send them.")),
  withoutBrowser: onlyWhileOpen(t("this browser has no push service or cannot reach it.")),
  refused: onlyWhileOpen(t("this server does not accept this browser's push service.")),
});

export function wantsNotifications() {
  const isChosen = preference("notifications") === "on";
  return isChosen && canNotify() && Notification.permission === "granted";
}

/**
 * Subscribes or unsubscribes as the user has chosen. Resolves to a sentence about the result.
 *
 * @param {import("../client.js").RookeryClient} client
 * @returns {Promise<string>}
 */
export async function updateSubscription(client) {
  if (!canNotify() || (!wantsNotifications() && !preference("subscription"))) return "";
  const { pushManager } = await navigator.serviceWorker.ready;
  if (!pushManager) return reachWords().withoutBrowser;
  try {
    return await navigator.locks.request("rookery subscription", () =>
      wantsNotifications() ? renewSubscription(client, pushManager) : endPush(client, pushManager),
    );
  } catch (error) {
    console.info("The subscription is checked again in the next session.", error);
    return describePushFailure(/** @type {Error} */ (error));
  }
}

/** @param {import("../client.js").RookeryClient} client */
export async function isSubscribed(client) {
  const { pushManager } = await navigator.serviceWorker.ready;
  const subscription = await pushManager?.getSubscription().catch(console.info);
  return Boolean(subscription && preference("subscription") === markOf(client, subscription));
}

/** @param {import("../client.js").RookeryClient} client Keeps its subscription. */
export function registerPushAgain(client) {
  if (preference("subscription")) setPreference("subscription", "unconfirmed");
  return updateSubscription(client);
}

/** @param {Error & {code?: string, retry?: string}} error */
function describePushFailure({ name, code, retry }) {
  if (name !== "RookeryError") return reachWords().withoutBrowser;
  if (code === "invalid_field") return reachWords().refused;
  return retry === "no" ? reachWords().withoutServer : reachWords().offline;
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {PushManager} pushManager
 */
async function renewSubscription(client, pushManager) {
  const { webpush_key: key } = await client.push.services();
  if (!key) return reachWords().withoutServer;
  const old = await pushManager.getSubscription();
  const wasRegistered = old !== null && preference("subscription") === markOf(client, old);
  const hasKey = old !== null && serverKeyOf(old) === key;
  if (wasRegistered && hasKey && (await client.push.isRegistered())) return reachWords().subscribed;
  // The cluster drops a token that the push service calls dead, so that one is of no more use.
  if (wasRegistered || !hasKey) await old?.unsubscribe();
  const options = { userVisibleOnly: true, applicationServerKey: key };
  const subscription = await pushManager.subscribe(options);
  // The call may take effect although its answer is lost.
  setPreference("subscription", "unconfirmed");
  await client.push.register("webpush", JSON.stringify(subscription));
  setPreference("subscription", markOf(client, subscription));
  return reachWords().subscribed;
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {PushManager} pushManager
 */
async function endPush(client, pushManager) {
  await (await pushManager.getSubscription())?.unsubscribe();
  await client.push.unregister();
  setPreference("subscription", "");
  return "";
}

/**
 * Differs for each device and subscription, and has no secret.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {PushSubscription} subscription
 */
function markOf(client, subscription) {
  const { endpoint, keys } = subscription.toJSON();
  return [client.user, client.session?.device, endpoint, keys?.p256dh].join(" ");
}

/** @param {PushSubscription} subscription */
function serverKeyOf({ options }) {
  const bytes = new Uint8Array(options.applicationServerKey ?? new ArrayBuffer(0));
  const base64 = btoa(String.fromCharCode(...bytes));
  return base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

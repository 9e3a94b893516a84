// Where a user turns notifications and the sound on or off.
import { element } from "../page/elements.js";
import { button, problem } from "../page/forms.js";
import { canNotify, removeNotifications } from "../page/notifications.js";
import { preference, setPreference } from "../page/preferences.js";
import { t } from "../page/texts.js";
import { introduceReader } from "./alerts.js";
import { toggle } from "./controls.js";
import { chime, wantsSound } from "./sound.js";
import { updateSubscription, wantsNotifications } from "./subscription.js";

const notificationsBlockedText = () =>
  t("This browser has not allowed notifications. Allow them in its settings for this site.");

/**
 * Adds the offer to `place` once the user has a chat with a message. It stays until she answers.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {HTMLElement} place
 */
export function offerNotifications(client, place) {
  if (!canNotify() || Notification.permission === "denied") return;
  /** @param {{chat: string, request?: boolean, declined?: boolean}} row */
  const hasChatted = (row) => !row.request && !row.declined && client.chats.newestMessage(row.chat);
  const stop = client.on("chats", check);
  check();

  function check() {
    const isAnswered = Boolean(preference("notifications"));
    if (!isAnswered && !(client.chats.list() ?? []).some(hasChatted)) return;
    stop();
    if (!isAnswered) place.append(notificationOffer(client));
  }
}

/** @param {import("../client.js").RookeryClient} client */
function notificationOffer(client) {
  const question = element("p", t("Do you want to be notified of new messages?"));
  const decline = button(t("No, thanks"), () => chooseNotifications(client, false));
  const buttons = element("div.buttons", button(t("Notify me"), accept, "primary"), decline);
  const label = { role: "group", "aria-label": t("Notifications") };
  const offer = element("div.offer", label, question, buttons);

  async function accept() {
    if (await chooseNotifications(client, true)) return void updateSubscription(client);
    const close = element("div.buttons", button(t("Close"), () => offer.remove()));
    offer.replaceChildren(problem(notificationsBlockedText()), close);
  }

  // Another tab has answered.
  addEventListener("storage", () => preference("notifications") && offer.remove());
  return offer;
}

/**
 * Resolves to `false` if the browser refuses. Safari asks its user only directly after a click.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {boolean} isOn
 */
async function chooseNotifications(client, isOn) {
  const isRefused = isOn && (await Notification.requestPermission()) !== "granted";
  setPreference("notifications", isOn && !isRefused ? "on" : "off");
  if (isRefused) return false;
  await (isOn ? introduceReader(client) : removeNotifications());
  document.querySelector(".offer")?.remove();
  return true;
}

/** @param {import("../client.js").RookeryClient} client */
export function alertControls(client) {
  const sound = toggle(t("Play a sound"), wantsSound(), (/** @type {boolean} */ isOn) => {
    setPreference("sound", isOn ? "on" : "off");
    chime();
    return introduceReader(client);
  }, "sound");
  return [canNotify() ? notificationControls(client) : element("small", whyNotNotified()), sound];
}

/** @param {import("../client.js").RookeryClient} client */
function notificationControls(client) {
  const note = element("small", { "aria-live": "polite" });
  const control = toggle(t("Notify me of new messages"), wantsNotifications(), change, "bell");

  /** @param {boolean} isOn */
  async function change(isOn) {
    const isAllowed = await chooseNotifications(client, isOn);
    control.querySelector("input").checked = wantsNotifications();
    if (isAllowed) describe();
    else note.textContent = notificationsBlockedText();
  }

  async function describe() {
    note.textContent = Notification.permission === "denied" ? notificationsBlockedText() : "";
    const reach = await updateSubscription(client);
    if (wantsNotifications()) note.textContent = reach;
  }

  describe();
  return [control, note];
}

function whyNotNotified() {
  if (!isSecureContext) return t("Notifications need an address that begins with https.");
  // Only Safari has this property.
  if ("standalone" in navigator && !navigator.standalone) {
    return t("For notifications, add this page to the Home Screen and open it from there.");
  }
  return t("This browser cannot show notifications here.");
}

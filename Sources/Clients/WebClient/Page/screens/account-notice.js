// Tells the user of log-ins and changes of her account that did not come from this browser.
import { showToast } from "../page/dialogs.js";
import { element, fillIfChanged } from "../page/elements.js";
import { button } from "../page/forms.js";
import { preference, setPreference } from "../page/preferences.js";
import { t } from "../page/texts.js";
import { registerPushAgain } from "./subscription.js";

/** @type {() => Map<string, string>} By the `change` of a frame. */
const accountNotices = () => new Map([
  ["login", t("There is a new log-in to your account.")],
  ["password", t("Your password was changed.")],
  ["email", t("Your e-mail address was changed.")],
  ["totp", t("Your second factor was changed.")],
  ["identities", t("The providers of your account were changed.")],
  ["wrong_otp", t("Somebody has entered your password, and then wrong codes.")],
]);
const unknownAccountNotice = () => t("There was a log-in or a change to your account elsewhere.");
const ACCOUNT_TOAST_MILLISECONDS = 6000;

let runningOwnChanges = 0;

/**
 * Adds the notice below the search field. It stays, also after a reload, until the user answers.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {{node: HTMLElement, search: {box: HTMLElement}}} sidebar
 * @param {() => unknown} review Opens the list of log-ins.
 */
export function watchAccount(client, sidebar, review) {
  const node = element("div.warning", { "aria-live": "polite" });
  sidebar.search.box.after(node);

  function dismiss() {
    setPreference("account notice", "");
    sidebar.node.querySelector("button")?.focus();
    draw();
  }

  function draw() {
    if (runningOwnChanges === 0) noteMissedChanges(client);
    const change = preference("account notice");
    fillIfChanged(node, change, () => change && [
      element("p", accountNotices().get(change) ?? unknownAccountNotice()),
      button(t("Review log-ins"), () => [dismiss(), review()], "link"),
      button(t("Dismiss"), dismiss, "link"),
    ]);
  }

  client.on("account", (/** @type {string} */ change) => {
    setPreference("account notice", change);
    draw();
    // On a phone the chat covers the notice.
    const text = accountNotices().get(change) ?? unknownAccountNotice();
    if (!node.offsetParent) showToast(text, ACCOUNT_TOAST_MILLISECONDS);
    withoutNotice(client, async () => {});
  });
  client.on("chats", draw);
  addEventListener("storage", draw);
  draw();
}

/**
 * Makes a change of the user's own. It causes no notice, and push goes on after it.
 *
 * @template Result
 * @param {import("../client.js").RookeryClient} client
 * @param {() => Promise<Result>} change
 */
export async function changeOwnAccount(client, change) {
  // The version after the change would hide what no `sync` has reported yet.
  await client.account.fetch();
  if (runningOwnChanges === 0) noteMissedChanges(client);
  const result = await withoutNotice(client, change);
  // The token ends with the log-in that has registered it, which may be an earlier one.
  registerPushAgain(client);
  return result;
}

/**
 * Takes the version after `work` as known. Changes by others meanwhile come as frames.
 *
 * @template Result
 * @param {import("../client.js").RookeryClient} client
 * @param {() => Promise<Result>} work
 */
async function withoutNotice(client, work) {
  runningOwnChanges += 1;
  const outcome = work();
  // A refused change can count too, for its wrong code.
  if (await outcome.then(() => true, (error) => error.code !== "offline")) {
    await client.account.fetch().catch((error) => {
      console.info("A change that the user knows of may cause another notice.", error);
    });
    raiseKnownVersion(client);
  }
  runningOwnChanges -= 1;
  return outcome;
}

/** @param {import("../client.js").RookeryClient} client */
function noteMissedChanges(client) {
  const hasRisen = raiseKnownVersion(client);
  if (hasRisen && !preference("account notice")) setPreference("account notice", "missed");
}

/**
 * Returns whether the version has risen. The first one after a log-in has not.
 *
 * @param {import("../client.js").RookeryClient} client
 */
function raiseKnownVersion({ account: { version } }) {
  const known = preference("account version");
  if (version === undefined || (known && version <= Number(known))) return false;
  setPreference("account version", `${version}`);
  return Boolean(known);
}

// The dialog with everything that leads into the account.
import { showToast } from "../page/dialogs.js";
import { loading, section } from "../page/forms.js";
import { t } from "../page/texts.js";
import { changeOwnAccount } from "./account-notice.js";
import { addressControls } from "./address.js";
import { identityControls, linkIdentity } from "./identities.js";
import { logInControls } from "./log-in-list.js";
import { openDialog } from "./modals.js";
import { identityFromProvider, takeVisit, visitProvider } from "./providers.js";
import { secondFactorControls } from "./second-factor.js";

/**
 * @typedef {object} Security What the parts of the dialog share.
 * @property {import("../client.js").RookeryClient} client
 * @property {Record<string, any>} own The user's profile.
 * @property {import("../client/log-ins.js").LogInWays} ways
 * @property {(outcome: string) => Promise<void>} finish Says what has changed, and draws anew.
 */

const OUTCOME_MILLISECONDS = 5000;

/** @param {import("../client.js").RookeryClient} client */
export function openSecurity(client) {
  const { account } = client;
  /** @param {() => Promise<void>} reload */
  async function sections(reload) {
    const [own, ways, logIns, identities] = await Promise.all([
      account.fetch(), account.ways(), account.logIns(), account.identities(),
    ]);
    /** @param {string} outcome */
    async function finish(outcome) {
      await reload();
      showToast(outcome, OUTCOME_MILLISECONDS);
    }
    const security = { client, own, ways, finish };
    const hasProviders = ways.providers.length + identities.length > 0;
    return [
      section(t("Log-ins"), logInControls(security, logIns)),
      section(t("E-mail address"), addressControls(security)),
      own.password !== false && section(t("Second factor"), secondFactorControls(security)),
      hasProviders && section(t("Ways to log in"), identityControls(security, identities)),
    ].filter(Boolean);
  }
  const content = loading(sections);
  content.classList.add("sections");
  openDialog(t("Log-ins and security"), content);
}

/**
 * Goes on after a visit at a provider that this user has begun while she was logged in.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {URLSearchParams} answer
 */
export async function finishVisit(client, answer) {
  const visit = takeVisit(answer);
  if (!visit?.purpose || visit.user !== client.user) return;
  const identity = await identityFromProvider(visit, answer);
  let outcome = t("Thank you. You can repeat your change now.");
  if (visit.purpose === "link") {
    outcome = await linkIdentity(client, visit.provider, identity);
  } else {
    const replaced = await replaceLogIn(client, visit, identity);
    // Some providers ignore `max_age=0`. Only they get `prompt=login`, which others may refuse.
    if (client.account.needsPrompt) {
      const { provider, purpose, user, prompts } = visit;
      if (!prompts) return visitProvider(provider, { purpose, user, replaced, prompts: true });
      outcome = t("The log-in was refused ({reason}).", { reason: "auth_time" });
    }
  }
  openSecurity(client);
  showToast(outcome, OUTCOME_MILLISECONDS);
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {import("./providers.js").Visit} visit
 * @param {import("./providers.js").Identity} identity
 * @returns {Promise<string | undefined>} The id of the log-in before.
 */
async function replaceLogIn(client, visit, identity) {
  const { account } = client;
  const logIns = await account.logIns();
  const left = logIns.find(({ login }) => login === visit.replaced);
  await changeOwnAccount(client, async () => {
    await account.logInAgain(identity).catch((error) => {
      // Ending the old log-in needs proof, so the second visit does it.
      if (error.code === "not_allowed" && account.needsPrompt) return;
      const explanation = t("This log-in was refused, or belongs to another account.");
      throw error.code === "wrong_credentials" ? Object.assign(error, { explanation }) : error;
    });
    if (left && !account.needsPrompt) await account.endLogIn(left.login);
  });
  return logIns.find(({ current }) => current)?.login;
}

// Asks for proof that the user is more than somebody who has found her browser open.
import { element } from "../page/elements.js";
import { actionButton, field, form, otpField } from "../page/forms.js";
import { t } from "../page/texts.js";
import { changeOwnAccount } from "./account-notice.js";
import { openDialog } from "./modals.js";
import { visitProvider } from "./providers.js";

/** @typedef {import("../client/own-account.js").Proof} Proof */

/** A minute less than the cluster allows, so that the call arrives in time. */
const FRESH_LOG_IN_MILLISECONDS = 9 * 60_000;

/**
 * Makes a change of the account, and repeats it with proof if the cluster asks for that.
 *
 * @template Result
 * @param {import("../client.js").RookeryClient} client
 * @param {(proof?: Proof) => Promise<Result>} change
 * @returns {Promise<Result>}
 */
export async function withProof(client, change) {
  try {
    return await changeOwnAccount(client, change);
  } catch (/** @type {any} */ error) {
    if (error.code !== "not_allowed" || error.field !== "password") throw error;
    const own = await client.account.fetch();
    return own.password === false ? askForNewLogIn(client) : askForPassword(client, own, change);
  }
}

/**
 * Like `withProof`, for a change that would do too little without proof, or use up a code.
 *
 * @template Result
 * @param {import("../client.js").RookeryClient} client
 * @param {(proof?: Proof) => Promise<Result>} change
 * @returns {Promise<Result>}
 */
export async function withProofFirst(client, change) {
  const [own, logIns] = await Promise.all([client.account.fetch(), client.account.logIns()]);
  if (own.password !== false) return askForPassword(client, own, change);
  const { began = 0, refreshed = began } = logIns.find(({ current }) => current) ?? {};
  const isFresh = refreshed === began && client.time - began < FRESH_LOG_IN_MILLISECONDS;
  return isFresh ? withProof(client, change) : askForNewLogIn(client);
}

/**
 * The dialog stays open while the proof is wrong. Other refusals go to the caller.
 *
 * @template Result
 * @param {import("../client.js").RookeryClient} client
 * @param {{totp?: boolean}} own
 * @param {(proof?: Proof) => Promise<Result>} change
 * @returns {Promise<Result>}
 */
function askForPassword(client, own, change) {
  return new Promise((resolve, reject) => {
    /** @type {Promise<Result> | undefined} */
    let outcome;
    /** @param {Proof} proof */
    async function submit(proof) {
      outcome = changeOwnAccount(client, () => change(proof));
      const error = await outcome.then(() => undefined, (refusal) => refusal);
      const isWrong = ["wrong_credentials", "rate_limited"].includes(error?.code);
      if (!isWrong || !((error.field ?? "password") in proof)) return dialog.close();
      if (dialog.open) outcome = undefined;
      throw error;
    }
    const secret = { name: "password", type: "password", autocomplete: "current-password" };
    const words = { wrong_credentials: t("This is not your password.") };
    const content = form(
      { submit, words, fieldOf: { wrong_credentials: "password" } },
      field(t("Password"), { ...secret, required: true, autofocus: true }),
      own.totp && otpField(),
      element("div.buttons", element("button.primary", t("Continue"))),
    );
    const dialog = openDialog(t("Confirm that it is you"), content);
    dialog.addEventListener("close", () => (outcome ? resolve(outcome) : reject(proofWithheld())));
  });
}

/**
 * The page is left for the provider, so the user repeats her change afterwards.
 *
 * @param {import("../client.js").RookeryClient} client
 * @returns {Promise<never>}
 */
async function askForNewLogIn(client) {
  const { account } = client;
  const [identities, { providers }] = await Promise.all([account.identities(), account.ways()]);
  const linked = providers.filter(({ name }) => identities.some(({ issuer }) => issuer === name));
  const buttons = linked.map((provider) => {
    const visit = () => visitProvider(provider, { purpose: "proof", user: client.user });
    return actionButton(t("Log in with {name}", { name: provider.title }), visit, "plain", {});
  });
  const advice = linked.length > 0
    ? t("Log in again, and then repeat your change within ten minutes.")
    : t("Log out and come here from your app again. Then repeat your change within ten minutes.");
  const content = [element("p", advice), element("div.buttons", buttons)];
  const dialog = openDialog(t("Confirm that it is you"), content);
  await new Promise((resolve) => dialog.addEventListener("close", resolve));
  throw proofWithheld();
}

function proofWithheld() {
  const explanation = t("Nothing was changed.");
  return Object.assign(new Error(explanation), { explanation });
}

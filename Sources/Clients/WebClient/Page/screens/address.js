// The state of the user's e-mail address, and its confirmation.
import { element } from "../page/elements.js";
import { actionButton, field, form, loading } from "../page/forms.js";
import { isolated } from "../page/names.js";
import { explain } from "../page/refusals.js";
import { t } from "../page/texts.js";
import { changeOwnAccount } from "./account-notice.js";
import { openDialog } from "./modals.js";
import { withProofFirst } from "./proof.js";

const confirmationRefusals = () => ({
  wrong_credentials: t("This code is wrong, too old, or for another account."),
  name_taken: t("Another account has confirmed this address."),
});

/** @param {import("./security.js").Security} security */
export function addressControls(security) {
  const { client, own, ways, finish } = security;
  const { email, recovery_email: recovery, unconfirmed_email: unconfirmed } = own;
  if (!email && !recovery) return element("p", t("You have none. Enter one in your profile."));
  async function use() {
    await withProofFirst(client, (proof) => client.account.changeEmail(email, proof));
    await finish(t("Saved."));
  }
  const address = isolated(recovery ?? "");
  const purpose = ways.password_reset
    ? t("The address for a forgotten password is {address}.", { address })
    : t("Your address is {address}.", { address });
  const state = own.email_confirmed
    ? t("{address} is confirmed. You can log in with it.", { address })
    : purpose;
  // An address that 0.9 took without proof gets no mail. Only the password changes that.
  const canUse = own.password !== false;
  const unused = email && email !== recovery && email !== unconfirmed && [
    element("p", t("{address} is only in your profile.", { address: isolated(email) })),
    canUse && element("div.buttons", actionButton(t("Use this address"), use, "plain", {})),
  ];
  const canConfirm = unconfirmed && ways.email_confirmation;
  const hasState = recovery && !(canConfirm && recovery === unconfirmed);
  return [hasState && element("p", state), unused, canConfirm && confirmationControls(security)];
}

/** @param {import("./security.js").Security} security */
function confirmationControls({ client, own, finish }) {
  /** @param {{code: string}} values The whole link works too. */
  async function submit({ code }) {
    await confirmAddress(client, code.trim().replace(/^.*#confirm=/, ""));
    await finish(t("Your address is confirmed."));
  }
  async function sendCode() {
    await client.account.sendEmailCode();
    await finish(t("Another code is on its way."));
  }
  const address = isolated(own.unconfirmed_email);
  const typing = { autocomplete: "off", autocapitalize: "none", spellcheck: "false", dir: "ltr" };
  const hint = t("Open the link in the mail, or paste its code here.");
  const again = actionButton(t("Send another code"), sendCode, "plain", {});
  return form(
    { submit, words: confirmationRefusals() },
    element("p", t("{address} is not confirmed yet.", { address })),
    field(t("Code from the mail"), { name: "code", required: true, hint, ...typing }),
    element("div.buttons", element("button.primary", t("Confirm")), again),
  );
}

/**
 * Follows the link of the mail.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {string} code
 */
export function openConfirmation(client, code) {
  async function confirm() {
    await confirmAddress(client, code).catch((error) => {
      throw Object.assign(error, { explanation: explain(error, confirmationRefusals()) });
    });
    return [element("p", t("Your address is confirmed."))];
  }
  const outcome = element("div", { "aria-live": "polite" }, loading(confirm));
  return openDialog(t("E-mail address"), outcome);
}

/** @type {(client: import("../client.js").RookeryClient, code: string) => Promise<void>} */
function confirmAddress(client, code) {
  return changeOwnAccount(client, () => client.account.confirmEmail(code));
}

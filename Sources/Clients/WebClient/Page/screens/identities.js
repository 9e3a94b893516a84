// The providers that are linked to the account, and its password as one more way to log in.
import { element } from "../page/elements.js";
import { actionButton } from "../page/forms.js";
import { isolated } from "../page/names.js";
import { explain } from "../page/refusals.js";
import { t } from "../page/texts.js";
import { calendarDate } from "../page/times.js";
import { dangerButton } from "./controls.js";
import { withProof, withProofFirst } from "./proof.js";
import { visitProvider } from "./providers.js";

/** @typedef {{id: string, issuer?: string, linked?: number}} LinkedIdentity */

const linkingRefusals = () => ({
  name_taken: t("This log-in belongs to an account already."),
  wrong_credentials: t("The provider's answer was refused. Try again."),
});

/**
 * @param {import("./security.js").Security} security
 * @param {LinkedIdentity[]} identities
 */
export function identityControls({ client, own, ways, finish }, identities) {
  const hasPassword = own.password !== false;

  /** @param {LinkedIdentity} identity */
  function row({ id, issuer, linked }) {
    async function unlink() {
      await withProof(client, (proof) => client.account.unlink(id, proof));
      await finish(t("{name} is no longer linked.", { name }));
    }
    const title = ways.providers.find((provider) => provider.name === issuer)?.title;
    const name = isolated(title ?? issuer ?? t("Unnamed app"));
    const since = linked && element("small", t("Since {time}", { time: calendarDate(linked) }));
    const isLast = !hasPassword && identities.length === 1;
    const control = !isLast && actionButton(t("Unlink"), unlink, "plain", {});
    if (control) control.ariaLabel = `${t("Unlink")}: ${name}`;
    return element("div.row", element("span.lines", element("b.line", name), since), control);
  }

  /** @param {import("./providers.js").Provider} provider */
  function linkButton(provider) {
    const visit = () => visitProvider(provider, { purpose: "link", user: client.user });
    return actionButton(t("Link {name}", { name: provider.title }), visit, "plain", {});
  }

  async function removePassword() {
    await withProof(client, (proof) => client.account.removePassword(proof));
    // The question closes first, so the outcome appears in the dialog below it.
    finish(t("Your password is turned off."));
  }

  const consequence = t("You can then log in only through what is linked here.");
  const removal = dangerButton(t("Turn off the password"), consequence, removePassword);
  const canRemove = hasPassword && identities.length > 0;
  return [
    identities.map(row),
    !hasPassword && element("small", t("This account has no password.")),
    element("div.buttons", ways.providers.map(linkButton), canRemove && removal),
  ];
}

/**
 * Resolves to a sentence about the result.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {import("./providers.js").Provider} provider
 * @param {import("../client/own-account.js").Identity} identity
 */
export async function linkIdentity(client, provider, identity) {
  // An authorization code works once, so a first attempt without proof could waste it.
  const prove = identity.exchange ? withProofFirst : withProof;
  await prove(client, (proof) => client.account.link(identity, proof)).catch((error) => {
    throw Object.assign(error, { explanation: explain(error, linkingRefusals()) });
  });
  return t("{name} is linked.", { name: provider.title });
}

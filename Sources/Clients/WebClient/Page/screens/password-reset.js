// The two forms for a forgotten password.
import { element } from "../page/elements.js";
import { form } from "../page/forms.js";
import { accountNameField, passwordControls } from "../page/login.js";
import { passwordRule } from "../page/refusals.js";
import { replaceAddress } from "../page/steps.js";
import { t } from "../page/texts.js";

/**
 * @param {import("../client/log-ins.js").LogIns} logIns
 * @param {{value?: string, hint?: string | false}} attributes Of the field for the name.
 */
export function resetRequestForm(logIns, attributes) {
  /** @param {{name: string}} values */
  async function submit({ name }) {
    await logIns.requestReset(name.trim());
    return t("If this account has an e-mail address, a link is on its way.");
  }
  const send = element("button.primary", t("Send me a link"));
  return form({ submit }, accountNameField(attributes), send);
}

/**
 * Sets the password and logs in with it. A second factor adds its field after the first step.
 *
 * @param {import("../client/log-ins.js").LogIns} logIns
 * @param {{name: string, code: string}} link
 * @param {{enter: (credentials: object) => Promise<void>, giveUp: (error: Error) => void}} next
 */
export function resetForm(logIns, { name, code }, { enter, giveUp }) {
  /** @param {{password: string, otp?: string}} values */
  async function submit({ password, otp }) {
    const input = content.elements.password;
    if (!input.readOnly) await logIns.reset({ name, code, password });
    // The code is used up, so the password cannot change again.
    input.readOnly = true;
    replaceAddress("#/");
    await enter({ name, password, otp }).catch((error) => {
      if (error.field === "otp") throw error;
      giveUp(error);
    });
  }
  const words = { wrong_credentials: t("This link is no longer valid. Ask for a new one.") };
  const content = form(
    { submit, words },
    accountNameField({ value: name, readonly: true }),
    passwordControls(t("New password"), { autocomplete: "new-password", hint: passwordRule() }),
    element("button.primary", t("Save and log in")),
  );
  return content;
}

// Turns the codes of an authenticator app on and off.
import { element } from "../page/elements.js";
import { actionButton, button, form, otpField } from "../page/forms.js";
import { t } from "../page/texts.js";
import { saveFile } from "./downloads.js";
import { copyText, openDialog } from "./modals.js";
import { withProof } from "./proof.js";
import { encodeQRCode } from "./qr-code.js";

/** Fits a phone of 320 pixels. */
const QR_PIXELS_MAXIMUM = 264;
const QR_QUIET_MODULES = 4;

/** @param {import("./security.js").Security} security */
export function secondFactorControls(security) {
  const { client, own, finish } = security;
  async function turnOff() {
    await withProof(client, (proof) => client.account.disableTOTP(proof));
    await finish(t("The second factor is off."));
  }
  if (!own.totp) {
    return [
      element("p", t("A log-in with your password can also need a code from your phone.")),
      element("div.buttons", actionButton(t("Set up"), () => setUpFactor(security), "plain", {})),
    ];
  }
  const count = own.recovery_codes_left ?? 0;
  return [
    element("p", t("The second factor is on.")),
    element("p", t("Recovery codes left: {count}", { count })),
    element("small", t("For new recovery codes, turn it off and set it up again.")),
    element("div.buttons", actionButton(t("Turn off"), turnOff, "plain.danger", {})),
  ];
}

/** @param {import("./security.js").Security} security */
async function setUpFactor({ client, finish }) {
  /** @type {import("./proof.js").Proof | undefined} Both steps need it, and she types it once. */
  let given;
  const { secret, uri } = await withProof(client, (proof) => {
    given = proof;
    return client.account.beginTOTP(proof);
  });
  /** @param {{otp: string}} values */
  async function submit({ otp }) {
    const codes = await withProof(client, (proof = given) => client.account.enableTOTP(otp, proof));
    dialog.close();
    showRecoveryCodes(codes).addEventListener("close", () => finish(t("The second factor is on.")));
  }
  const content = form(
    { submit },
    element("p", t("Scan this with an authenticator app, or type the key into it.")),
    qrPicture(uri),
    element("code.secret", { dir: "ltr" }, secret.replace(/.{4}(?=.)/g, "$& ")),
    element("div.buttons", button(t("Copy the key"), () => copyText(secret))),
    otpField({ hint: t("The six digits that the app shows now."), inputmode: "numeric" }),
    element("p", t("This ends your other log-ins. Apps that ask for no code cannot log in then.")),
    element("div.buttons", element("button.primary", t("Turn on"))),
  );
  const dialog = openDialog(t("Second factor"), content);
}

/** @param {string} text Is drawn black on white in both schemes, which all scanners read. */
function qrPicture(text) {
  const modules = encodeQRCode(text);
  if (!modules) return undefined;
  const count = modules.length + 2 * QR_QUIET_MODULES;
  const scale = Math.floor(QR_PIXELS_MAXIMUM / count);
  const size = { width: count * scale, height: count * scale };
  const canvas = element("canvas.qr", { role: "img", "aria-label": t("QR code"), ...size });
  const pen = canvas.getContext("2d");
  pen.scale(scale, scale);
  pen.fillStyle = "white";
  pen.fillRect(0, 0, count, count);
  pen.translate(QR_QUIET_MODULES, QR_QUIET_MODULES);
  pen.fillStyle = "black";
  modules.forEach((line, y) => line.forEach((isDark, x) => isDark && pen.fillRect(x, y, 1, 1)));
  return canvas;
}

/** @param {string[]} codes */
function showRecoveryCodes(codes) {
  const text = `${codes.join("\n")}\n`;
  const file = URL.createObjectURL(new Blob([text], { type: "text/plain" }));
  const dialog = openDialog(
    t("Recovery codes"),
    element("p", t("Each logs you in once without your phone. You see them only now.")),
    element("ul.secret", { dir: "ltr" }, codes.map((code) => element("li", code))),
    element(
      "div.buttons",
      button(t("Copy the codes"), () => copyText(text)),
      button(t("Save as a file"), () => saveFile(file, "rookery-recovery-codes.txt")),
      button(t("I have kept them"), () => dialog.close(), "primary"),
    ),
  );
  // A click beside the dialog must not cost her the codes.
  dialog.setAttribute("closedby", "closerequest");
  dialog.addEventListener("close", () => URL.revokeObjectURL(file));
  return dialog;
}

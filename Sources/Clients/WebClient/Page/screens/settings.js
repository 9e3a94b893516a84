import { userLook } from "../page/avatars.js";
import { element } from "../page/elements.js";
import { field, form, loading, section } from "../page/forms.js";
import { emailField } from "../page/login.js";
import { handleOf } from "../page/names.js";
import { applyAppearance, preference, setPreference } from "../page/preferences.js";
import { passwordRule } from "../page/refusals.js";
import { LANGUAGES, pageLanguage, t } from "../page/texts.js";
import { clusterWays, unlessConfined } from "../page/ways.js";
import { changeOwnAccount } from "./account-notice.js";
import { toggle } from "./controls.js";
import { deviceList } from "./devices.js";
import { confirmAction, openDialog } from "./modals.js";
import { alertControls } from "./offer.js";
import { dangerRow, optionContent, optionRow } from "./option-rows.js";
import { pictureChoice } from "./portraits.js";
import { openAccountDeletion, openUploads, privacyControls } from "./privacy.js";
import { announceProfile } from "./profiles.js";
import { withProofFirst } from "./proof.js";
import { openSecurity } from "./security.js";
import { openShortcuts } from "./shortcuts.js";

export function openSettings(client) {
  const passwordChange =
    optionRow("lock", t("Change password"), () => openPasswordChange(client));
  const profile = loading(async () => {
    const [own, ways] = await Promise.all([client.account.fetch(), clusterWays(client)]);
    passwordChange.hidden = own.password === false;
    return profileControls(client, own, ways);
  });
  const deletion = dangerRow("bin", t("Delete account"), () => openAccountDeletion(client));
  const accountRows = [
    optionRow("shield", t("Log-ins and security"), () => openSecurity(client)),
    passwordChange,
    optionRow("file", t("Your uploads"), () => openUploads(client)),
    optionRow("leave", t("Log out"), () => logOut(client)),
    unlessConfined(client, deletion),
  ];
  const shortcuts = optionRow("keyboard", t("Keyboard shortcuts"), openShortcuts);
  const dialog = openDialog(
    t("Settings"),
    section(t("Profile"), profile),
    section(t("Privacy"), loading(() => privacyControls(client))),
    section(t("This browser"), lookControls(), alertControls(client), shortcuts),
    section(t("Devices"), deviceList(client)),
    section(t("Account"), accountRows),
  );
  dialog.classList.add("settings");
}

function profileControls(client, own, ways) {
  const isEditable = ways.reach !== "shared_chat";
  const change = (changes) => client.people.changeOwn(changes).then(() => announceProfile(client));
  async function submit({ status, email: typed, ...changes }) {
    const email = typed.trim();
    if (email !== (own.email ?? "").trim()) {
      await withProofFirst(client, (proof) => client.account.changeEmail(email, proof));
      own.email = email;
    }
    const newStatus = status ? { ...own.status, text: status } : {};
    if (isEditable) await change({ ...changes, status: newStatus });
    return t("Saved.");
  }
  const name = handleOf(client, client.user);
  const hint = name && t("People find you as {name}.", { name });
  const changeReceipts = (receipts) => client.people.changeOwn({ receipts });
  const look = () => ({ ...userLook(client, client.user), isOnline: false });
  return [
    isEditable && pictureChoice(client, look, (id) => change({ avatar: id })),
    form(
      { submit },
      isEditable && [
        field(t("Display name"), { name: "display_name", value: own.display_name, hint }),
        field(t("Status"), { name: "status", value: own.status?.text }),
        field(t("About you"), { name: "about", value: own.about }),
      ],
      emailField(ways, own.email),
      element("div.buttons", element("button.primary", t("Save"))),
    ),
    toggle(t("Send and see read receipts"), own.receipts !== false, changeReceipts, "sent"),
  ].filter(Boolean);
}

/** A list for a preference of this browser. `choices` has the text for each value. */
function preferenceChoice(label, name, choices, apply) {
  const option = ([value, text]) => element("option", { value }, text);
  const select = element("select", Object.entries({ system: t("System"), ...choices }).map(option));
  select.value = preference(name) ?? "system";
  select.onchange = () => {
    setPreference(name, select.value);
    apply();
  };
  return element("label.row.option", label, select);
}

function lookControls() {
  const schemes = { light: t("Light"), dark: t("Dark") };
  const appearance = optionContent("contrast", t("Appearance"));
  const language = optionContent("globe", t("Language"));
  return [
    preferenceChoice(appearance, "appearance", schemes, applyAppearance),
    preferenceChoice(language, "language", LANGUAGES, () => location.reload()),
    pageLanguage !== "en" && element("small", t("A language model has translated these texts.")),
  ];
}

function openPasswordChange(client) {
  async function submit(passwords, pressed) {
    await changeOwnAccount(client, () => client.account.changePassword(passwords));
    pressed.form.reset();
    return t("Changed. Your other devices are logged out.");
  }
  const secret = (name, autocomplete) => ({ name, autocomplete, type: "password", required: true });
  const words = { wrong_credentials: t("This is not your current password.") };
  const content = form(
    { submit, words, fieldOf: { wrong_credentials: "old" } },
    field(t("Current password"), { ...secret("old", "current-password"), autofocus: true }),
    field(t("New password"), { ...secret("new", "new-password"), hint: passwordRule() }),
    element("div.buttons", element("button.primary", t("Change password"))),
  );
  openDialog(t("Password"), content);
}

function logOut(client) {
  const count = client.outbox.list().length;
  const locally = !client.isOnline;
  const warnings = [
    count > 0 &&
      t("This deletes {count} unsent message.|This deletes {count} unsent messages.", { count }),
    locally &&
      t("Without a connection, this device keeps its access until you remove it elsewhere."),
  ].filter(Boolean);
  if (warnings.length === 0) return client.logOut();
  return confirmAction(t("Log out"), warnings.join(" "), () => client.logOut({ locally }));
}

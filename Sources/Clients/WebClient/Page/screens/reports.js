import { showToast } from "../page/dialogs.js";
import { element } from "../page/elements.js";
import { field, form } from "../page/forms.js";
import { t } from "../page/texts.js";
import { choiceField } from "./controls.js";
import { openDialog } from "./modals.js";

const reportReasons = () => [
  ["spam", t("Spam")],
  ["harassment", t("Harassment")],
  ["illegal", t("Illegal content")],
  ["other", t("Something else")],
];

/** `subject` is `{chat, seq}` or `{user}`, and `name` says it in words. */
export function openReport(client, name, subject) {
  async function submit({ reason, text }) {
    await client.report({ ...subject, reason, text: text.trim() || undefined });
    dialog.close();
    showToast(t("Reported"));
  }
  const receiver = subject.seq
    ? t("The report goes to the operator of this server, with a copy of the message.")
    : t("The report goes to the operator of this server.");
  const content = form(
    { submit, words: { limit_reached: t("You have sent many reports. Try again tomorrow.") } },
    element("small", receiver),
    choiceField(t("Reason"), { name: "reason", autofocus: true }, reportReasons()),
    field(t("Details"), { name: "text", autocomplete: "off", hint: t("Optional.") }),
    element("div.buttons", element("button.primary", t("Send report"))),
  );
  const dialog = openDialog(t("Report {name}", { name }), content);
}

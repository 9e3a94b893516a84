import { element } from "../page/elements.js";
import { t } from "../page/texts.js";
import { openDialog } from "./modals.js";

const shortcutRows = () => [
  [t("Ctrl K"), t("Search")],
  ["Alt ↑ ↓", t("Previous or next chat")],
  ["Alt Shift ↑ ↓", t("Previous or next unread chat")],
  ["Enter", t("Send")],
  ["Shift Enter", t("New line")],
  ["↑", t("In the empty field: edit your last message")],
  ["Shift Tab", t("From the field to the messages")],
  ["↑ ↓", t("Walk through messages, chats and results")],
  ["R", t("Reply to the message")],
  ["T", t("Reply in thread")],
  ["E", t("Edit the message")],
  ["+", t("React to the message")],
  ["-", t("As an admin: remove reactions to the message")],
  ["P", t("Pin or unpin the message")],
  ["Delete", t("Delete the message for everybody")],
  ["!", t("Report the message")],
  ["M", t("All actions of the message")],
  ["F", t("Forward")],
  ["C", t("Copy the text of the message")],
  ["L", t("Copy the link to the message")],
  ["U", t("Show profile")],
  ["I", t("Who has read your message")],
  ["Esc", t("Close")],
  ["?", t("This list")],
];

export function openShortcuts() {
  /** @param {string[]} shortcut */
  const row = ([keys, effect]) => [element("dt", element("kbd", keys)), element("dd", effect)];
  openDialog(t("Keyboard shortcuts"), element("dl.shortcuts", shortcutRows().map(row)));
}

// The dialog that lets the messages of a chat expire.
import { element } from "../page/elements.js";
import { form } from "../page/forms.js";
import { t } from "../page/texts.js";
import { duration } from "../page/times.js";
import { choiceField } from "./controls.js";
import { openDialog } from "./modals.js";

const LIFETIME_SECONDS = [0, 30, 300, 3600, ...[1, 7, 30, 90].map((days) => days * 86_400)];

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {string} chat
 */
export function openLifetime({ chats }, chat) {
  const before = chats.get(chat)?.expire_s ?? 0;
  const choices = [...new Set([...LIFETIME_SECONDS, before])]
    .sort((left, right) => left - right)
    .map((seconds) => [seconds, seconds ? duration(seconds) : t("Off")]);
  /** @param {Record<string, string>} values */
  async function submit(values) {
    const seconds = Number(values.expire_s);
    if (seconds !== before) await chats.setExpiry(chat, seconds);
    dialog.close();
  }
  const hint = t(
    "New messages disappear for everybody after this time. Earlier ones stay as they are. " +
      "People can still copy what they see.",
  );
  const attributes = { name: "expire_s", autofocus: true, hint };
  const choice = choiceField(t("Keep new messages for"), attributes, choices, before);
  const save = element("div.buttons", element("button.primary", t("Save")));
  const dialog = openDialog(t("Disappearing messages"), form({ submit }, choice, save));
}

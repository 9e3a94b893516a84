import { element } from "../page/elements.js";
import { actionButton } from "../page/forms.js";
import { describeMissingText } from "../page/names.js";
import { t } from "../page/texts.js";
import { openDialog } from "./modals.js";

/**
 * Shows refused messages whose chat the user has left.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {{content: {text?: string}}[]} messages
 */
export function openUnsent({ outbox }, messages) {
  async function discard() {
    await Promise.all(messages.map((message) => outbox.discard(message)));
    dialog.close();
  }
  const texts = messages.map(({ content }) => describeMissingText(content) ?? content.text);
  const dialog = openDialog(
    t("Not sent"),
    element("small", t("You are no longer in the chat. Copy what you want to keep.")),
    texts.map((text) => element("p.text", { dir: "auto" }, text)),
    element("div.buttons", actionButton(t("Delete"), discard, "plain.danger")),
  );
}

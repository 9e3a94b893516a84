// Sends a copy of a message to another chat. It names no author, since anybody could claim one.
import { card, chatLook } from "../page/avatars.js";
import { showToast } from "../page/dialogs.js";
import { element, fill, isTouchScreen, walkByKey } from "../page/elements.js";
import { actionButton, field } from "../page/forms.js";
import { chatTitle, handleOf, partnerOf } from "../page/names.js";
import { includesText } from "../page/picker.js";
import { t } from "../page/texts.js";
import { openDialog } from "./modals.js";

const FORWARDING_CHOICES_MAXIMUM = 30;

/**
 * @param {{client: import("../client.js").RookeryClient, timeline: any}} context
 * @param {{seq: number}} message
 */
export function openForwarding({ client, timeline }, { seq }) {
  /** @param {{chat: string}} row */
  async function forward(row) {
    const entry = await timeline.entry(seq);
    if (!entry || entry.deleted) throw Object.assign(new Error("gone"), { code: "not_found" });
    const { text = "", attachments } = entry;
    const data = { forwarded: true, files: attachments && entry.data?.files };
    await client.send(row.chat, text, { attachments, data });
    dialog.close();
    showToast(t("Forwarding to {name}", { name: chatTitle(client, row) }), 3000);
  }

  /** @param {string} words */
  function draw(words) {
    /** @type {{chat: string, request?: boolean, sealed?: boolean, frozen?: boolean}[]} */
    const rows = client.chats.list() ?? [];
    const handle = (row = {}) => partnerOf(row) && handleOf(client, partnerOf(row));
    const choices = rows
      .filter((row) => !row.request && !row.sealed && !row.frozen)
      .filter((row) => includesText([chatTitle(client, row), handle(row)], words))
      .slice(0, FORWARDING_CHOICES_MAXIMUM)
      .map((row) => {
        return actionButton(card(chatLook(client, row), handle(row)), () => forward(row), "row");
      });
    fill(list, choices.length > 0 ? choices : element("p.quiet", t("Nothing found")));
  }

  /** @param {KeyboardEvent} event */
  const onkeydown = (event) => walkByKey(event, [...list.children]);
  const list = element("div", { onkeydown });
  /** @param {{target: HTMLInputElement}} event */
  const oninput = ({ target }) => draw(target.value.trim());
  const search = field(t("Find a chat"), { oninput, autofocus: !isTouchScreen() });
  const dialog = openDialog(t("Forward"), search, list);
  draw("");
}

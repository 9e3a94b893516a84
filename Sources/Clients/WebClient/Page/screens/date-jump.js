// Finds the messages of a day. The protocol has no call for that, but times in a chat never fall.
import { element } from "../page/elements.js";
import { field, form } from "../page/forms.js";
import { goTo } from "../page/routes.js";
import { t } from "../page/texts.js";
import { openDialog } from "./modals.js";

/** Without a limit, browsers take years of six digits. */
export const DATE_INPUT = { type: "date", max: "9999-12-31" };

/** @param {string} date Such as "2024-05-12". Returns its start in the user's time zone. */
export function startOfDate(date, daysLater = 0) {
  const day = new Date(`${date}T12:00`);
  day.setDate(day.getDate() + daysLater);
  return day.setHours(0, 0, 0, 0);
}

/**
 * Resolves to the `seq` of the first message at or after `time`, if there is one. It bisects the
 * chat, which takes 20 requests for a million entries.
 *
 * @type {(client: any, chat: string, time: number) => Promise<number | undefined>}
 */
export async function firstMessageSince(client, chat, time) {
  let { hidden_through: low = 0, head: high = 0 } = client.chats.get(chat) ?? {};
  let found;
  while (low < high) {
    const after = Math.floor((low + high) / 2);
    const [message] = await client.messages.list(chat, { after, limit: 1 });
    if ((message?.written ?? message?.time) < time) low = message.seq;
    else [high, found] = [after, message?.seq];
  }
  return found;
}

/** @type {(client: any, chat: string) => void} */
export function openDateJump(client, chat) {
  /** @param {{date: string}} values */
  async function submit({ date }) {
    const seq = await firstMessageSince(client, chat, startOfDate(date));
    if (!seq) return t("There are no messages on or after this date.");
    // The user may have closed the dialog to cancel.
    if (dialog.open) goTo(chat, seq);
    dialog.close();
    return "";
  }
  const date = field(t("Date"), { ...DATE_INPUT, name: "date", required: true, autofocus: true });
  const jump = element("div.buttons", element("button.primary", t("Jump")));
  const dialog = openDialog(t("Jump to date"), form({ submit }, date, jump));
  dialog.classList.add("date-jump");
}

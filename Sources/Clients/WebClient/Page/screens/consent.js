// What a user answers to somebody who has begun a chat with her, or added her to a group.
import { element } from "../page/elements.js";
import { actionButton } from "../page/forms.js";
import { fullName, handleOf } from "../page/names.js";
import { goTo } from "../page/routes.js";
import { t } from "../page/texts.js";
import { dangerButton } from "./controls.js";
import { acceptAndAnnounce } from "./profiles.js";

export const blockConsequence = () =>
  t("This person can no longer write to you. Their requests are declined.");

/**
 * Who asks, and the buttons that answer.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {{chat: string, kind: string, requested_by?: string}} row A request or a declined chat.
 */
export function requestControls(client, { chat, kind, requested_by: sender }) {
  const accept = actionButton(t("Accept"), () => acceptAndAnnounce(client, chat), "primary");
  if (!sender) return [element("p", t("You declined this chat.")), element("div.buttons", accept)];
  const account = handleOf(client, sender);
  // Anybody can choose any display name.
  const name = [fullName(client, sender), account && `(${account})`].filter(Boolean).join(" ");
  const wish = kind === "group" ? t("added you to this group") : t("wants to chat with you");
  const decline = actionButton(t("Decline"), () => client.chats.decline(chat).then(() => goTo()));
  const block = dangerButton(t("Block"), blockConsequence(), () => blockUser(client, sender));
  return [
    element("p", { role: "status" }, element("b", name), ` ${wish}.`),
    element("small", t("Nobody sees that you have read this until you accept or answer.")),
    element("div.buttons", accept, decline, block),
  ];
}

/**
 * Blocks a user, and declines all his requests.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {string} user
 */
export async function blockUser(client, user) {
  await client.contacts.block(user);
  if (!client.chats.hasRequestFrom(user)) return;
  await client.chats.declineAll(user);
  goTo();
}

// The dialogs in which admins lift bans, and remove messages and reactions.
import { userCard } from "../page/avatars.js";
import { showToast } from "../page/dialogs.js";
import { element } from "../page/elements.js";
import { actionButton, button, loading } from "../page/forms.js";
import { iconButton } from "../page/icons.js";
import { fullName, reactionName } from "../page/names.js";
import { t } from "../page/texts.js";
import { calendarDate } from "../page/times.js";
import { removalList } from "./lists.js";
import { openDialog } from "./modals.js";

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {string} chat
 */
export function openBans(client, chat) {
  /** @param {{user: string, time?: number}} ban */
  function item({ user, time }) {
    const name = fullName(client, user);
    const onclick = () => offerMessageRemoval(client, chat, user);
    const label = t("Delete the messages of {name}", { name });
    const removal = iconButton("bin", label, { onclick });
    const content = [userCard(client, user, time && calendarDate(time)), removal];
    return { content, name, remove: () => client.groups.liftBan(chat, user) };
  }
  const texts = { label: t("Lift ban"), empty: t("Nobody is banned.") };
  const list = async () => [removalList((await client.groups.bans(chat)).map(item), texts)];
  const effect = element("small", t("No link lets these people into the group."));
  openDialog(t("Bans"), effect, loading(list));
}

/**
 * Asks whether the messages of a banned user should go too.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {string} chat
 * @param {string} user
 */
export function offerMessageRemoval(client, chat, user) {
  async function remove() {
    await client.messages.deleteAllFrom(chat, user);
    dialog.close();
    showToast(t("The messages are deleted."), 3000);
  }
  const name = fullName(client, user);
  const keep = button(t("Keep them"), () => dialog.close());
  const consequence = t("All messages and reactions of {name} disappear for everybody.", { name });
  const dialog = openDialog(
    t("Delete the messages too?"),
    element("p", consequence),
    element("div.buttons", keep, actionButton(t("Delete them"), remove, "plain.danger")),
  );
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {{reactions: {emoji: string, count: number, users: string[]}[]}} message
 */
export function openReactionRemoval(client, message) {
  const items = message.reactions.flatMap(({ emoji, users }) =>
    users.map((user) => ({
      content: [userCard(client, user), element("bdi.line", reactionName(emoji))],
      name: t("{emoji} of {name}", { emoji: reactionName(emoji), name: fullName(client, user) }),
      remove: () => client.messages.removeReaction(message, emoji, user),
    })),
  );
  const isPartial = message.reactions.some(({ count, users }) => count > users.length);
  const hint = isPartial && element("small", t("The list has ten people for each emoji at most."));
  const list = removalList(items, { label: t("Remove"), empty: t("None is left here.") });
  openDialog(t("Reactions"), hint, list);
}

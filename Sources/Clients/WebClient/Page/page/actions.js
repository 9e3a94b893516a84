// What a user can do with a message.
import { showFailure } from "./dialogs.js";
import { withScreens } from "./loader.js";
import { addressOf, fullAddress } from "./routes.js";
import { isAdminOf, isFrozen, writingLimit } from "./rules.js";
import { t } from "./texts.js";

/** The actions that the user has the right to, as `{key, icon, label, run(point), isTool}`. */
export function messageActions(context, message) {
  const { client, timeline, hides } = context;
  const { chat, seq, isOwn, deleted } = message;
  const action = (key, name, label, work, isTool = false) => {
    return { key, icon: name, label, isTool, run: (point) => showFailure(() => work(point)) };
  };
  const isOpen = !isFrozen(client, chat);
  const thread = context.openThread && !message.thread &&
    ((isOpen && !deleted) || message.replies) &&
    !hides("threads") &&
    action("T", "thread", t("Reply in thread"), () => context.openThread(seq), true);
  if (message.unsent || message.isPartial) return [];
  if (deleted) return thread ? [thread] : [];
  const isAdmin = isAdminOf(client, chat);
  const isDirect = client.chats.get(chat)?.kind === "direct";
  const isPinned = client.properties.get(chat).pins.includes(seq);
  const react = (at) => withScreens((screens) => screens.openReactionChoice(client, message, at));
  const mayEdit = isOwn && !writingLimit(client, chat).isBlocked;
  const moderate = () => withScreens((screens) => screens.openReactionRemoval(client, message));
  const report = () =>
    withScreens((screens) => screens.openReport(client, t("this message"), { chat, seq }));
  const forward = () => withScreens((screens) => screens.openForwarding(context, message));
  const pin = () => client.messages.pin(message, !isPinned);
  const copyText = (text) => withScreens((screens) => screens.copyText(text));
  const copy = async () => copyText(await wholeText(timeline, message));
  const erase = () => withScreens((screens) => screens.openMessageDeletion(client, message));
  const readers = () => withScreens((screens) => screens.openReaders(client, message));
  return [
    isOpen && !hides("reactions") && action("+", "emoji", t("React"), react, true),
    isOpen && action("R", "reply", t("Reply"), () => context.reply(message), true),
    thread,
    mayEdit && action("E", "pen", t("Edit"), () => context.edit(message)),
    (isAdmin || isDirect) && action("P", "pinned", isPinned ? t("Unpin") : t("Pin"), pin),
    !hides("forward") && action("F", "forward", t("Forward"), forward),
    action("C", "copy", t("Copy text"), copy),
    !hides("links") &&
      action("L", "link", t("Copy link"), () => copyText(fullAddress(addressOf(chat, seq)))),
    isOwn && !isDirect && action("I", "delivered", t("Read by"), readers),
    !isOwn && action("U", "person", t("Show profile"), () => showProfile(context, message.from)),
    isAdmin && message.reactions?.length > 0 && !hides("reactions") &&
      action("-", "emoji", t("Remove reactions"), moderate),
    isOpen && (isOwn || isAdmin) && action("Delete", "bin", t("Delete"), erase),
    !isOwn && action("!", "flag", t("Report"), report),
  ].filter(Boolean);
}

/** @type {(context: any, user: string) => unknown} */
export function showProfile({ client, timeline, members }, user) {
  return withScreens((screens) => screens.openProfile(client, user, timeline.chat, members?.list));
}

/** A long message arrives as a preview. */
export async function wholeText(timeline, { more, seq, text }) {
  return (more ? (await timeline.entry(seq))?.text : text) ?? "";
}

// What the admins and the owner of a group can do with a member.
import { closeDialogs } from "../page/dialogs.js";
import { element } from "../page/elements.js";
import { form } from "../page/forms.js";
import { fullName } from "../page/names.js";
import { t } from "../page/texts.js";
import { dateAndTime, duration } from "../page/times.js";
import { choiceField } from "./controls.js";
import { confirmAction, openDialog } from "./modals.js";
import { offerMessageRemoval } from "./moderation.js";
import { dangerRow, factRow, optionRow } from "./option-rows.js";

const SILENCE_SECONDS = [600, 3600, 86_400, 604_800];

/**
 * The rows for the actions that the user's own role allows.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {string} chat
 * @param {import("../page/roster.js").Member} member
 */
export function memberRows(client, chat, { user, role, silenced_until = 0 }) {
  const { chats, groups } = client;
  /** @param {string} next */
  const assign = (next) => () => chats.setMember(chat, user, next).then(() => closeDialogs());
  const transfer = () => confirmAction(t("Make owner"), t("You become an admin."), assign("owner"));
  const remove = () => chats.removeMember(chat, user).then(() => closeDialogs());
  const endSilence = () => groups.silence(chat, user, 0).then(() => closeDialogs());
  async function ban() {
    await groups.ban(chat, user);
    closeDialogs();
    offerMessageRemoval(client, chat, user);
  }
  const ownRole = chats.get(chat)?.role;
  const mayRemove = ownRole === "owner" || (ownRole === "admin" && role === "member");
  const time = silenced_until > client.time && dateAndTime(silenced_until);
  return [
    time && factRow("waiting", t("Silenced until {time}.", { time })),
    ownRole === "owner" && [
      role === "admin"
        ? optionRow("person", t("Make member"), assign("member"))
        : optionRow("shield", t("Make admin"), assign("admin")),
      optionRow("crown", t("Make owner"), transfer),
    ],
    mayRemove && time && optionRow("sound", t("End silence"), endSilence),
    mayRemove && !time && role === "member" &&
      optionRow("muted", t("Silence"), () => openSilence(client, chat, user)),
    mayRemove && dangerRow("removePerson", t("Remove from group"), remove),
    mayRemove &&
      dangerRow("lock", t("Ban"), ban, t("This person leaves, and no link lets them back.")),
  ];
}

/** @type {(client: import("../client.js").RookeryClient, chat: string, user: string) => void} */
function openSilence(client, chat, user) {
  /** @param {{seconds: string}} values */
  async function submit({ seconds }) {
    await client.groups.silence(chat, user, client.time + 1000 * Number(seconds));
    closeDialogs();
  }
  const choices = SILENCE_SECONDS.map((seconds) => [seconds, duration(seconds)]);
  const content = form(
    { submit },
    choiceField(t("Cannot write for"), { name: "seconds", autofocus: true }, choices, 3600),
    element("div.buttons", element("button.primary", t("Silence"))),
  );
  openDialog(t("Silence {name}", { name: fullName(client, user) }), content);
}

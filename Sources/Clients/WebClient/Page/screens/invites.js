import { avatar, pictureLook, toneOf } from "../page/avatars.js";
import { element, fill } from "../page/elements.js";
import { actionButton, button, form, loading, problem } from "../page/forms.js";
import { isolated } from "../page/names.js";
import { explain } from "../page/refusals.js";
import { fullAddress, goTo, linkedTitle } from "../page/routes.js";
import { t } from "../page/texts.js";
import { dateAndTime, duration } from "../page/times.js";
import { choiceField } from "./controls.js";
import { copyText, openDialog } from "./modals.js";

const INVITE_SECONDS = [3600, 86_400, 604_800];
const SHARED_INVITE_MILLISECONDS = 7 * 86_400_000;
const INVITE_USES = [1, 10, 100];
const linkRefusals = () => ({
  not_allowed: t("You cannot make links. This server may let only its app add people."),
  limit_reached: t("This group has too many links. Revoke one first."),
});
const joinRefusals = () => ({
  not_found: t("This link is no longer valid. Ask an admin of the group for a new one."),
  not_allowed: t("You cannot join this group."),
  limit_reached: t("The group is full, or you have too many chats."),
});

/** The title greets those who have no account yet, and so cannot ask the cluster for it. */
function addressOfInvite(invite, title = "") {
  return `#/join/${invite}${title && `?${new URLSearchParams({ group: linkedTitle(title) })}`}`;
}

function inviteLink(client, chat, invite) {
  return fullAddress(addressOfInvite(invite, client.chats.get(chat)?.title));
}

/** Shows a link that is ready to send: a recent one, or a new one for a week. */
export function shareInvite(client, chat) {
  async function findInvite() {
    const expires = client.time + SHARED_INVITE_MILLISECONDS;
    const isRecent = (old) => !old.uses && old.expires > expires - SHARED_INVITE_MILLISECONDS / 2;
    const recent = (await client.groups.invites(chat)).find(isRecent);
    return recent ?? { invite: await client.groups.createInvite(chat, { expires }), expires };
  }

  async function controls() {
    const { invite, expires } = await findInvite();
    const url = inviteLink(client, chat, invite);
    const copy = button(t("Copy link"), () => copyText(url), "primary");
    const share = () => navigator.share({ url }).catch((error) => {
      // The user has closed the system's dialog.
      if (error.name !== "AbortError") throw error;
    });
    const time = dateAndTime(expires);
    requestAnimationFrame(() => copy.focus());
    return [
      element("p", t("Everybody with this link can join until {time}.", { time })),
      element("code.address", { dir: "ltr" }, url),
      element("div.buttons", copy, navigator.share && actionButton(t("Share"), share)),
    ];
  }

  openDialog(t("Invite people"), loading(controls));
}

/** The dialog in which admins make, copy and revoke the links to a group. */
export function openInvites(client, chat) {
  const list = element("div", { tabindex: -1 });
  const reload = () => fill(list, loading(rows));

  async function rows() {
    const invites = await client.groups.invites(chat);
    return invites.length > 0 ? invites.map(row) : [element("small", t("There are no links."))];
  }

  function row({ invite, uses, expires }) {
    const address = inviteLink(client, chat, invite);
    const limits = [
      uses ? t("{count} use left|{count} uses left", { count: uses }) : t("Any number of people"),
      expires ? t("until {time}", { time: dateAndTime(expires) }) : t("no end"),
    ];
    async function revoke() {
      await client.groups.revokeInvite(invite);
      reload().focus();
    }
    return element(
      "div.invite",
      { role: "group", "aria-label": t("Link {invite}", { invite }) },
      element("code", { dir: "ltr" }, address),
      element("small", limits.join(", ")),
      element(
        "div.buttons",
        button(t("Copy link"), () => copyText(address)),
        actionButton(t("Revoke"), revoke, "plain.danger"),
      ),
    );
  }

  async function submit({ seconds, uses }) {
    const expires = seconds ? client.time + 1000 * seconds : undefined;
    await client.groups.createInvite(chat, { expires, uses: Number(uses) || undefined });
    reload();
    return t("The link is in the list below.");
  }

  const lifetimes = INVITE_SECONDS.map((seconds) => [seconds, duration(seconds)]);
  const counts = INVITE_USES.map((count) => [count, t("{count} person|{count} people", { count })]);
  const creation = form(
    { submit, words: linkRefusals() },
    choiceField(t("Valid for"), { name: "seconds" }, [...lifetimes, ["", t("No end")]], 604_800),
    choiceField(t("Admits"), { name: "uses" }, [["", t("Any number of people")], ...counts]),
    element("div.buttons", element("button.primary", t("Make a link"))),
  );
  openDialog(t("Invite links"), creation, reload());
}

/** Shows where an invite leads, and joins only when the user says so. */
export function openInvitation(client, invite) {
  async function preview() {
    try {
      return offer(await client.groups.previewInvite(invite));
    } catch (error) {
      if (error.retry !== "no") throw error;
      return [problem(explain(error, joinRefusals()))];
    }
  }

  function offer({ chat, title, avatar: id, members_count: count = 0 }) {
    const name = isolated(title) || t("A group without a title");
    const isMember = Boolean(client.chats.get(chat));
    const submit = async () => goTo(client.chats.get(chat)?.chat ?? (await join()));
    const join = () => client.groups.join(invite);
    const confirm = element("button.primary", isMember ? t("Open group") : t("Join group"));
    const picture = avatar({ name, tone: toneOf(chat), ...pictureLook(client, id) });
    const size = element("small", t("{count} member|{count} members", { count }));
    requestAnimationFrame(() => confirm.focus());
    return [
      element("div.profile", picture, element("b", name), size),
      form({ submit, words: joinRefusals() }, confirm),
    ];
  }

  return openDialog(t("Invitation"), loading(preview));
}

import { closeDialogs } from "../page/dialogs.js";
import { element, fill } from "../page/elements.js";
import { actionButton, button, field, form } from "../page/forms.js";
import { icon } from "../page/icons.js";
import { fullName, handleOf } from "../page/names.js";
import { addressOf, fullAddress, goTo } from "../page/routes.js";
import { replaceAddress } from "../page/steps.js";
import { t } from "../page/texts.js";
import { peoplePicker } from "./finder.js";
import { openInvitation, shareInvite } from "./invites.js";
import { copyText, openDialog } from "./modals.js";
import { notesChat } from "./notes.js";
import { reachRefusals } from "./reach.js";

const creationRefusals = () => ({
  ...reachRefusals(),
  not_allowed: t(
    "You cannot reach everybody whom you chose now. They may not take requests from you, " +
      "or this server may let only its app connect people.",
  ),
});

/**
 * Opens the dialog of a link to a person or a group. The link is the address only while that dialog
 * is open, so Back does not open it again.
 */
export function followLink(client, name, invite) {
  const link = location.hash;
  replaceAddress(addressOf());
  const dialog = invite ? openInvitation(client, invite) : openNewChat(client, name);
  replaceAddress(link);
  dialog.addEventListener("close", () => location.hash === link && replaceAddress(addressOf()));
}

/** The dialog for a new chat: a direct one with one person, a group with several. */
export function openNewChat(client, name) {
  const chosen = new Set();
  const chips = element("div.buttons");
  const titleField = field(t("Group title"), { name: "title", autocomplete: "off" });
  const start = element("button.primary");

  function draw() {
    fill(chips, [...chosen].map(chip));
    titleField.hidden = chosen.size < 2;
    start.disabled = chosen.size === 0;
    start.textContent = chosen.size < 2 ? t("Start chat") : t("Create group");
  }

  function chip(user) {
    const label = [element("span.line", fullName(client, user)), icon("close", t("remove"))];
    return button(label, () => choose(user), "chip");
  }

  function choose(user) {
    if (!chosen.delete(user)) chosen.add(user);
    draw();
    picker.querySelector("input").focus();
  }

  async function submit({ title }) {
    const members = [...chosen];
    if (members.length === 1) goTo(await client.chats.openDirect(members[0]));
    else goTo(await client.chats.createGroup({ title: title.trim(), members }));
  }

  const label = t("Choose one person, or several for a group");
  const picker = peoplePicker(client, { label, choose, name, excluded: () => chosen });
  const copyLink = () => copyText(fullAddress(`#/@${client.people.get(client.user).name}`));
  const ownLink = handleOf(client, client.user) && button(t("Copy my link"), copyLink);
  const buttons = element("div.buttons", start, ownLink);
  const content = form({ submit, words: creationRefusals() }, picker, chips, titleField, buttons);
  draw();
  return openDialog(t("New chat"), !name && chatsWithoutOthers(client), content);
}

function chatsWithoutOthers(client) {
  const openNotes = async () => goTo(await notesChat(client));
  return element(
    "div.starts",
    button([icon("friends"), t("New group")], () => openNewGroup(client), "row"),
    actionButton([icon("pen"), t("Notes to self")], openNotes, "row"),
  );
}

/** A group needs only a title. Its link then brings the people. */
export function openNewGroup(client) {
  async function submit({ title }) {
    const chat = await client.chats.createGroup({ title: title.trim(), members: [] });
    goTo(chat);
    shareInvite(client, chat);
  }
  const hint = t("Next you get a link to send to the others.");
  const typing = { required: true, autofocus: true, autocomplete: "off", dir: "auto" };
  const content = form(
    { submit },
    field(t("Group title"), { name: "title", hint, ...typing }),
    element("div.buttons", element("button.primary", t("Create group"))),
  );
  closeDialogs();
  openDialog(t("New group"), content);
}

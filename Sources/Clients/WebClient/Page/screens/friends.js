import { userCard, userLook } from "../page/avatars.js";
import { element, fillIfChanged, listen } from "../page/elements.js";
import { actionButton, section } from "../page/forms.js";
import { goTo } from "../page/routes.js";
import { t } from "../page/texts.js";
import { unlessConfined } from "../page/ways.js";
import { peoplePicker } from "./finder.js";
import { openDialog } from "./modals.js";
import { factRow, optionRow } from "./option-rows.js";
import { reachRefusals } from "./reach.js";

const relationTitles = () => ({
  incoming: t("Requests for you"),
  friend: t("Your friends"),
  outgoing: t("Your requests"),
  blocked: t("Blocked"),
});

/** The ways to change the user's relation to another user, as `[icon, label, action, words]`. */
function relationChanges({ contacts }, user) {
  const befriend = (label) => ["addPerson", label, () => contacts.befriend(user), reachRefusals()];
  switch (contacts.relation(user)) {
    case "incoming":
      return [befriend(t("Accept")), ["close", t("Decline"), () => contacts.decline(user)]];
    case "friend":
      return [["removePerson", t("Unfriend"), () => contacts.remove(user)]];
    case "outgoing":
      return [["removePerson", t("Withdraw request"), () => contacts.remove(user)]];
    case "blocked":
      return [["ban", t("Unblock"), () => contacts.unblock(user)]];
    default:
      return [befriend(t("Add as friend"))];
  }
}

function relationButtons(client, user) {
  const control = ([, label, action, words]) => actionButton(label, action, "plain", words);
  return relationChanges(client, user).map(control);
}

/** @type {(client: import("../client.js").RookeryClient, user: string) => unknown} */
export function relationRows(client, user) {
  const relation = client.contacts.relation(user);
  const rows = relationChanges(client, user).map((change) => optionRow(...change));
  if (!relation) return unlessConfined(client, rows[0]);
  return [relation === "incoming" && factRow("friends", t("Wants to be your friend")), rows];
}

function messageButton(client, user) {
  const open = async () => goTo(await client.chats.openDirect(user));
  return actionButton(t("Message"), open, "plain", reachRefusals());
}

export function openFriends(client) {
  const { contacts } = client;
  const relations = Object.keys(relationTitles());
  const related = () => relations.flatMap((relation) => contacts.list(relation));
  const lists = element("div.stack", { tabindex: -1 });

  function row(user) {
    const message = contacts.relation(user) === "friend" && messageButton(client, user);
    return element("div.row", userCard(client, user), message, relationButtons(client, user));
  }

  function group(relation) {
    const users = contacts.list(relation);
    return users.length > 0 && section(relationTitles()[relation], users.map(row));
  }

  function draw() {
    const state = related().map((user) => [contacts.relation(user), userLook(client, user)]);
    fillIfChanged(lists, state, () => {
      return state.length > 0 ? relations.map(group) : element("p.quiet", t("Nobody here yet"));
    });
  }

  const choose = (user) => contacts.befriend(user);
  const picker = peoplePicker(client, { label: t("Add a friend"), choose, excluded: related });
  const stop = listen(client, ["contacts", "people", "presence"], draw);
  draw();
  openDialog(t("Friends"), lists, unlessConfined(client, picker)).addEventListener("close", stop);
}

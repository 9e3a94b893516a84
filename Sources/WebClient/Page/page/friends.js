import { userCard, userLook } from "./avatars.js";
import { openDialog } from "./dialogs.js";
import { element, fillIfChanged, listen } from "./elements.js";
import { actionButton, section } from "./forms.js";
import { peoplePicker } from "./picker.js";
import { goTo } from "./routes.js";

const RELATION_TITLES = {
  incoming: "Requests for you",
  friend: "Your friends",
  outgoing: "Your requests",
  blocked: "Blocked",
};

/** The buttons that change the user's relation to another user. */
export function relationButtons({ contacts }, user) {
  const befriend = (label) => actionButton(label, () => contacts.befriend(user));
  switch (contacts.relation(user)) {
    case "incoming":
      return [befriend("Accept"), actionButton("Decline", () => contacts.decline(user))];
    case "friend":
      return [actionButton("Unfriend", () => contacts.remove(user))];
    case "outgoing":
      return [actionButton("Withdraw request", () => contacts.remove(user))];
    case "blocked":
      return [actionButton("Unblock", () => contacts.unblock(user))];
    default:
      return [befriend("Add as friend")];
  }
}

export function messageButton(client, user) {
  return actionButton("Message", async () => goTo(await client.chats.openDirect(user)));
}

export function openFriends(client) {
  const { contacts } = client;
  const relations = Object.keys(RELATION_TITLES);
  const related = () => relations.flatMap((relation) => contacts.list(relation));
  const lists = element("div.stack", { tabindex: -1 });

  function row(user) {
    const message = contacts.relation(user) === "friend" && messageButton(client, user);
    return element("div.row", userCard(client, user), message, relationButtons(client, user));
  }

  function group(relation) {
    const users = contacts.list(relation);
    return users.length > 0 && section(RELATION_TITLES[relation], users.map(row));
  }

  function draw() {
    const state = related().map((user) => [contacts.relation(user), userLook(client, user)]);
    fillIfChanged(lists, state, () => relations.map(group));
  }

  const choose = (user) => contacts.befriend(user);
  const picker = peoplePicker(client, { label: "Add a friend", choose, excluded: related });
  const stop = listen(client, ["contacts", "people", "presence"], draw);
  draw();
  openDialog("Friends", lists, picker).addEventListener("close", stop);
}

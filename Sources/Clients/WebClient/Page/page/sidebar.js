import { avatar, userLook } from "./avatars.js";
import { beforeNextFrame, element, fillIfChanged, listen, setAttributes } from "./elements.js";
import { button } from "./forms.js";
import { icon, iconButton } from "./icons.js";
import { ChatList, FILTERS } from "./list.js";
import { withScreens } from "./loader.js";
import { Search } from "./search.js";
import { unsentLine } from "./status.js";
import { onViewEvent } from "./surface.js";
import { t } from "./texts.js";
import { ThreadsButton } from "./threads-button.js";
import { unlessConfined } from "./ways.js";

const filterLabels = () => ({
  All: t("All"),
  Unread: t("Unread"),
  Groups: t("Groups"),
  Archived: t("Archived"),
  Requests: t("Requests"),
});

/** The left column: the user's own menus, search, filters and the chat list. */
export class Sidebar {
  #client;
  #account;
  #friends;
  #threads;
  #filters = new Map();

  constructor(client, line) {
    this.#client = client;
    this.list = new ChatList(client, document.body);
    this.search = new Search(client);
    const openSettings = () => withScreens((screens) => screens.openSettings(client));
    this.#account = iconButton("more", t("Settings"), { onclick: openSettings });
    const openFriends = () => withScreens((screens) => screens.openFriends(client));
    this.#friends = iconButton("friends", t("Friends"), { onclick: openFriends });
    const openNewChat = () => withScreens((screens) => screens.openNewChat(client));
    const newChat = iconButton("pen", t("New chat"), { onclick: openNewChat });
    client.on("status", (isOnline) => isOnline && unlessConfined(client, newChat));
    if (client.isOnline) unlessConfined(client, newChat);
    this.#threads = new ThreadsButton(client);
    const buttons = [this.#threads.node, this.#friends, newChat];
    for (const name of Object.keys(FILTERS)) {
      this.#filters.set(name, button(filterLabels()[name], () => this.#choose(name), "chip"));
    }
    this.node = element(
      "nav.sidebar",
      { "aria-label": t("Chats") },
      element("header", this.#account, element("h1", t("Chats")), buttons),
      this.search.box,
      line,
      unsentLine(client),
      this.search.results,
      element("div.filters", { role: "group", "aria-label": t("Show") }, ...this.#filters.values()),
      this.list.node,
    );
    onViewEvent("reminders", () => this.#draw());
    listen(client, ["chats", "people", "contacts"], beforeNextFrame(() => this.#draw()));
    this.#draw();
  }

  #choose(filter) {
    this.list.setFilter(filter);
    this.#draw();
  }

  #draw() {
    const look = userLook(this.#client, this.#client.user);
    fillIfChanged(this.#account, look, () => ownAvatar(look));
    this.#threads.draw(this.#client.chats.list());
    const requests = this.#client.contacts.list("incoming").length;
    const badge = requests > 0 && element("span.count", `${requests}`);
    fillIfChanged(this.#friends, requests, () => [icon("friends"), badge]);
    const asked = t("Friends, {count} request|Friends, {count} requests", { count: requests });
    this.#friends.ariaLabel = badge ? asked : t("Friends");
    for (const [name, chip] of this.#filters) {
      const passes = (row) => FILTERS[name](row, this.#client);
      const count = this.#client.chats.list().filter(passes).length;
      const isChosen = this.list.filter === name;
      if (name === "Requests" && isChosen && count === 0) return this.#choose("All");
      const hidden = ["Archived", "Requests"].includes(name) && count === 0 && !isChosen;
      setAttributes(chip, { "aria-pressed": `${isChosen}`, hidden });
      if (name !== "Unread" && name !== "Requests") continue;
      const number = () => count > 0 && element("b", ` ${count}`);
      fillIfChanged(chip, count, () => [filterLabels()[name], number()]);
    }
  }
}

/**
 * The style sheet draws the initials. As text, they would be a label that the button's name lacks.
 * @param {Parameters<typeof avatar>[0]} look
 */
function ownAvatar(look) {
  const node = avatar(look);
  node.dataset.initials = node.textContent;
  node.replaceChildren();
  return node;
}

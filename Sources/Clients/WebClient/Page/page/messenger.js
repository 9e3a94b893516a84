import { watchAttention } from "./attention.js";
import { ChatView } from "./chat.js";
import { closeDialogs } from "./dialogs.js";
import { element, fill, fillIfChanged, listen, setClasses, shortly } from "./elements.js";
import { button } from "./forms.js";
import { installShortcuts } from "./keys.js";
import { keepScreens, withScreens } from "./loader.js";
import { chatTitle } from "./names.js";
import { preference, setPreference } from "./preferences.js";
import { watchReminders } from "./reminders.js";
import { addressOf, currentRoute, goTo } from "./routes.js";
import { Sidebar } from "./sidebar.js";
import { connectionLine } from "./status.js";
import { forgetLayers, replaceAddress } from "./steps.js";
import { t } from "./texts.js";
import { followKeyboard } from "./viewport.js";
import { unlessConfined } from "./ways.js";

/** The screen of a user who is logged in. It shows what the address names. */
export class Messenger {
  /** The open chat, or `null`. */
  view = null;
  #client;
  #line;
  #hasAlerts = false;
  #main = element("main");
  #notice = element("div.empty");
  #drawTitleShortly = shortly(() => this.#drawTitle());

  constructor(client) {
    this.#client = client;
    this.#line = connectionLine(client);
    this.sidebar = new Sidebar(client, connectionLine(client));
    this.sidebar.list.onFiles = (files) => this.view?.attach(files);
  }

  show() {
    const client = this.#client;
    fill(document.body, this.sidebar.node, fill(this.#main, this.#notice));
    addEventListener("hashchange", () => this.#navigate());
    listen(client, ["chats", "people", "removed"], () => this.#update());
    client.on("logout", () => setPreference("chat", ""));
    client.on("status", (isOnline) => isOnline && this.#complete());
    if (client.isOnline) this.#complete();
    installShortcuts(client, this);
    watchAttention(client);
    watchReminders(client);
    followKeyboard(visualViewport);
    // The user has clicked a notification.
    if (navigator.serviceWorker) navigator.serviceWorker.onmessage = ({ data }) => goTo(data.chat);
    const lastChat = preference("chat");
    if (!location.hash && client.chats.get(lastChat) && matchMedia("(width >= 760px)").matches) {
      replaceAddress(addressOf(lastChat));
    }
    this.#navigate();
  }

  /** Adds what the first load leaves out. */
  async #complete() {
    const screens = await keepScreens();
    if (!screens || this.#hasAlerts) return;
    this.#hasAlerts = true;
    screens.followProfiles(this.#client);
    screens.installAlerts(this.#client);
    screens.offerNotifications(this.#client, this.sidebar.node);
    screens.watchAccount(this.#client, this.sidebar, () => screens.openSecurity(this.#client));
  }

  #navigate() {
    const { chat, seq, thread, name, invite, reset, confirm } = currentRoute();
    if (reset) return location.reload();
    const previous = this.view;
    closeDialogs();
    forgetLayers();
    this.#update();
    this.sidebar.list.select(chat);
    if (previous && previous === this.view) {
      if (thread) previous.openThread(thread);
      else previous.reveal(seq);
    }
    if (previous && !chat) this.sidebar.list.focus(previous.chat);
    if (name || invite) withScreens((screens) => screens.followLink(this.#client, name, invite));
    if (confirm) {
      replaceAddress(addressOf());
      withScreens((screens) => screens.openConfirmation(this.#client, confirm));
    }
    setPreference("chat", chat ?? "");
  }

  #update() {
    const { chat, seq, thread } = currentRoute();
    const row = this.#client.chats.get(chat);
    const { isLoaded, count } = this.#client.chats;
    setClasses(document.body, { "in-chat": chat, "without-chats": isLoaded && count === 0 });
    if (this.view?.chat !== row?.chat) {
      this.view?.close();
      const surroundings = { line: this.#line, search: this.sidebar.search };
      this.view = row ? new ChatView(this.#client, chat, seq, surroundings) : null;
      fill(this.#main, this.view?.nodes ?? this.#notice);
      this.view?.focus();
      if (thread) this.view?.openThread(thread);
    }
    if (!row) this.#drawNotice(chat);
    this.#drawTitleShortly();
  }

  #drawTitle() {
    const row = this.#client.chats.get(this.view?.chat);
    const unread = this.#client.chats.unreadTotal;
    const place = row ? `${chatTitle(this.#client, row)} - ` : "";
    document.title = `${unread > 0 ? `(${unread}) ` : ""}${place}Rookery`;
  }

  #drawNotice(chat) {
    const { chats } = this.#client;
    const isEmpty = chats.count === 0;
    const notice = (title, text, action) => [element("h2", title), element("p", text), action];
    fillIfChanged(this.#notice, [chats.isLoaded, isEmpty, chat], () => {
      if (!chats.isLoaded) return [];
      const back = button(t("Back to chats"), () => goTo(), "primary");
      const remedy = t("It may have been deleted. If not, an admin of it can add you.");
      if (chat) return notice(t("You are not in this chat"), remedy, back);
      if (!isEmpty) return notice(t("Choose a chat"), t("Press ? to see the keyboard shortcuts."));
      const open = (name) => () => withScreens((screens) => screens[name](this.#client));
      const group = button(t("New group"), open("openNewGroup"), "primary");
      const buttons = element("div.buttons", group, button(t("Start a chat"), open("openNewChat")));
      const advice = t("Make a group and send its link, or find somebody by name.");
      const starts = element("div", element("p", advice), buttons);
      return [element("h2", t("Nobody here yet")), unlessConfined(this.#client, starts)];
    });
  }
}

import { avatar, chatLook, nameLine } from "./avatars.js";
import { Composer, composerActions } from "./composer.js";
import { beforeNextFrame, element, fillIfChanged, isTouchScreen, listen } from "./elements.js";
import { focusedElement } from "./elements.js";
import { button, loading } from "./forms.js";
import { icon, iconButton } from "./icons.js";
import { loadScreens, withScreens } from "./loader.js";
import { MessageLog } from "./log.js";
import { describePresence, describeTyping, handleOf, nameList, partnerOf } from "./names.js";
import { describeExpiry } from "./names.js";
import { isMarkedUnread } from "./reminders.js";
import { Roster } from "./roster.js";
import { goTo } from "./routes.js";
import { isChannel, writingLimit } from "./rules.js";
import { backToList } from "./steps.js";
import { isFeatureHidden } from "./surface.js";
import { t } from "./texts.js";
import { ThreadsButton } from "./threads-button.js";
import { duration } from "./times.js";

/** It stands in the place of a sealed chat's log and composer. The page has no keys. */
function sealedNotice() {
  const reason = t("Its messages are encrypted from end to end, and this page has no keys.");
  const words = [element("h2", t("This chat needs an app")), element("p", reason)];
  return element("div.empty.sealed", icon("lock"), words);
}

/** One open chat: header, messages, composer, and the details or a thread beside them. */
export class ChatView {
  #client;
  #members;
  #log;
  #composer;
  #details = null;
  #thread = null;
  #threadOpener = null;
  #request = element("div.request", { tabindex: -1 });
  #heading = element("div.heading", { tabindex: -1 });
  /** An answer that has text has this button in its bubble instead. */
  #stop = button(t("Stop"), () => this.#stopAnswers(), "chip");
  #threads;
  #stopListening;

  constructor(client, chat, seq, { line, search }) {
    const redraw = beforeNextFrame(() => this.#draw());
    this.chat = chat;
    this.#client = client;
    this.#members = new Roster(client, chat, redraw);
    if (!client.chats.get(chat).sealed) {
      this.#log = new MessageLog(client, chat, seq, {
        ...composerActions(() => this.#composer),
        members: this.#members,
        openThread: (first, at) => this.openThread(first, at),
      });
      this.#composer = new Composer(client, chat, this.#members, this.#log);
    }
    const label = t("About this chat");
    const aside = element("aside.details", { "aria-label": label, hidden: true, tabindex: -1 });
    const toggleDetails = ({ ChatDetails }) => {
      this.#closeThread();
      this.#details ??= new ChatDetails(client, chat, this.#members, { node: aside, opener });
      this.#details.toggle();
    };
    const onclick = () => isFeatureHidden(aside, "details") || withScreens(toggleDetails);
    const opener = iconButton("more", label, { "aria-expanded": "false", onclick });
    opener.classList.add("open-details");
    this.#heading.onclick = onclick;
    this.#threads = new ThreadsButton(client, chat);
    const header = element(
      "header",
      iconButton("back", t("Back to chats"), { class: "icon back", onclick: backToList }),
      this.#heading,
      this.#stop,
      this.#threads.node,
      this.#log && search &&
        iconButton("search", t("Search in this chat"), { onclick: () => search.begin(chat) }),
      opener,
    );
    const messages = this.#log ? [this.#log.pinned.node, this.#log.node] : sealedNotice();
    const parts = [header, line, messages, this.#request, this.#composer?.node];
    this.nodes = [element("div.chat", this.#composer?.dropListeners, parts), aside];
    const names = ["chats", "people", "presence", "typing", "contacts", "properties"];
    this.#stopListening = listen(client, names, redraw);
    this.#draw();
    // No signal tells of a change that an app has made, or that came while this page was offline.
    client.people.outdate(client.chats.get(chat).users);
    const unmark = (screens) => screens.setMarkedUnread(client, chat, false);
    if (isMarkedUnread(client, chat)) withScreens(unmark);
  }

  /** On a touch screen the keyboard would cover the messages. */
  focus(options) {
    (isTouchScreen() || !this.#composer ? this.#heading : this.#composer).focus(options);
  }

  attach(files) {
    this.#composer?.attach(files);
  }

  /** Shows the message at `seq`, or the newest one. */
  reveal(seq) {
    if (seq && this.#thread?.reveal(seq)) return;
    this.#closeThread();
    this.#log?.reveal(seq);
    if (!seq) this.focus();
  }

  /** Shows a thread around the reply at `seq`, or from its first unread one. */
  openThread(first, seq) {
    if (this.#log) withScreens((screens) => this.#showThread(screens, first, seq));
  }

  /** Goes back one step: out of the details or the thread, to the field, or to the list. */
  escape() {
    if (this.#details?.isOpen) this.#details.toggle();
    else if (this.#thread) this.#leaveThread();
    else if (!this.#composer || this.#composer.node.contains(focusedElement())) goTo();
    else this.#composer.focus();
  }

  close() {
    this.#stopListening();
    this.#members.close();
    this.#closeThread();
    this.#log?.close();
    this.#composer?.close();
  }

  #showThread({ ThreadView }, first, seq) {
    if (!this.#heading.isConnected) return;
    this.#threadOpener = focusedElement();
    if (this.#details?.isOpen) this.#details.toggle();
    this.#closeThread();
    const around = { members: this.#members, leave: () => this.#leaveThread() };
    this.#thread = new ThreadView(this.#client, { chat: this.chat, first, seq }, around);
    this.nodes.at(-1).after(this.#thread.node);
    this.#thread.focus();
  }

  #closeThread() {
    this.#thread?.close();
    this.#thread = null;
  }

  /** Returns the focus to what opened the thread, if that is still there. */
  #leaveThread() {
    this.#closeThread();
    this.#threadOpener.focus({ preventScroll: true });
    if (focusedElement() === document.body) this.focus();
  }

  #draw() {
    const row = this.#client.chats.get(this.chat);
    if (!row) return;
    const look = chatLook(this.#client, row);
    const typing = describeTyping(this.#client, row);
    const subtitle = typing || this.#describePeople(row);
    const expiry = describeExpiry(row);
    fillIfChanged(this.#heading, [look, subtitle, expiry], () => {
      const second = element(typing ? "small.line.typing" : "small.line", subtitle);
      const naming = { role: "img", "aria-label": expiry, title: expiry };
      const time = expiry && element("span", duration(row.expire_s));
      const sign = expiry && element("small.lifetime", naming, icon("timer"), time);
      return [avatar(look), element("div.lines", nameLine("h2", look), second), sign];
    });
    this.#drawStop();
    this.#threads.draw(row.replies_unread > 0 ? [row] : []);
    this.#members.follow(row);
    this.#composer?.setTitle(look.name);
    this.#composer?.setLimit(writingLimit(this.#client, this.chat, this.#members.ownSilence));
    this.#details?.draw();
    this.#thread?.draw();
    this.#drawRequest(row);
  }

  get #stoppableAnswers() {
    return this.#client.typing.answers(this.chat).filter(({ stoppable }) => stoppable);
  }

  #stopAnswers() {
    for (const answer of this.#stoppableAnswers) this.#client.stopAnswer(answer);
  }

  #drawStop() {
    const isHidden = this.#stoppableAnswers.length === 0;
    if (isHidden && focusedElement() === this.#stop) this.focus();
    this.#stop.toggleAttribute("hidden", isHidden);
  }

  #drawRequest(row) {
    const { request, requested_by: sender, declined } = row;
    const hadFocus = this.#request.contains(focusedElement());
    const controls = async () => (await loadScreens()).requestControls(this.#client, row);
    const state = [request, declined, sender && this.#client.people.name(sender)];
    fillIfChanged(this.#request, state, () => (request || declined) && loading(controls));
    if (hadFocus && !this.#request.firstChild) this.focus();
  }

  #describePeople(row) {
    const client = this.#client;
    const partner = partnerOf(row);
    if (partner) {
      const { status } = client.people.get(partner) ?? {};
      const presence = describePresence(client, partner) || handleOf(client, partner);
      return [presence, status?.text].filter(Boolean).join(" · ");
    }
    const count = row.members_count ?? 1;
    if (isChannel(client, row.chat)) return t("{count} reader|{count} readers", { count });
    const { others } = this.#members;
    const online = others.filter((user) => client.presence.isOnline(user)).length;
    const names = nameList(client, others) || t("{count} member|{count} members", { count });
    return online > 0 ? `${names} · ${t("{count} online", { count: online })}` : names;
  }
}

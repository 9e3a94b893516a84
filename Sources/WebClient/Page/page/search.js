import { card, chatLook } from "./avatars.js";
import { element, fill, walkByKey } from "./elements.js";
import { loading, section } from "./forms.js";
import { icon, iconButton } from "./icons.js";
import { loadScreens } from "./loader.js";
import { chatTitle, handleOf, partnerOf } from "./names.js";
import { TYPING_PAUSE_MILLISECONDS, includesText } from "./picker.js";
import { goTo, linkTo } from "./routes.js";
import { addLayer } from "./steps.js";
import { t } from "./texts.js";

const CHAT_RESULTS_MAXIMUM = 8;

/** The search field and its results: chats at once, people and messages after a pause. */
export class Search {
  #client;
  /** The only chat to search in, if there is one. */
  #chat;
  #timer;
  /** Each cancels the wait for the expiry of a hit. */
  #expiries = [];
  #layer = { isOpen: () => this.isActive, close: () => this.end() };
  #input = element("input", {
    type: "search",
    placeholder: t("Search"),
    "aria-label": t("Search chats, people and messages"),
    oninput: () => this.#draw(),
    onkeydown: (event) => this.#handleKey(event),
  });

  constructor(client) {
    this.#client = client;
    const end = iconButton("close", t("End search"), { onclick: () => this.end() });
    const shortcut = element("kbd", { "aria-hidden": true }, t("Ctrl K"));
    this.box = element("label.search", icon("search"), this.#input, shortcut, end);
    this.results = element("div.results", {
      hidden: true,
      onkeydown: (event) => walkByKey(event, [this.#input, ...this.#hits]),
    });
  }

  get isActive() {
    return !this.results.hidden;
  }

  begin(chat) {
    this.#chat = chat;
    // On a phone the chat covers the field.
    if (!this.box.offsetParent) goTo();
    this.#draw();
    this.#input.focus();
    this.#input.select();
  }

  end() {
    this.#chat = undefined;
    this.#input.value = "";
    this.#draw();
  }

  get #rows() {
    return this.#client.chats.list().filter((row) => !row.declined);
  }

  get #hits() {
    return [...this.results.querySelectorAll("a, button")];
  }

  #handleKey(event) {
    if (event.isComposing || !["ArrowDown", "Enter"].includes(event.key)) return;
    event.preventDefault();
    if (event.key === "Enter") this.#hits[0]?.click();
    else this.#hits[0]?.focus();
  }

  #draw() {
    clearTimeout(this.#timer);
    for (const cancel of this.#expiries.splice(0)) cancel();
    const words = this.#input.value.trim();
    const row = this.#client.chats.get(this.#chat);
    const title = row && chatTitle(this.#client, row);
    const messages = section(row ? t("Messages in {title}", { title }) : t("Messages"));
    this.results.hidden = !words && !row;
    if (this.isActive) addLayer(this.#layer);
    fill(this.results, words && !row && this.#findChats(words), messages);
    if (!words) return;
    this.#timer = setTimeout(() => {
      if (!row) messages.before(loading(() => this.#findPeople(words)));
      messages.append(loading(() => this.#findMessages(words)));
    }, TYPING_PAUSE_MILLISECONDS);
  }

  #findChats(words) {
    const client = this.#client;
    const accountName = (row) => partnerOf(row) && handleOf(client, partnerOf(row));
    const matches = (row) => includesText([chatTitle(client, row), accountName(row)], words);
    const hits = this.#rows.filter(matches).slice(0, CHAT_RESULTS_MAXIMUM).map((row) => {
      const content = card(chatLook(client, row), partnerOf(row) ? accountName(row) : t("Group"));
      const link = element("a.row", linkTo(row.chat), content);
      link.addEventListener("click", () => this.end());
      return link;
    });
    return hits.length > 0 && section(t("Chats"), hits);
  }

  async #findPeople(words) {
    const client = this.#client;
    const open = async (user) => {
      goTo(await client.chats.openDirect(user));
      this.end();
    };
    const { findPeople } = await loadScreens();
    const hits = await findPeople(client, words, this.#rows.map(partnerOf), open);
    return hits.length > 0 ? [section(t("People"), hits)] : [];
  }

  async #findMessages(words) {
    const search = { words, chat: this.#chat, expiries: this.#expiries };
    return (await loadScreens()).findMessages(this.#client, search);
  }
}

import { card, chatLook } from "../page/avatars.js";
import { element, fill } from "../page/elements.js";
import { loading, section } from "../page/forms.js";
import { chatTitle, handleOf, partnerOf } from "../page/names.js";
import { TYPING_PAUSE_MILLISECONDS, includesText } from "../page/picker.js";
import { goTo, linkTo } from "../page/routes.js";
import { t } from "../page/texts.js";
import { findMessages, findPeople } from "./hits.js";
import { SearchFilters } from "./search-filters.js";

const CHAT_RESULTS_MAXIMUM = 8;

/** The results of one search: chats at once, people and messages after a pause. */
export class SearchResults {
  #client;
  #chat;
  #end;
  #filters;
  #words = "";
  #peopleTimer = 0;
  #messagesTimer = 0;
  #messageSearch = new AbortController();
  #chatsAndPeople = element("div");
  #messages = element("div");

  /**
   * @param {any} client
   * @param {string | undefined} chat The only chat to search in.
   * @param {() => void} end Is called when the user has chosen a chat or a person.
   */
  constructor(client, chat, end) {
    const row = client.chats.get(chat);
    this.#client = client;
    this.#chat = row?.chat;
    this.#end = end;
    this.#filters = new SearchFilters(client, this.#chat, () => this.#findMessages());
    const title = row ? t("Messages in {title}", { title: chatTitle(client, row) }) : t("Messages");
    this.nodes = [this.#chatsAndPeople, section(title, this.#filters.node, this.#messages)];
  }

  /** @param {string} words */
  show(words) {
    this.#words = words;
    this.#findMessages();
    if (this.#chat) return;
    fill(this.#chatsAndPeople, this.#findChats());
    clearTimeout(this.#peopleTimer);
    const addPeople = () => this.#chatsAndPeople.append(loading(() => this.#findPeople()));
    this.#peopleTimer = setTimeout(addPeople, TYPING_PAUSE_MILLISECONDS);
  }

  close() {
    clearTimeout(this.#peopleTimer);
    clearTimeout(this.#messagesTimer);
    this.#messageSearch.abort();
    this.#filters.close();
  }

  /** @returns {any[]} */
  get #rows() {
    return this.#client.chats.list().filter((/** @type {any} */ row) => !row.declined);
  }

  #findChats() {
    const client = this.#client;
    const handle = (row = {}) => partnerOf(row) && handleOf(client, partnerOf(row));
    const matches = (row = {}) => includesText([chatTitle(client, row), handle(row)], this.#words);
    const hits = this.#rows.filter(matches).slice(0, CHAT_RESULTS_MAXIMUM).map((row) => {
      const content = card(chatLook(client, row), partnerOf(row) ? handle(row) : t("Group"));
      const link = element("a.row", linkTo(row.chat), content);
      link.addEventListener("click", this.#end);
      return link;
    });
    return hits.length > 0 && section(t("Chats"), hits);
  }

  async #findPeople() {
    /** @param {string} user */
    const open = async (user) => {
      goTo(await this.#client.chats.openDirect(user));
      this.#end();
    };
    const hits = await findPeople(this.#client, this.#words, this.#rows.map(partnerOf), open);
    return hits.length > 0 ? [section(t("People"), hits)] : [];
  }

  #findMessages() {
    clearTimeout(this.#messagesTimer);
    this.#messageSearch.abort();
    const { signal } = (this.#messageSearch = new AbortController());
    fill(this.#messages);
    if (!this.#words && !(this.#chat && this.#filters.isSet)) return;
    const search = { words: this.#words, chat: this.#chat, filters: this.#filters, signal };
    const find = () => fill(this.#messages, loading(() => findMessages(this.#client, search)));
    this.#messagesTimer = setTimeout(find, TYPING_PAUSE_MILLISECONDS);
  }
}

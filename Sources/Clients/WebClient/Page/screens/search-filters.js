import { element, fillIfChanged, listen, setAttributes } from "../page/elements.js";
import { button, field } from "../page/forms.js";
import { fullName, handleOf } from "../page/names.js";
import { Roster } from "../page/roster.js";
import { t } from "../page/texts.js";
import { DATE_INPUT, openDateJump, startOfDate } from "./date-jump.js";

/** The fields that narrow a search to a sender and to a range of days. */
export class SearchFilters {
  #client;
  #chat;
  #changed;
  #roster;
  #stopListening;
  /** @type {Set<string>} Includes those who are no members, or not any more. */
  #foundSenders = new Set();
  #opener = button(t("Sender and date"), () => this.#toggle(), "chip");
  #form = element(
    "form",
    { hidden: true, onsubmit: (/** @type {Event} */ event) => event.preventDefault() },
    field(t("Sender"), { name: "sender" }, "select"),
    field(t("First day"), { ...DATE_INPUT, name: "first" }),
    field(t("Last day"), { ...DATE_INPUT, name: "last" }),
  );

  /**
   * @param {any} client
   * @param {string | undefined} chat The only chat to search in.
   * @param {() => void} changed
   */
  constructor(client, chat, changed) {
    this.#client = client;
    this.#chat = chat;
    this.#changed = this.#form.onchange = changed;
    this.#roster = chat ? new Roster(client, chat, () => this.#drawSenders()) : undefined;
    this.#stopListening = listen(client, ["people"], () => this.#drawSenders());
    setAttributes(this.#opener, { "aria-expanded": "false" });
    const jump = chat && button(t("Jump to date"), () => openDateJump(client, chat), "chip");
    const buttons = element("div.buttons", this.#opener, jump);
    this.node = element("div.search-filters", buttons, this.#form);
  }

  /** A message fits from the time `since` until just before `until`. */
  get values() {
    const { sender, first, last } = this.#form.elements;
    return {
      sender: sender.value,
      since: first.value ? startOfDate(first.value) : -Infinity,
      until: last.value ? startOfDate(last.value, 1) : Infinity,
    };
  }

  get isSet() {
    return [...this.#form.elements].some(({ value }) => value);
  }

  /** @param {string[]} users */
  offerSenders(users) {
    for (const user of users) this.#foundSenders.add(user);
    this.#drawSenders();
  }

  close() {
    this.#stopListening();
    this.#roster?.close();
  }

  /** Hiding the fields clears them, so that no search is narrowed unseen. */
  #toggle() {
    const { isSet } = this;
    this.#form.hidden = !this.#form.hidden;
    setAttributes(this.#opener, { "aria-expanded": `${!this.#form.hidden}` });
    this.#form.reset();
    if (isSet) this.#changed();
    this.#roster?.follow(this.#client.chats.get(this.#chat) ?? {});
    this.#drawSenders();
  }

  #drawSenders() {
    if (this.#form.hidden) return;
    const [client, { sender }] = [this.#client, this.#form.elements];
    const chosen = sender.value;
    /** @type {{user: string}[]} */
    const profiles = this.#roster?.profiles ?? client.people.list();
    const users = new Set([...profiles.map(({ user }) => user), ...this.#foundSenders]);
    const others = [...users]
      .filter((user) => user !== client.user)
      .map((user) => [user, `${fullName(client, user)} ${handleOf(client, user) ?? ""}`.trim()])
      .sort(([, left], [, right]) => left.localeCompare(right));
    const choices = [["", t("Everybody")], [client.user, t("You")], ...others];
    const options = () => choices.map(([value, name]) => element("option", { value }, name));
    fillIfChanged(sender, choices, options);
    sender.value = chosen;
  }
}

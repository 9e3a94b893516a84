import { card, userCard } from "../page/avatars.js";
import { element, fill, setAttributes } from "../page/elements.js";
import { LOOKAROUND_LENGTH } from "../page/markup-tokens.js";
import { EVERYBODY, mentionTargets, mentionedUsers, namesOfProfile } from "../page/mentions.js";
import { fitsTypedName } from "../page/mentions.js";
import { t } from "../page/texts.js";

/** @typedef {{user: string, name: string, display_name?: string}} SuggestedProfile */

const SUGGESTIONS_MAXIMUM = 5;

/** Suggests members after an `@` in the field for a new message. */
export class MentionSuggestions {
  node = element("div.suggestions", { role: "listbox", "aria-label": t("Members") });
  #client;
  #members;
  #input;
  #insert;
  /** @type {SuggestedProfile[]} */
  #suggestions = [];
  #index = 0;

  /**
   * @param {import("../client.js").RookeryClient} client
   * @param {import("../page/roster.js").Roster} members
   * @param {HTMLTextAreaElement} input
   * @param {(text: string) => void} insert Replaces the field's selection.
   */
  constructor(client, members, input, insert) {
    this.#client = client;
    this.#members = members;
    this.#input = input;
    this.#insert = insert;
    input.addEventListener("blur", () => this.#show([]));
    this.node.id = `${input.id}-mentions`;
    setAttributes(input, { "aria-controls": this.node.id, "aria-autocomplete": "list" });
  }

  suggest() {
    const typed = this.#typedName;
    if (typed === undefined) return this.#show([]);
    const everybody = this.#members.isAdmin ? [{ user: EVERYBODY, name: EVERYBODY }] : [];
    const matches = [...this.#members.profiles, ...everybody]
      .filter((one) => fitsTypedName(one, typed));
    this.#show(matches.slice(0, SUGGESTIONS_MAXIMUM));
  }

  /** @param {string} key Returns whether the suggestions used it. */
  handleKey(key) {
    const count = this.#suggestions.length;
    if (count === 0 || this.#typedName === undefined) return false;
    if (key === "ArrowDown") this.#show(this.#suggestions, (this.#index + 1) % count);
    else if (key === "ArrowUp") this.#show(this.#suggestions, (this.#index + count - 1) % count);
    else if (key === "Enter" || key === "Tab") this.#choose(this.#suggestions[this.#index]);
    else if (key === "Escape") this.#show([]);
    else return false;
    return true;
  }

  /** What stands between an `@` and the caret. */
  get #typedName() {
    const { value, selectionStart } = this.#input;
    const before = value.slice(0, selectionStart).slice(-LOOKAROUND_LENGTH - 2);
    return before.match(/(?<!\S)@(\S*)$/)?.[1];
  }

  /** @param {SuggestedProfile} profile Prefers the account's name, which never changes. */
  #choose(profile) {
    const targets = mentionTargets(this.#members.mentionable, this.#members.isAdmin);
    const fits = (name = "") => mentionedUsers(`@${name}`, targets)[0] === profile.user;
    this.#input.selectionStart -= this.#typedName?.length ?? 0;
    this.#insert(`${namesOfProfile(profile).find(fits) ?? profile.name} `);
  }

  /** @param {SuggestedProfile[]} suggestions */
  #show(suggestions, index = 0) {
    this.#suggestions = suggestions;
    this.#index = index;
    fill(this.node, suggestions.map((profile, place) => this.#option(profile, place)));
    setAttributes(this.#input, { "aria-activedescendant": this.node.children[index]?.id });
  }

  /** @type {(profile: SuggestedProfile, place: number) => HTMLElement} */
  #option(profile, place) {
    const attributes = {
      id: `${this.node.id}-${place}`,
      role: "option",
      "aria-selected": place === this.#index,
      onmousedown: (/** @type {Event} */ event) => event.preventDefault(),
      onclick: () => this.#choose(profile),
    };
    const content = profile.user === EVERYBODY
      ? card({ name: t("Everybody"), tone: "tone-2" }, "@all")
      : userCard(this.#client, profile.user);
    return element("div.row", attributes, content);
  }
}

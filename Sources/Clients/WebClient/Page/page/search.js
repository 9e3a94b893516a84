import { element, fill, walkByKey } from "./elements.js";
import { icon, iconButton } from "./icons.js";
import { withScreens } from "./loader.js";
import { goTo } from "./routes.js";
import { addLayer } from "./steps.js";
import { t } from "./texts.js";

/** The search field, and the place of its results. */
export class Search {
  #client;
  /** The only chat to search in, if there is one. */
  #chat;
  #shown;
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
      // The fields of the filters need the arrow keys themselves.
      onkeydown: (event) => event.target.form || walkByKey(event, [this.#input, ...this.#hits]),
    });
  }

  get isActive() {
    return !this.results.hidden;
  }

  begin(chat) {
    if (chat !== this.#chat) this.#clear();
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

  get #hits() {
    return [...this.results.querySelectorAll("a, button:not(.chip)")];
  }

  #handleKey(event) {
    if (event.isComposing || !["ArrowDown", "Enter"].includes(event.key)) return;
    event.preventDefault();
    if (event.key === "Enter") this.#hits[0]?.click();
    else this.#hits[0]?.focus();
  }

  #clear() {
    this.#shown?.close();
    this.#shown = undefined;
    fill(this.results);
  }

  #draw() {
    this.results.hidden = !this.#input.value.trim() && !this.#client.chats.get(this.#chat);
    if (!this.isActive) return this.#clear();
    addLayer(this.#layer);
    withScreens(({ SearchResults }) => {
      if (!this.isActive) return;
      this.#shown ??= new SearchResults(this.#client, this.#chat, () => this.end());
      if (!this.results.firstChild) fill(this.results, this.#shown.nodes);
      this.#shown.show(this.#input.value.trim());
    });
  }
}

// A card that shows one page of a list, with buttons for the pages beside it.
import { element, patch } from "./formats.js";

/**
 * @typedef {object} Page
 * @property {(string | Node)[][]} rows
 * @property {string} [next] The position of the next page.
 * @property {string} whenEmpty
 */

export class PagedList {
  #id;
  #titles;
  #fetchPage;
  /** @type {string[]} The positions of the pages after the first, up to the one that is shown. */
  #trail = [];
  /** @type {string | undefined} */
  #next;
  #round = 0;

  /**
   * @param {string} id Of the card.
   * @param {string[]} titles
   * @param {(position?: string) => Promise<Page>} fetchPage
   */
  constructor(id, titles, fetchPage) {
    this.#id = id;
    this.#titles = titles;
    this.#fetchPage = fetchPage;
    this.#part(".previous").addEventListener("click", () => this.load(this.#trail.slice(0, -1)));
    this.#part(".next").addEventListener("click", () => {
      if (this.#next && this.#next !== this.#trail.at(-1)) this.load([...this.#trail, this.#next]);
    });
  }

  /** A failure stays within the card, because the rest of the page needs no majority. */
  async load(trail = this.#trail) {
    this.#trail = trail;
    const round = ++this.#round;
    const [result] = await Promise.allSettled([this.#fetchPage(trail.at(-1))]);
    if (round !== this.#round) return;
    this.#part("footer p").classList.toggle("warning", result.status === "rejected");
    this.#show(result.status === "fulfilled"
      ? result.value
      : { rows: [], whenEmpty: `This list cannot be read now: ${result.reason.message}` });
  }

  /** @param {Page} page */
  #show({ rows, next, whenEmpty }) {
    this.#next = next;
    /** @type {(tag: string, cells: (string | Node)[]) => Node} */
    const line = (tag, cells) => element("tr", "", ...cells.map((cell) => element(tag, "", cell)));
    const head = element("thead", "", line("th", this.#titles));
    const body = element("tbody", "", ...rows.map((cells) => line("td", cells)));
    patch(this.#part("table"), rows.length ? [head, body] : []);
    this.#part(".scroller").hidden = !rows.length;
    const isFirst = this.#trail.length === 0;
    const isOnly = isFirst && !next;
    const place = isOnly ? "" : `Page ${this.#trail.length + 1}`;
    patch(this.#part("footer p"), [new Text(rows.length ? place : whenEmpty)]);
    Object.assign(this.#part(".previous"), { hidden: isOnly, disabled: isFirst });
    Object.assign(this.#part(".next"), { hidden: isOnly, disabled: !next });
  }

  /** @param {string} selector */
  #part(selector) {
    return /** @type {HTMLElement} */ (document.querySelector(`#${this.#id} ${selector}`));
  }
}

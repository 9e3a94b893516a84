// Accounts, reports and server keys.
import { clock, element, number, small } from "./formats.js";
import { PagedList } from "./paged-list.js";

const PAGE_ROWS = 15;
const LISTS_REFRESH_MILLISECONDS = 10_000;

/**
 * @typedef {import("./paged-list.js").Page} Page
 * @typedef {{user: string, name: string, display_name: string, state: string, bot: boolean,
 *     devices_count: number, chats: number}} Account
 * @typedef {{chat: string, seq: number, text?: string, more?: boolean, edited?: number,
 *     deleted?: boolean, attachments?: string[], recovered?: boolean,
 *     earlier_texts?: string[]}} Entry
 * @typedef {{report: string, time: number, from: string, user: string, reason: string,
 *     text?: string, entry?: Entry}} Report
 * @typedef {{key: string, name: string, user: string, may: string[], created: number}} Key
 */

export class AccountLists {
  #read;
  #lists;
  #field = /** @type {HTMLInputElement} */ (document.querySelector("#account"));
  #token = "";
  #refreshedAt = 0;

  /** @param {(target: string) => Promise<any>} read Reads a route of the admin port. */
  constructor(read) {
    this.#read = read;
    const accounts = new PagedList("accounts",
      ["account", "name", "display name", "state", "devices", "chats"],
      (before) => this.#accounts(before));
    this.#lists = [
      accounts,
      new PagedList("reports", ["report", "time", "from", "about", "reason", "comment", "message"],
        (before) => this.#reports(before)),
      new PagedList("keys", ["key", "bot", "account", "rights", "created"],
        (start) => this.#keys(Number(start ?? 0))),
    ];
    this.#field.addEventListener("input", () => accounts.load([]));
    addEventListener("click", ({ target }) => {
      if (!(target instanceof HTMLElement) || !target.matches("a.account")) return;
      this.#field.value = target.innerText;
      accounts.load([]);
    });
  }

  /** @param {string} token A new one may permit more or less, so the lists load at once. */
  refresh(token) {
    const isFresh = performance.now() - this.#refreshedAt < LISTS_REFRESH_MILLISECONDS;
    if (isFresh && token === this.#token) return;
    this.#token = token;
    this.#refreshedAt = performance.now();
    for (const list of this.#lists) list.load();
  }

  /** @type {(before?: string) => Promise<Page>} */
  async #accounts(before) {
    const wanted = this.#field.value.trim();
    // "=" marks a name, which may consist of digits.
    const user = /^#\d+$/.test(wanted) ? wanted.slice(1) : `=${encodeURIComponent(wanted)}`;
    const query = wanted ? `user=${user}` : pageQuery(PAGE_ROWS, before);
    /** @type {{accounts: Account[], next?: string}} */
    const { accounts, next } = await this.#read(`accounts?${query}`);
    const rows = accounts.map((account) => [
      `#${account.user}`, element("span", "", account.name, account.bot ? small(" bot") : ""),
      usersText(account.display_name), account.state, number(account.devices_count),
      number(account.chats),
    ]);
    return { rows, next, whenEmpty: wanted ? "There is no such account." : "No accounts yet." };
  }

  /** @type {(before?: string) => Promise<Page>} */
  async #reports(before) {
    if (!this.#token.includes(".reports.")) {
      const advice = 'To see them, open the address that "clusterctl page --reports" prints.';
      return { rows: [], whenEmpty: `Reports quote private messages. ${advice}` };
    }
    /** @type {{reports: Report[]}} */
    const { reports } = await this.#read(`reports?${pageQuery(PAGE_ROWS, before)}`);
    const rows = reports.map(({ report, time, from, user, reason, text, entry }) => [
      report, clock(time, "short"), accountLink(from), accountLink(user), usersText(reason),
      usersText(text), entry ? quote(entry) : "",
    ]);
    // A page of long reports ends early, so its length does not say whether more follow.
    const last = reports.at(-1)?.report;
    const hasMore = last && (await this.#read(`reports?${pageQuery(1, last)}`)).reports.length;
    return { rows, next: hasMore ? last : undefined, whenEmpty: "No reports." };
  }

  /** @type {(start: number) => Promise<Page>} */
  async #keys(start) {
    /** @type {{keys: Key[]}} */
    const { keys } = await this.#read("keys");
    const end = start + PAGE_ROWS;
    const rows = keys.slice(start, end).map(({ key, name, user, may, created }) =>
      [key, name, accountLink(user), may.join(", ") || "none", clock(created, "short")]);
    return { rows, next: end < keys.length ? `${end}` : undefined, whenEmpty: "No keys." };
  }
}

/** @type {(limit: number, before?: string) => string} */
const pageQuery = (limit, before) => `limit=${limit}${before ? `&before=${before}` : ""}`;

/** The direction of a user's text does not reach the text around it. */
const usersText = (text = "") => element("bdi", "", text);

/** @param {string} user */
function accountLink(user) {
  return Object.assign(element("a", "account", `#${user}`), { href: "#accounts" });
}

/** @param {Entry} entry */
function quote({ chat, seq, text, more, edited, deleted, attachments, recovered, earlier_texts }) {
  const facts = [
    `chat ${chat}, entry ${seq}`, more && "shortened", edited && "edited", deleted && "deleted",
    attachments?.length && "with files", recovered && "deleted or expired in the chat",
  ];
  const earlier = (earlier_texts ?? []).map((one) =>
    element("div", "", usersText(one), small("replaced by an edit")));
  return element("div", "", usersText(text), small(facts.filter(Boolean).join(", ")), ...earlier);
}

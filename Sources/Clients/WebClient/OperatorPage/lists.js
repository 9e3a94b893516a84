// Accounts, chats, reports and server keys.
import { accountsOf, commands, person, searchLink, usersText } from "./cells.js";
import { clock, element, number, small } from "./formats.js";
import { PagedList } from "./paged-list.js";
import { findAccounts, findChats, pageQuery } from "./search.js";

const PAGE_ROWS = 15;
const LISTS_REFRESH_MILLISECONDS = 10_000;

/**
 * @typedef {import("./paged-list.js").Page} Page
 * @typedef {import("./cells.js").Account} Account
 * @typedef {{chat: string, seq: number, text?: string, more?: boolean, edited?: number,
 *     deleted?: boolean, attachments?: string[], recovered?: boolean,
 *     earlier_texts?: string[]}} Entry
 * @typedef {{report: string, time: number, from: string, user: string, reason: string,
 *     text?: string, entry?: Entry, closed?: number}} Report
 * @typedef {{key: string, name: string, user: string, may: string[], created: number}} Key
 */

export class AccountLists {
  #read;
  #lists;
  #token = "";
  #refreshedAt = 0;

  /** @param {import("./cells.js").Read} read */
  constructor(read) {
    this.#read = read;
    const accounts = new PagedList("accounts",
      ["account", "name", "display name", "state", "devices", "chats"],
      (before) => this.#accounts(before));
    const chats = new PagedList("chats",
      ["chat", "kind", "title", "external id", "owner", "members", "entries", "group", "commands"],
      () => this.#chats());
    this.#lists = [
      accounts, chats,
      new PagedList("reports", ["report", "from", "about", "reason", "message", "what to do"],
        (before) => this.#reports(before)),
      new PagedList("keys", ["key", "bot", "account", "rights", "created"],
        (start) => this.#keys(Number(start ?? 0))),
    ];
    for (const [card, list] of Object.entries({ accounts, chats })) {
      fieldOf(card).addEventListener("input", () => list.load([]));
      addEventListener("click", ({ target }) => {
        if (!(target instanceof HTMLAnchorElement) || target.hash !== `#${card}`) return;
        if (!target.dataset.wanted) return;
        fieldOf(card).value = target.dataset.wanted;
        list.load([]);
      });
    }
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
    const wanted = fieldOf("accounts").value.trim();
    /** @type {{accounts: Account[], next?: string}} */
    const { accounts, next } = wanted
      ? await findAccounts(this.#read, wanted, { limit: PAGE_ROWS, before })
      : await this.#read(`accounts?${pageQuery(PAGE_ROWS, before)}`);
    const rows = accounts.map((account) => [
      `#${account.user}`, element("span", "", account.name, account.bot ? small(" bot") : ""),
      usersText(account.display_name), account.state, number(account.devices_count),
      number(account.chats),
    ]);
    const end = before ? "No further account matches." : "There is no such account.";
    const noMatch = next ? 'No match so far. "Next" searches older accounts.' : end;
    return { rows, next, whenEmpty: wanted ? noMatch : "No accounts yet." };
  }

  /** @type {() => Promise<Page>} */
  async #chats() {
    const wanted = fieldOf("chats").value.trim();
    if (!wanted) return { rows: [], whenEmpty: "Enter a chat's number, or its id in your app." };
    const chats = await findChats(this.#read, wanted);
    const owners = await accountsOf(this.#read, chats.flatMap(({ owner }) => owner ?? []));
    const rows = chats.map(({ chat, kind, title, external, owner, members_count, head, group }) => [
      `#${chat}`, kind, usersText(title), usersText(external), owner ? person(owner, owners) : "",
      number(members_count), number(head), `g${group}`,
      commands([`chat c${chat}`, `chat delete c${chat}`]),
    ]);
    return { rows, whenEmpty: "There is no such chat." };
  }

  /** @type {(before?: string) => Promise<Page>} */
  async #reports(before) {
    if (!this.#token.includes(".reports.")) {
      const advice = 'To see them, open the address that "clusterctl page --reports" prints.';
      return { rows: [], whenEmpty: `Reports quote private messages. ${advice}` };
    }
    /** @type {{reports: Report[]}} */
    const { reports } = await this.#read(`reports?${pageQuery(PAGE_ROWS, before)}`);
    const accounts = await accountsOf(this.#read, reports.flatMap((one) => [one.from, one.user]));
    const rows = reports.map((report) => reportCells(report, accounts));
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
      [key, name, searchLink("accounts", user), may.join(", ") || "none", clock(created, "short")]);
    return { rows, next: end < keys.length ? `${end}` : undefined, whenEmpty: "No keys." };
  }
}

/** @param {string} card */
function fieldOf(card) {
  return /** @type {HTMLInputElement} */ (document.querySelector(`#${card} input`));
}

/** @type {(report: Report, accounts: Map<string, Account>) => Node[]} */
function reportCells({ report, time, from, user, reason, text, entry, closed }, accounts) {
  const isActive = (accounts.get(user)?.state ?? "active") === "active";
  const steps = [...(isActive ? [`user disable --id ${user}`] : []), `reports close ${report}`];
  return [
    element("div", "", report, element("div", "", small(clock(time, "short")))),
    person(from, accounts), person(user, accounts),
    element("div", "", usersText(reason), small(usersText(text))), entry ? quote(entry) : "",
    closed ? element("span", "closed", `closed ${clock(closed, "short")}`) : commands(steps),
  ];
}

/** @param {Entry} entry */
function quote({ chat, seq, text, more, edited, deleted, attachments, recovered, earlier_texts }) {
  const facts = [
    `entry ${seq}`, more && "shortened", edited && "edited", deleted && "deleted",
    attachments?.length && "with files", recovered && "deleted or expired in the chat",
  ];
  const earlier = (earlier_texts ?? []).map((one) =>
    element("div", "", usersText(one), small("replaced by an edit")));
  const place = element("small", "",
    searchLink("chats", chat, `chat ${chat}`), ", ", facts.filter(Boolean).join(", "));
  return element("div", "", usersText(text), place, ...earlier);
}

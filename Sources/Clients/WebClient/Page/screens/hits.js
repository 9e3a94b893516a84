// The people and messages that a search finds. Both need the cluster.
import { avatar, chatLook, nameLine, userCard, userLook } from "../page/avatars.js";
import { element } from "../page/elements.js";
import { actionButton, problem } from "../page/forms.js";
import { describeEntry, filesOf } from "../page/names.js";
import { includesText } from "../page/picker.js";
import { excerptLine } from "../page/preview.js";
import { linkTo } from "../page/routes.js";
import { t } from "../page/texts.js";
import { briefTime, shownTime } from "../page/times.js";
import { messageExcerpt, plainText } from "../page/words.js";
import { firstMessageSince } from "./date-jump.js";
import { markedExcerpt } from "./matches.js";
import { reachRefusals } from "./reach.js";
import { watchMessageRemoval } from "./removal.js";

/** @typedef {{user: string, name?: string, display_name?: string}} FoundProfile */
/**
 * @typedef {object} MessageSearch
 * @property {string} words May be empty in one chat.
 * @property {string} [chat]
 * @property {import("./search-filters.js").SearchFilters} filters
 * @property {AbortSignal} signal Aborts when the hits are no longer shown.
 */
/** @typedef {{entries: any[], cursor?: string | number, done: boolean}} PageOfHits */

const PEOPLE_RESULTS_MAXIMUM = 6;
const MORE_PEOPLE_MAXIMUM = 20;
/** A search reads pages until it has this many hits, but only a few pages for each click. */
const ENOUGH_HITS = 10;
const HIT_PAGES_PER_CLICK = 5;
const MESSAGES_PER_FILTERED_PAGE = 100;
/** The cluster refuses a longer search. */
const SEARCH_WORDS_MAXIMUM = 8;
const SEARCH_BYTES_MAXIMUM = 256;

/**
 * Resolves to buttons for the users whom the server finds, and for known ones with `words` in their
 * names. The last button shows more, if there are any.
 *
 * @param {any} client
 * @param {string} words
 * @param {unknown[]} excluded
 * @param {(user: string) => unknown} choose
 */
export async function findPeople(client, words, excluded, choose) {
  const name = words.replace(/^@/, "");
  const listed = new Set([client.user, ...excluded]);
  /** @param {FoundProfile} profile */
  const isNew = ({ user, name }) => name && !listed.has(user) && listed.add(user);
  /** @param {FoundProfile} profile */
  const matches = (profile) => includesText([profile.name, profile.display_name], name);
  let page = await client.people.searchPage(name);
  const waiting = [...page.users, ...client.people.list().filter(matches)].filter(isNew);

  /** @type {(count: number) => HTMLElement[]} */
  function rows(count) {
    const more = actionButton(t("Show more"), async () => {
      if (!page.done) page = await client.people.searchPage(name, page.cursor);
      waiting.push(...page.users.filter(isNew));
      const next = rows(MORE_PEOPLE_MAXIMUM);
      more.after(...next);
      (next[0] ?? more.previousSibling)?.focus();
      more.remove();
    });
    const shown = waiting.splice(0, count).map(({ user }) => personButton(client, user, choose));
    return waiting.length > 0 || !page.done ? [...shown, more] : shown;
  }

  return rows(PEOPLE_RESULTS_MAXIMUM);
}

/** @type {(client: any, user: string, choose: (user: string) => unknown) => HTMLElement} */
function personButton(client, user, choose) {
  return actionButton(userCard(client, user), () => choose(user), "row", reachRefusals());
}

/**
 * Resolves to links to messages. The protocol has no filters, so they apply to its pages here.
 *
 * @type {(client: any, search: MessageSearch, cursor?: string | number) => Promise<HTMLElement[]>}
 */
export async function findMessages(client, search, cursor) {
  const { sender, since, until } = search.filters.values;
  if (since >= until) return [problem(t("The last day is before the first day."))];
  /** @param {number} time */
  const isInPeriod = (time) => time >= since && time < until;
  /** @param {{from: string, time: number, written?: number}} entry */
  const fits = (entry) => (!sender || entry.from === sender) && isInPeriod(shownTime(entry));
  const hits = [];
  for (let count = 0; count < HIT_PAGES_PER_CLICK && hits.length < ENOUGH_HITS; count++) {
    const page = await pageOfHits(client, search, cursor);
    if (search.signal.aborted) return [];
    search.filters.offerSenders(page.entries.map(({ from }) => from));
    hits.push(...page.entries.filter(fits).flatMap((entry) => messageHit(client, search, entry)));
    const isDone = page.done || (search.chat && page.entries.at(-1)?.time < since);
    if (isDone) return hits.length > 0 ? hits : [element("small", t("Nothing found."))];
    cursor = page.cursor;
  }
  const note = hits.length > 0 ? [] : [element("small", t("Nothing found so far."))];
  const more = actionButton(t("Search older messages"), async () => {
    const older = await findMessages(client, search, cursor);
    note[0]?.remove();
    more.replaceWith(...older);
    older.find((node) => node.matches("a, button"))?.focus();
  });
  return [...hits, ...note, more];
}

/** @type {(client: any, search: MessageSearch, cursor?: string | number) => Promise<PageOfHits>} */
async function pageOfHits(client, { words, chat, filters }, cursor) {
  if (words || !chat) return searchFirstWords(client, words, { chat, cursor });
  const { until } = filters.values;
  if (until < Infinity) cursor ??= await firstMessageSince(client, chat, until);
  const position = { before: cursor, limit: MESSAGES_PER_FILTERED_PAGE };
  const messages = await client.messages.list(chat, position);
  const oldest = messages[0]?.seq ?? 0;
  const done = oldest <= (client.chats.get(chat)?.hidden_through ?? 0);
  return { entries: messages.toReversed(), cursor: oldest, done };
}

/** @type {(client: any, text: string, options: object) => Promise<PageOfHits>} */
async function searchFirstWords(client, text, options) {
  const words = text.split(/\s+/).filter((word) => /\P{P}/u.test(word));
  const query = words.slice(0, SEARCH_WORDS_MAXIMUM).join(" ");
  const { read } = new TextEncoder().encodeInto(query, new Uint8Array(SEARCH_BYTES_MAXIMUM));
  try {
    return await client.search(query.slice(0, read), options);
  } catch (/** @type {any} */ error) {
    // The cluster decides what counts as a word, and refuses a search that has none.
    if (error.code !== "invalid_field" || error.field !== "q") throw error;
    return { entries: [], done: true };
  }
}

/** @type {(client: any, search: MessageSearch, entry: any) => HTMLElement | []} */
function messageHit(client, { words, chat, signal }, entry) {
  const row = client.chats.get(entry.chat);
  if (!row || row.declined || entry.deleted || entry.seq <= row.hidden_through) return [];
  const names = filesOf(entry).map(({ name }) => name);
  // The account's name in a mention is only in the source text.
  const texts = words ? [plainText(client, entry, Infinity), entry.text ?? "", ...names] : [];
  const excerpt = markedExcerpt(texts, words) ?? messageExcerpt(client, entry);
  /** @type {any} */
  const look = chat ? userLook(client, entry.from) : chatLook(client, row);
  const line = excerptLine("small", !chat && describeEntry(client, entry, ""), excerpt);
  const time = element("time", briefTime(shownTime(entry)));
  const head = element("span.marked", nameLine("b", look), time);
  const content = [avatar(look), element("span.lines", head, line)];
  const hit = element("a.row.hit", linkTo(entry.chat, entry.seq), content);
  const shown = { client, message: entry, expires: entry.expires };
  watchMessageRemoval(shown, signal, () => hit.remove());
  return hit;
}

// Finds accounts and chats by what the operator has typed.

/**
 * @typedef {import("./cells.js").Read} Read
 * @typedef {import("./cells.js").Account} Account
 * @typedef {{chat: string, kind: string, group: number, title: string, head: number,
 *     members_count: number, owner?: string, external?: string}} Chat
 */

/** Each request reads some thousand accounts. After so many, the button "Next" continues. */
const SEARCH_REQUESTS_MAXIMUM = 20;

/**
 * Exact matches come first, then the accounts with a name that begins with the text.
 * @param {Read} read
 * @param {string} text
 * @param {{limit: number, before?: string}} page
 * @returns {Promise<{accounts: Account[], next?: string}>}
 */
export async function findAccounts(read, text, { limit, before }) {
  if (/^#\d{1,19}$/.test(text)) return read(`accounts?user=${text.slice(1)}`);
  const wanted = encodeURIComponent(text);
  // "=" marks a name, which may consist of digits.
  const answers = await Promise.all(
    [read(`accounts?user==${wanted}`), read(`accounts?external=${wanted}`)]);
  const exact = new Map(answers.flatMap((one) => one.accounts).map((one) => [one.user, one]));
  const accounts = before ? [] : [...exact.values()];
  let next = before;
  for (let count = 0; count < SEARCH_REQUESTS_MAXIMUM && accounts.length < limit; count++) {
    const target = `accounts?search=${wanted}&${pageQuery(limit - accounts.length, next)}`;
    /** @type {{accounts: Account[], next?: string}} */
    const found = await read(target);
    accounts.push(...found.accounts.filter(({ user }) => !exact.has(user)));
    next = found.next;
    if (!next) break;
  }
  return { accounts, next };
}

/**
 * Digits may be the number of one chat and the external id of another.
 * @type {(read: Read, text: string) => Promise<Chat[]>}
 */
export async function findChats(read, text) {
  const id = /^[#c]?(\d{1,19})$/.exec(text)?.[1];
  /** @type {Chat[]} */
  const numbered = id ? await read(`chats?chat=${id}`) : [];
  /** @type {Chat[]} */
  const named = await read(`chats?external=${encodeURIComponent(text)}`);
  return [...numbered, ...named.filter(({ chat }) => chat !== numbered[0]?.chat)];
}

/** @type {(limit: number, before?: string) => string} */
export const pageQuery = (limit, before) => `limit=${limit}${before ? `&before=${before}` : ""}`;

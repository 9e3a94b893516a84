// Cells that several lists share.
import { element, small } from "./formats.js";

/**
 * @typedef {(target: string) => Promise<any>} Read Reads a route of the admin port.
 * @typedef {{user: string, name: string, display_name: string, state: string, bot: boolean,
 *     devices_count: number, chats: number}} Account
 */

/** The direction of a user's text does not reach the text around it. */
export const usersText = (text = "") => element("bdi", "", text);

/**
 * A link that looks a number up in a card.
 * @type {(card: "accounts" | "chats", id: string, text?: string) => HTMLElement}
 */
export function searchLink(card, id, text = `#${id}`) {
  const link = Object.assign(element("a", "", text), { href: `#${card}` });
  link.dataset.wanted = `#${id}`;
  return link;
}

/** @type {(read: Read, users: string[]) => Promise<Map<string, Account>>} */
export async function accountsOf(read, users) {
  const answers = await Promise.allSettled(
    [...new Set(users)].map((user) => read(`accounts?user=${user}`)));
  // The group of an account may have no leader. Then `person` shows the account's number.
  const found = answers.flatMap((one) => (one.status === "fulfilled" ? one.value.accounts : []));
  return new Map(found.map((account) => [account.user, account]));
}

/** @type {(user: string, accounts: Map<string, Account>) => HTMLElement} */
export function person(user, accounts) {
  const { name, display_name: displayName, state = "active" } = accounts.get(user) ?? {};
  return element("div", "", searchLink("accounts", user, name || undefined),
    state === "active" ? "" : small(` ${state}`), small(usersText(displayName)));
}

/**
 * Commands to copy. They must contain no text of users, because they are pasted into a shell.
 * @param {string[]} lines Without the name of the program.
 */
export function commands(lines) {
  const codes = lines.map((line) => element("code", "", `clusterctl ${line}`));
  return element("div", "commands", ...codes);
}

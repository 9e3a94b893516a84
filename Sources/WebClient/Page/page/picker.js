import { userCard } from "./avatars.js";
import { actionButton } from "./forms.js";
import { REACH_REFUSALS } from "./refusals.js";

export const TYPING_PAUSE_MILLISECONDS = 200;
const PEOPLE_RESULTS_MAXIMUM = 6;
const MORE_PEOPLE_MAXIMUM = 20;

/** Whether one of the texts contains `part`, whatever the case and accents. */
export function includesText(texts, part) {
  const folded = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
  return texts.some((text) => text && folded(text).includes(folded(part)));
}

/**
 * Resolves to buttons for the users whom the server finds, and for known ones with `words` in their
 * names. The last button shows more, if there are any.
 */
export async function findPeople(client, words, excluded, choose) {
  const name = words.replace(/^@/, "");
  const listed = new Set([client.user, ...excluded]);
  const isNew = ({ user, name }) => name && !listed.has(user) && listed.add(user);
  const matches = (profile) => includesText([profile.name, profile.display_name], name);
  let page = await client.people.searchPage(name);
  const waiting = [...page.users, ...client.people.list().filter(matches)].filter(isNew);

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

function personButton(client, user, choose) {
  return actionButton(userCard(client, user), () => choose(user), "row", REACH_REFUSALS);
}

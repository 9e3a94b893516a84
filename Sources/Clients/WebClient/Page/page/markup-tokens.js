// What the parsers for people and for bots share: their result, links and mentions.
import { UNSPACED_SCRIPT } from "./links.js";

/**
 * @typedef {string | MarkedText} TextPart
 * @typedef {{tag: string, parts: TextPart[], href?: string, value?: string, title?: string,
 *     user?: string, tabindex?: number}} MarkedText
 * @typedef {Map<string, string | undefined>} MentionTargets Users by the keys of their names.
 * @typedef {{users: MentionTargets, lengths: number[]}} NameIndex The longest names come first.
 */

export const NESTING_MAXIMUM = 6;
/** How far a parser looks around a mark. It also limits the name in a mention. */
export const LOOKAROUND_LENGTH = 64;
/** A mark between equal signs, as in `^_^` and `"*"`. */
export const ENCLOSING_SIGNS = /^([-^"'])\1/;
/** A name such as `__init__` or `__tests__`, which is not bold. */
export const UNDERSCORED_NAME = /^__[a-z][a-z\d_]*__/;
const LINK_AND_MENTION_TOKENS = [
  /\[(?<label>[^[\]\n]{1,300})\](?=\((?<target>(https?:\/\/|mailto:)[^\s[\]]{1,300}))/,
  /(?<![a-z\d])(?<web>https?:\/\/|(?<![./@-])www\.)(?=[\p{L}\d[])/u,
  /(?<![a-z\d.+@/-])(mailto:)?(?<mail>[a-z\d][\w.+-]{0,63}@([a-z\d-]{1,63}\.){1,8}[a-z]{2,24})/,
  /(?<![a-z\d@\\])@(?<name>[\w\p{sc=Latn}.-]{0,63}[\w\p{sc=Latn}]|\p{L}[\p{L}\p{M}\w]{0,63})/u,
];

/** @param {RegExp[]} marks Returns a pattern that finds the next mark, link or mention. */
export function tokenPattern(...marks) {
  const sources = [...marks, ...LINK_AND_MENTION_TOKENS].map(({ source }) => source);
  return new RegExp(sources.join("|"), "giu");
}

/** @param {string} name The key keeps its length, although a lower-case İ has two characters. */
export function nameKey(name) {
  return name.replaceAll("İ", "i").toLowerCase();
}

export function isInWord(letter = "") {
  return /[\p{L}\p{N}]/u.test(letter) && !UNSPACED_SCRIPT.test(letter);
}

/**
 * Takes the longest name after the `@` at `start`. It may have several words.
 *
 * @type {(text: string, start: number, wordEnd: number, names: NameIndex) =>
 *     {part: TextPart, end: number}}
 */
export function mentionAt(text, start, wordEnd, names) {
  for (const length of names.lengths) {
    const end = start + 1 + length;
    const user = names.users.get(nameKey(text.slice(start + 1, end)));
    if (!user || end < wordEnd || isInWord(text[end])) continue;
    return { part: { tag: "bdi.mention", user, parts: [text.slice(start, end)] }, end };
  }
  // A name that mentions nobody has no say in the text's direction either.
  return { part: { tag: "bdi", parts: [text.slice(start, wordEnd)] }, end: wordEnd };
}

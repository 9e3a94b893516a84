// Marks the words of a search in a text. It approximates how the cluster compares words.
import { element } from "../page/elements.js";
import { UNSPACED_SCRIPT } from "../page/links.js";

const LENGTH_BEFORE_MATCH = 12;
const MATCH_EXCERPT_LENGTH = 200;
/** @type {Record<string, string | undefined>} Letters that normalization leaves apart. */
const LETTER_VARIANTS = {
  ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ı: "i", ς: "σ", ک: "ك", ی: "ي", ى: "ي", ـ: "",
};

/** @param {string} text `origins` leads from each index of `folded` to one of the text. */
function foldForSearch(text) {
  const origins = /** @type {number[]} */ ([]);
  const folded = text.replace(/./gsu, (character, index) => {
    const bare = character.normalize("NFKD").toLowerCase().replace(/\p{M}/gu, "");
    const digit = /^[٠-٩۰-۹]$/.test(bare) ? `${bare.charCodeAt(0) % 16}` : undefined;
    const letters = digit ?? LETTER_VARIANTS[bare] ?? bare;
    origins.push(...Array(letters.length).fill(index));
    return letters;
  });
  return { folded, origins };
}

/** @type {(text: string, query: string) => number[][]} The start and the end of each match. */
function matchesIn(text, query) {
  const words = foldForSearch(query).folded.match(/[\p{L}\p{N}]+|\p{So}/gu) ?? [];
  if (words.length === 0) return [];
  const letter = `(?!${UNSPACED_SCRIPT.source})[\\p{L}\\p{N}]`;
  // The words have no characters that mean something in a pattern. The last one may be unfinished.
  const patterns = words.map((word, index) => {
    if (UNSPACED_SCRIPT.test(word) || /\p{So}/u.test(word)) return word;
    return `(?<!${letter})${word}${index < words.length - 1 ? `(?!${letter})` : `(${letter})*`}`;
  });
  const { folded, origins } = foldForSearch(text);
  return [...folded.matchAll(new RegExp(patterns.join("|"), "gu"))].map(({ 0: match, index }) => {
    return [origins[index], origins[index + match.length] ?? text.length];
  });
}

/**
 * Returns the nodes of an excerpt from the first text that has a match. It begins shortly before
 * that match.
 *
 * @type {(texts: string[], query: string) => unknown[] | undefined}
 */
export function markedExcerpt([text, ...others], query) {
  if (text === undefined) return undefined;
  const matches = matchesIn(text, query);
  if (matches.length === 0) return markedExcerpt(others, query);
  const [[first]] = matches;
  const lead = [...text.slice(0, first)].slice(-LENGTH_BEFORE_MATCH).join("");
  // The excerpt begins with a whole word, in scripts that have spaces.
  let at = lead.length < first ? first - lead.replace(/^\S*\s/, "").length : 0;
  const nodes = /** @type {unknown[]} */ ([at > 0 && "…"]);
  for (const [start, end] of matches.filter(([start]) => start < first + MATCH_EXCERPT_LENGTH)) {
    nodes.push(text.slice(at, start), element("mark", text.slice(start, end)));
    at = end;
  }
  return [...nodes, text.slice(at, at + MATCH_EXCERPT_LENGTH)];
}

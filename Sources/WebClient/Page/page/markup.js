// Parses the common subset of Markdown, links and mentions. It takes linear time: nesting has a
// limit, and no pattern looks ahead without one.
import { UNSPACED_SCRIPT, endOfLink, linkPart } from "./links.js";

/**
 * @typedef {string | MarkedText} TextPart
 * @typedef {{tag: string, parts: TextPart[], href?: string, value?: string, title?: string}}
 *     MarkedText
 */

const NESTING_MAXIMUM = 6;
const QUOTE_START = /^>( |$|(?=>+ ))/;
const ITEM_START = /^ ?(?:[-*]|(\d{1,3})[.)]) (?=\S)/;
const FENCE_START = /^([^`]*)(`{3,20})([^`]*)$/;
/** @type {Record<string, string | undefined>} */
const TAGS_OF_MARKS = {
  "*": "strong", "**": "strong", "***": "strong.slanted",
  _: "em", __: "strong", "~": "s", "~~": "s",
};
const TOKENS = [
  /\n|¯\\_\(ツ\)_|\\(?<escaped>[*_~`[@>])/,
  /(?<ticks>`+)|(?<mark>\*+|_+|~+)/,
  /\[(?<label>[^[\]\n]{1,300})\](?=\((https?:\/\/|mailto:))/,
  /(?<![a-z\d])(?<web>https?:\/\/|(?<![./@-])www\.)(?=[\p{L}\d[])/u,
  /(?<![a-z\d.+@/-])(mailto:)?(?<mail>[a-z\d][\w.+-]{0,63}@([a-z\d-]{1,63}\.){1,8}[a-z]{2,24})/,
  /(?<![a-z\d@])@(?<name>[\w\p{sc=Latn}.-]{0,63}[\w\p{sc=Latn}]|\p{L}[\p{L}\p{M}\w]{0,63})/u,
];
const NEXT_TOKEN = new RegExp(TOKENS.map(({ source }) => source).join("|"), "giu");

/** @param {string} text */
export function parseText(text) {
  return parseBlocks(text.split(/\r?\n/), 0);
}

/** @type {(lines: string[], depth: number) => TextPart[]} */
function parseBlocks(lines, depth) {
  const parts = /** @type {TextPart[][]} */ ([]);
  const paragraph = /** @type {string[]} */ ([]);
  const lastFence = lines.findLastIndex((line) => line.includes("```"));
  let next = 0;

  /** @param {(line: string) => boolean} belongs */
  function takeLines(belongs) {
    const start = next;
    while (next < lines.length && belongs(lines[next])) next++;
    return lines.slice(start, next);
  }

  /** @param {MarkedText[]} blocks */
  function endParagraph(...blocks) {
    parts.push(new SpanParser(paragraph.splice(0).join("\n")).parse(), blocks);
  }

  /** @param {string} line */
  function listItem(line) {
    const [start = "", value] = ITEM_START.exec(line) ?? [];
    const rest = takeLines((line) => line.startsWith("  "));
    const indent = new RegExp(`^ {0,${Math.max(rest[0]?.search(/\S/) ?? 0, 2)}}`);
    const content = [line.slice(start.length), ...rest.map((line) => line.replace(indent, ""))];
    return { tag: "li", value, parts: parseBlocks(content, depth + 1) };
  }

  /** @type {(fence: string, first: string) => MarkedText} */
  function codeBlock(fence, first) {
    const isLanguage = /^[\w+#.-]{0,20}$/.test(first.trim());
    const closing = new RegExp(`(?<!\`)${fence}+(?=\\s|$)`);
    const code = takeLines((line) => !closing.test(line));
    const line = lines[next] ?? "";
    const last = line.slice(0, line.search(closing));
    // Text may follow the fence.
    lines[next] = line.slice(last.length).replace(/^`+/, "");
    if (!lines[next].trim()) next++;
    if (!isLanguage) code.unshift(first);
    if (last.trim()) code.push(last);
    return { tag: "code.block", title: isLanguage ? first.trim() : "", parts: [code.join("\n")] };
  }

  while (next < lines.length) {
    const line = lines[next++];
    const [, before, fence, after] = FENCE_START.exec(line) ?? [];
    if (depth < NESTING_MAXIMUM && QUOTE_START.test(line)) {
      const quoted = [line, ...takeLines((line) => QUOTE_START.test(line))];
      const content = quoted.map((line) => line.replace(QUOTE_START, ""));
      endParagraph({ tag: "blockquote", parts: parseBlocks(content, depth + 1) });
    } else if (depth < NESTING_MAXIMUM && ITEM_START.test(line)) {
      const items = [listItem(line)];
      while (ITEM_START.test(lines[next] ?? "")) items.push(listItem(lines[next++]));
      endParagraph({ tag: items[0].value ? "ol" : "ul", parts: items });
    } else if (fence && (before ? next <= lastFence && after[0] !== " " : next < lines.length)) {
      if (before.trim()) paragraph.push(before);
      endParagraph(codeBlock(fence, after));
    } else {
      paragraph.push(line);
    }
  }
  endParagraph();
  return parts.flat();
}

/** Parses one paragraph. */
class SpanParser {
  #text;
  #at = 0;
  /** @type {TextPart[]} */
  #parts = [];
  /** @type {{mark: string, index: number}[]} Until it closes, a mark is text in `parts`. */
  #open = [];
  /** @type {Map<number, number>} From each run of backticks to the next one of its length. */
  #codeEnds = new Map();

  /** @param {string} text */
  constructor(text) {
    this.#text = text;
    const starts = new Map();
    for (const { 0: run, index } of text.matchAll(/`+|\n/g)) {
      if (run === "\n") starts.clear();
      this.#codeEnds.set(starts.get(run), index);
      starts.set(run, index);
    }
  }

  parse() {
    for (;;) {
      NEXT_TOKEN.lastIndex = this.#at;
      const match = NEXT_TOKEN.exec(this.#text);
      this.#parts.push(this.#text.slice(this.#at, match?.index));
      if (!match) return this.#parts;
      this.#at = NEXT_TOKEN.lastIndex;
      this.#parts.push(this.#read(match));
    }
  }

  /** @type {(match: RegExpExecArray) => TextPart} */
  #read({ 0: token, index: start, groups: { escaped, ticks, mark, label, web, mail, name } = {} }) {
    const text = this.#text;
    const openMarks = this.#open.map(({ mark }) => mark).join("");
    const codeEnd = ticks && this.#codeEnds.get(start);
    if (mark) return this.#readMark(mark, text[start - 1] ?? " ", text[this.#at] ?? " ");
    if (mail) return linkPart(mail, "mailto:");
    // The target follows as a link of its own, so no label can hide it.
    if (label) return { tag: "span", parts: [...new SpanParser(label).parse(), " "] };
    if (web) {
      this.#at = Math.max(endOfLink(text, start, openMarks), this.#at);
      return linkPart(text.slice(start, this.#at), web.endsWith(".") ? "https://" : "");
    }
    if (name) {
      while (openMarks.includes("_") && text[this.#at - 1] === "_") this.#at--;
      return { tag: "bdi.mention", parts: [text.slice(start, this.#at)] };
    }
    if (codeEnd) {
      const code = text.slice(this.#at, codeEnd).replace(/^ (.+) $/, "$1");
      this.#at = codeEnd + ticks.length;
      return { tag: ticks.length < 3 ? "code" : "code.block", parts: [code] };
    }
    if (token === "\n") this.#open = [];
    return escaped ?? token;
  }

  /** @type {(run: string, before: string, after: string) => string} Returns what stays text. */
  #readMark(run, before, after) {
    const isInWord = (letter = "") => /[\p{L}\p{N}]/u.test(letter) && !UNSPACED_SCRIPT.test(letter);
    while (before.trim() && !isInWord(after) && TAGS_OF_MARKS[run]) {
      const closed = this.#open.findLastIndex(({ mark }) => run.startsWith(mark));
      if (closed < 0) break;
      const [{ mark, index }] = this.#open.splice(closed);
      const parts = this.#parts.splice(index).slice(1);
      this.#parts.push({ tag: `${TAGS_OF_MARKS[mark]}`, parts });
      run = run.slice(mark.length);
    }
    // Paths such as `src/*/*.c` have no marks.
    if (TAGS_OF_MARKS[run] && after.trim() && !isInWord(before) && before !== "/") {
      this.#open.push({ mark: run, index: this.#parts.length });
      if (this.#open.length > NESTING_MAXIMUM) this.#open.shift();
    }
    return run;
  }
}

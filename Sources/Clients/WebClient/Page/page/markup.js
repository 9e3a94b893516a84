// Parses the common subset of Markdown, links and mentions. It takes linear time: nesting has a
// limit, and no pattern looks ahead without one.
import { parseCommonMark } from "./commonmark-blocks.js";
import { endOfLink, linkPart } from "./links.js";
import { ENCLOSING_SIGNS, LOOKAROUND_LENGTH, NESTING_MAXIMUM } from "./markup-tokens.js";
import { UNDERSCORED_NAME, isInWord, mentionAt, tokenPattern } from "./markup-tokens.js";

/**
 * @typedef {import("./markup-tokens.js").TextPart} TextPart
 * @typedef {import("./markup-tokens.js").MarkedText} MarkedText
 * @typedef {import("./markup-tokens.js").MentionTargets} MentionTargets
 * @typedef {import("./markup-tokens.js").NameIndex} NameIndex
 */

const QUOTE_START = /^>( |$|(?=>+ ))/;
const ITEM_START = /^ ?(?:[-*]|(0|[1-9]\d{0,2})[.)]) (?=\S)/;
const FENCE_START = /^([^`]*)(`{3,20})([^`]*)$/;
/** @type {Record<string, string | undefined>} */
const TAGS_OF_MARKS = {
  "*": "strong", "**": "strong", "***": "strong.slanted",
  _: "em", __: "strong", "~": "s", "~~": "s",
};
const NEXT_TOKEN = tokenPattern(
  // Faces and the keycap emoji contain no marks.
  /\n|¯\\_\(ツ\)_|>_<|\*\p{M}/u,
  /(?<ticks>`+)|(?<mark>\*+(?!\p{M})|_+|~+|(\\\*){1,3}|(\\_){1,3}|(\\~){1,3})|\\(?=[`[@>])/u,
);
/** Ends the text before a backslash that may escape. In `dir\_old` it belongs to a path. */
const BEFORE_ESCAPE = /(^|[\s("'*_~\p{Pi}\p{Ps}])$/u;
const WINDOWS_PATH = /\\([^*_~`]|$)|\b[a-z]:$/i;

/**
 * Bots write CommonMark. People type many of its signs without meaning them, so the rest of this
 * file guesses which ones are marks.
 *
 * @type {(text: string, targets?: MentionTargets, options?: {isOfBot?: boolean}) => TextPart[]}
 */
export function parseText(text, targets = new Map(), { isOfBot = false } = {}) {
  const lengths = [...new Set([...targets.keys()].map(({ length }) => length))]
    .filter((length) => length <= LOOKAROUND_LENGTH)
    .sort((left, right) => right - left);
  const [lines, names] = [text.split(/\r?\n/), { users: targets, lengths }];
  return isOfBot ? parseCommonMark(lines, names) : parseBlocks(lines, 0, names);
}

/** @type {(lines: string[], depth: number, names: NameIndex) => TextPart[]} */
function parseBlocks(lines, depth, names) {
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
    parts.push(new SpanParser(paragraph.splice(0).join("\n"), names).parse(), blocks);
  }

  /** @param {string} line */
  function listItem(line) {
    const [start = "", value] = ITEM_START.exec(line) ?? [];
    const rest = takeLines((line) => line.startsWith("  "));
    const indent = new RegExp(`^ {0,${Math.max(rest[0]?.search(/\S/) ?? 0, 2)}}`);
    const content = [line.slice(start.length), ...rest.map((line) => line.replace(indent, ""))];
    return { tag: "li", value, parts: parseBlocks(content, depth + 1, names) };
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
      endParagraph({ tag: "blockquote", parts: parseBlocks(content, depth + 1, names) });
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

/** @type {(run: string, before: string, after: string) => boolean} */
function canOpenMark(run, before, after) {
  // `src/*`, `a.*`, `(a)*b` and `count(*)` have no marks.
  const isCode = /([/\\)\]}]|(?<!\.)\.)$/.test(before) || /^[)\]},;]/.test(after);
  // Nor do `~/notes`, `*.log`, `*.*` and `*_*`.
  const isPattern = /^(.)(\/|[.\\][\p{L}\d]|[._-]\\?\1)/u.test(run + after);
  const isIdentifier = UNDERSCORED_NAME.test(run + after);
  return /^\S/.test(after) && !isInWord(before.at(-1)) && !isCode && !isPattern && !isIdentifier;
}

/** @type {(run: string, before: string, after: string) => boolean} */
function canCloseMark(run, before, after) {
  const restOfFileName = run[0] === "_" ? /^[\p{L}\w()-]*[./\\][\p{L}\d]/u : /^[.\\][a-z\d]/i;
  return /[^\s/\\]$/.test(before) && !isInWord(after[0]) && !restOfFileName.test(after);
}

/** Parses one paragraph. */
class SpanParser {
  #text;
  #names;
  #at = 0;
  /** @type {TextPart[]} */
  #parts = [];
  /**
   * Until it closes, a mark is text in `parts`. Then `escapes` replace the parts at their indices.
   *
   * @type {{mark: string, index: number, escapes: Map<number, string>}[]}
   */
  #open = [];
  /** @type {Map<number, number>} From each run of backticks to the next one of its length. */
  #codeEnds = new Map();
  /** Where the last link has ended, and where the last escaped code would end. */
  #linkEnd = -1;
  #escapedCodeEnd = -1;

  /**
   * @param {string} text
   * @param {NameIndex} names
   */
  constructor(text, names) {
    this.#text = text;
    this.#names = names;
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
  #read({ 0: token, index: start, groups: { ticks, mark, label, target, web, mail, name } = {} }) {
    const text = this.#text;
    const openMarks = this.#open.map(({ mark }) => mark).join("");
    const codeEnd = ticks && this.#codeEnds.get(start);
    if (mark) return this.#readMark(mark, start);
    if (token === "\\") return this.#readBackslash(start);
    if (mail) return linkPart(token, token === mail ? "mailto:" : "");
    if (label) {
      // The target follows as a link of its own, so no label can hide it.
      if (this.#isLink(target)) return { tag: "span", parts: [...this.#parseInner(label), " "] };
      this.#at = start + 1;
      return "[";
    }
    if (web) {
      this.#at = this.#linkEnd = Math.max(endOfLink(text, start, openMarks), this.#at);
      return linkPart(text.slice(start, this.#at), web.endsWith(".") ? "https://" : "");
    }
    if (name) {
      while (openMarks.includes("_") && text[this.#at - 1] === "_") this.#at--;
      const { part, end } = mentionAt(text, start, this.#at, this.#names);
      this.#at = end;
      return part;
    }
    if (codeEnd) {
      const code = text.slice(this.#at, codeEnd).replace(/^ (.+) $/, "$1");
      this.#at = codeEnd + ticks.length;
      return { tag: ticks.length < 3 ? "code" : "code.block", parts: [code] };
    }
    if (token === "\n") this.#open = [];
    return token;
  }

  /** @type {(text: string) => TextPart[]} */
  #parseInner(text) {
    return new SpanParser(text, this.#names).parse();
  }

  #isLink(target = "") {
    return typeof this.#parseInner(target)[1] === "object";
  }

  /** @param {number} start Returns the text before and after the token that begins there. */
  #around(start) {
    const before = this.#text.slice(Math.max(0, start - LOOKAROUND_LENGTH), start);
    return [before, this.#text.slice(this.#at, this.#at + LOOKAROUND_LENGTH)];
  }

  /** @param {number} start A backslash stays unless code, a label, a name or a quote follows. */
  #readBackslash(start) {
    const [before, after] = this.#around(start);
    const next = NEXT_TOKEN.exec(this.#text);
    const { ticks, target } = (next?.index === this.#at && next.groups) || {};
    const codeEnd = this.#codeEnds.get(this.#at);
    const isQuote = /(^|\n)$/.test(before) && QUOTE_START.test(after);
    const wouldAct = codeEnd || isQuote || /^@[\p{L}\d]/u.test(after) || this.#isLink(target);
    if (!(wouldAct && BEFORE_ESCAPE.test(before)) && this.#at !== this.#escapedCodeEnd) return "\\";
    if (codeEnd) this.#escapedCodeEnd = codeEnd;
    this.#at += ticks?.length ?? 1;
    return this.#text.slice(start + 1, this.#at);
  }

  /**
   * Returns what stays text. An escaped mark pairs like any other, and loses its backslash only
   * when it finds its partner.
   *
   * @type {(token: string, start: number) => string}
   */
  #readMark(token, start) {
    let run = token.replaceAll("\\", "");
    const isEscaped = run !== token;
    const [before, after] = this.#around(start);
    const isInPath = isEscaped && WINDOWS_PATH.test(before.split(/\s/).at(-1) ?? "");
    if (isInPath || ENCLOSING_SIGNS.test(before.slice(-1) + after.slice(0, 1))) return token;
    const canClose = start === this.#linkEnd || canCloseMark(run, before, after);
    while (canClose && TAGS_OF_MARKS[run]) {
      const closed = this.#open.findLastIndex(({ mark }) => run.startsWith(mark));
      if (closed < 0) break;
      const { mark, index, escapes } = this.#open[closed];
      if (this.#parts[index] !== mark) {
        this.#open.splice(closed, 1);
        this.#parts.push((this.#parts[index] = mark));
      } else if (isEscaped) {
        // In `copy *2024 backup\*` nothing closes the first mark, so the backslash stays.
        escapes.set(this.#parts.length, run);
        // A span that began in between would move this part.
        this.#open.length = closed + 1;
        return token.slice(0, 2 * run.length);
      } else {
        for (const [place, plain] of escapes) this.#parts[place] = plain;
        this.#open.splice(closed);
        const parts = this.#parts.splice(index).slice(1);
        this.#parts.push({ tag: `${TAGS_OF_MARKS[mark]}`, parts });
      }
      run = run.slice(mark.length);
    }
    const canOpen = TAGS_OF_MARKS[run] && canOpenMark(run, before, after);
    if (canOpen && (!isEscaped || BEFORE_ESCAPE.test(before))) {
      this.#open.push({ mark: run, index: this.#parts.length, escapes: new Map() });
      if (this.#open.length > NESTING_MAXIMUM) this.#open.shift();
    }
    return isEscaped ? token.slice(0, 2 * run.length) : run;
  }
}

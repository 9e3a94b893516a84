// Parses the code, emphasis, links and mentions in one paragraph of a bot's message.
// Source: CommonMark 0.31 §2.4 and §6, and the strikethrough of GitHub Flavored Markdown.
import { backslashesOfPaths, mayEndEmphasis, mayStartEmphasis } from "./commonmark-literals.js";
import { UNSPACED_SCRIPT, endOfLink, linkPart } from "./links.js";
import { LOOKAROUND_LENGTH, NESTING_MAXIMUM, mentionAt, tokenPattern } from "./markup-tokens.js";

/**
 * @typedef {import("./markup-tokens.js").TextPart} TextPart
 * @typedef {import("./markup-tokens.js").NameIndex} NameIndex
 * @typedef {{run: string, canOpen: boolean, canClose: boolean}} DelimiterRun
 */

/** A longer run stays text, which limits the nesting. */
const DELIMITER_RUN_MAXIMUM = 5;
const ESCAPED_SIGN = /\\(?<escaped>[!-/:-@[-`{-~\n])/g;
const NEXT_COMMONMARK_TOKEN = tokenPattern(
  // A face, and the pattern for a folder at any depth.
  /(?<literal>¯\\_\(ツ\)_|>_<|\*\*\/[^\s*]{1,64}\/\*\*)/u,
  ESCAPED_SIGN,
  // The keycap emoji begins with an asterisk.
  /(?<ticks>`+)|(?<run>\*+(?!\p{M})|_+|~+)/u,
  /<(?<bracketed>https?:\/\/[^\s<>]{1,2000}|[\w.+-]{1,64}@[a-z\d.-]{1,255})>/,
  /(?<![a-z\d.+@/-])(?<escapedMail>[a-z\d](\\_|[\w.+-]){0,63}@([a-z\d-]{1,63}\.){1,8}[a-z]{2,24})/,
);

/** @type {(text: string, names: NameIndex) => TextPart[]} */
export function parseCommonMarkSpans(text, names) {
  return new CommonMarkSpans(text, names).parse();
}

/** @param {string} text */
function withoutEscapes(text) {
  return text.replace(ESCAPED_SIGN, "$1");
}

/** @type {(run: string, before: string, after: string) => DelimiterRun} */
function delimiterRun(run, before, after) {
  const isBoundary = (/** @type {string} */ sign) => /[\s\p{P}\p{S}]/u.test(sign);
  /** @type {(inner: string, outer: string) => boolean} */
  const flanks = (inner, outer) => {
    if (/\s/.test(inner)) return false;
    if (isBoundary(outer)) return true;
    // Deviates: CommonMark §6.2 would leave the marks of `**注意：**这里`, for lack of a space.
    return run[0] !== "_" && (!isBoundary(inner) || UNSPACED_SCRIPT.test(outer));
  };
  return { run, canOpen: flanks(after, before), canClose: flanks(before, after) };
}

/** @type {(opener: DelimiterRun, closer: DelimiterRun) => boolean} */
function canPairRuns(opener, closer) {
  // This is the "rule of three". It keeps the first two runs of `*a**b**c*` apart.
  const isAmbiguous = (opener.canClose || closer.canOpen) && closer.run.length % 3 !== 0;
  const addsUpToThree = (opener.run.length + closer.run.length) % 3 === 0;
  return opener.run[0] === closer.run[0] && !(isAmbiguous && addsUpToThree);
}

class CommonMarkSpans {
  #text;
  #names;
  #at = 0;
  /** @type {TextPart[]} */
  #parts = [];
  /** @type {(DelimiterRun & {index: number})[]} Their unused marks are text in `parts[index]`. */
  #openers = [];
  /** @type {Map<number, number[]>} Where the backtick runs of each length begin, the last first. */
  #tickStarts = new Map();
  #pathBackslashes;
  /** Where the last link has ended. */
  #linkEnd = -1;

  /**
   * @param {string} text
   * @param {NameIndex} names
   */
  constructor(text, names) {
    this.#text = text;
    this.#names = names;
    this.#pathBackslashes = backslashesOfPaths(text);
    for (const { 0: run, index } of [...text.matchAll(/`+/g)].reverse()) {
      if (!this.#tickStarts.has(run.length)) this.#tickStarts.set(run.length, []);
      this.#tickStarts.get(run.length)?.push(index);
    }
  }

  parse() {
    while (this.#at < this.#text.length) {
      NEXT_COMMONMARK_TOKEN.lastIndex = this.#at;
      const token = NEXT_COMMONMARK_TOKEN.exec(this.#text);
      this.#parts.push(this.#text.slice(this.#at, token?.index));
      this.#at = token ? NEXT_COMMONMARK_TOKEN.lastIndex : this.#text.length;
      if (token) this.#parts.push(this.#read(token));
    }
    return this.#parts;
  }

  /** @type {(match: RegExpExecArray) => TextPart} */
  #read({ 0: token, index: start, groups = {} }) {
    const { escaped, ticks, run, bracketed, escapedMail, mail, label, target, web } = groups;
    if (groups.literal) return token;
    if (escaped) return this.#readEscape(escaped, start);
    if (ticks) return this.#readCode(ticks);
    if (run) return this.#readRun(run, start);
    if (bracketed) return linkPart(bracketed, bracketed.includes(":") ? "" : "mailto:");
    if (escapedMail) return linkPart(withoutEscapes(token), "mailto:");
    if (mail) return linkPart(token, token === mail ? "mailto:" : "");
    if (label) return this.#readLabel(label, target, start);
    const openMarks = this.#openers.map(({ run }) => run).join("");
    if (web) {
      this.#at = Math.max(endOfLink(this.#text, start, `${openMarks}\\`), this.#at);
      this.#linkEnd = this.#at;
      const address = withoutEscapes(this.#text.slice(start, this.#at));
      return linkPart(address, web.endsWith(".") ? "https://" : "");
    }
    while (openMarks.includes("_") && this.#text[this.#at - 1] === "_") this.#at--;
    const { part, end } = mentionAt(this.#text, start, this.#at, this.#names);
    this.#at = end;
    return part;
  }

  /** @type {(sign: string, start: number) => string} In a path, only a backtick is escaped. */
  #readEscape(sign, start) {
    if (!this.#pathBackslashes.has(start) || sign === "`") return sign;
    this.#at = start + 1;
    return "\\";
  }

  /** @type {(ticks: string) => TextPart} */
  #readCode(ticks) {
    const starts = this.#tickStarts.get(ticks.length) ?? [];
    while (starts[starts.length - 1] < this.#at) starts.pop();
    const end = starts.pop();
    if (end === undefined) return ticks;
    const code = this.#text.slice(this.#at, end).replaceAll("\n", " ");
    this.#at = end + ticks.length;
    return { tag: "code", parts: [code.replace(/^ (.+) $/, "$1")] };
  }

  /**
   * The target follows as a link of its own, so no label can hide it.
   *
   * @type {(label: string, target: string, start: number) => TextPart}
   */
  #readLabel(label, target, start) {
    const isLink = typeof parseCommonMarkSpans(target, this.#names)[1] === "object";
    if (isLink) return { tag: "span", parts: [...parseCommonMarkSpans(label, this.#names), " "] };
    this.#at = start + 1;
    return "[";
  }

  /** @type {(run: string, start: number) => string} Returns the marks that close nothing. */
  #readRun(run, start) {
    if (run[0] === "~" ? run.length !== 2 : run.length > DELIMITER_RUN_MAXIMUM) return run;
    const before = this.#text.slice(Math.max(start - LOOKAROUND_LENGTH, 0), start);
    const after = this.#text.slice(this.#at, this.#at + LOOKAROUND_LENGTH);
    const [next = " "] = after;
    const delimiter = delimiterRun(run, [...before.slice(-2)].at(-1) ?? " ", next);
    const mayEnd = start === this.#linkEnd || mayEndEmphasis(run, before, after);
    const unused = delimiter.canClose && mayEnd ? this.#closeSpans(delimiter) : run;
    if (unused && delimiter.canOpen && mayStartEmphasis(run, before, after)) {
      this.#openers.push({ ...delimiter, index: this.#parts.length });
      if (this.#openers.length > NESTING_MAXIMUM) this.#openers.shift();
    }
    return unused;
  }

  /** @param {DelimiterRun} closer Returns the marks that are left of it. */
  #closeSpans(closer) {
    let unused = closer.run;
    while (unused) {
      const place = this.#openers.findLastIndex((opener) => canPairRuns(opener, closer));
      if (place < 0) break;
      const { index } = this.#openers[place];
      const marks = String(this.#parts[index]);
      const count = Math.min(marks.length, unused.length, 2);
      const tag = marks[0] === "~" ? "s" : ["em", "strong"][count - 1];
      this.#parts.push({ tag, parts: this.#parts.splice(index + 1) });
      this.#parts[index] = marks.slice(count);
      this.#openers.length = marks.length > count ? place + 1 : place;
      unused = unused.slice(count);
    }
    return unused;
  }
}

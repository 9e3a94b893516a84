// Parses the blocks of a bot's message. It reads each line once, and nesting has a limit.
// Source: CommonMark 0.31 §4 and §5, and the tables of GitHub Flavored Markdown.
import { parseCommonMarkSpans } from "./commonmark-spans.js";
import { NESTING_MAXIMUM } from "./markup-tokens.js";

/**
 * @typedef {import("./markup-tokens.js").TextPart} TextPart
 * @typedef {import("./markup-tokens.js").MarkedText} MarkedText
 * @typedef {object} OpenContainer The whole message, a quote or a list item.
 * @property {TextPart[]} parts
 * @property {number} [indent] How far the lines of an item are indented. A quote has none.
 * @property {{node: MarkedText, sign: string, start: number}} [list] Its newest list.
 * @property {string} [gap] What would stand between its last block and a new paragraph.
 * @typedef {{kind: "paragraph" | "indented", lines: string[]}
 *     | {kind: "table", lines: string[], divider: string}
 *     | {kind: "fenced", lines: string[], fence: string, indent: number, title: string}} OpenLeaf
 */

/** The distance between tab stops, and the indentation that makes a line code. */
const TAB_COLUMNS = 4;
/** `>_<` is a face. */
const QUOTE_MARKER = /^ {0,3}>(?!_<)/;
const ITEM_MARKER = /^ {0,3}(?:[-+*]|(\d{1,9})[.)])(?=[ \t]|$)/;
const OPENING_FENCE = /^( {0,3})(`{3,}(?=[^`]*$)|~{3,})\s*(\S{0,40})/;
const CLOSING_FENCE = /^ {0,3}(`+|~+)\s*$/;
const HEADING_MARKER = /^ {0,3}(#{1,6})(?=[ \t]|$)/;
/** CommonMark accepts a single hyphen too. In a streamed answer that is the start of a list. */
const HEADING_UNDERLINE = /^ {0,3}(=+|--+)\s*$/;
const RULE_LINE = /^ {0,3}([-*_])([ \t]*\1){2,200}\s*$/;
const TABLE_DIVIDER = /^(?=.*\|)(?=.*-)[\s|:-]+$/;
const TABLE_COLUMNS_MAXIMUM = 32;

/** @type {(lines: string[], names: import("./markup-tokens.js").NameIndex) => TextPart[]} */
export function parseCommonMark(lines, names) {
  return new CommonMarkBlocks((text) => parseCommonMarkSpans(text, names)).parse(lines);
}

/** The part of a line that is not read yet. It knows its column, since a tab's width varies. */
class LineRest {
  #column = 0;

  /** @param {string} text */
  constructor(text) {
    this.text = text;
  }

  get isBlank() {
    return !this.text.trim();
  }

  /** The columns before its first visible character. */
  get indent() {
    let column = this.#column;
    for (const sign of this.text.slice(0, this.text.search(/[^ \t]|$/))) {
      column += widthAt(column, sign);
    }
    return column - this.#column;
  }

  /** Its text, indented with spaces. */
  get spaced() {
    return this.text.replace(/^[ \t]+/, () => " ".repeat(this.indent));
  }

  /** @param {number} columns Of a tab that reaches beyond them, spaces are left. */
  skip(columns) {
    const end = this.#column + columns;
    let [at, column] = [0, this.#column];
    while (column < end) column += widthAt(column, this.text[at++]);
    this.text = " ".repeat(column - end) + this.text.slice(at);
    this.#column = end;
    return this.text;
  }

  /** @param {number} columns Skips at most so many. Later tabs stay tabs. */
  skipIndent(columns) {
    return this.skip(Math.min(columns, this.indent));
  }

  /** Returns whether it began with the marker of a quote. */
  skipQuoteMarker() {
    const [marker] = QUOTE_MARKER.exec(this.spaced) ?? [];
    if (!marker) return false;
    this.skip(marker.length);
    this.skipIndent(1);
    return true;
  }
}

/** @type {(column: number, sign: string) => number} */
function widthAt(column, sign) {
  return sign === "\t" ? TAB_COLUMNS - (column % TAB_COLUMNS) : 1;
}

/** @param {string} line */
function tableCells(line) {
  const inner = line.trim().replace(/^\||(?<!\\)\|$/g, "");
  return inner.split(/(?<!\\)\|/).map((cell) => cell.trim().replaceAll("\\|", "|"));
}

/** Containers hold other blocks. The innermost one may have an open leaf, which collects lines. */
class CommonMarkBlocks {
  #parseSpans;
  /** @type {OpenContainer[]} */
  #open = [{ parts: [], indent: 0 }];
  /** How many of the open containers go on in the current line. */
  #continuedCount = 1;
  /** @type {OpenLeaf | undefined} */
  #leaf;
  #isLastLine = false;

  /** @param {(text: string) => TextPart[]} parseSpans */
  constructor(parseSpans) {
    this.#parseSpans = parseSpans;
  }

  /** @param {string[]} lines */
  parse(lines) {
    for (const [index, text] of lines.entries()) {
      this.#isLastLine = index === lines.length - 1;
      const line = new LineRest(text);
      this.#continueContainers(line);
      if (this.#continueCode(line)) continue;
      this.#beginContainers(line);
      this.#readLeaf(line);
    }
    this.#endLeaf();
    return this.#open[0].parts;
  }

  get #innermost() {
    return this.#open[this.#open.length - 1];
  }

  /** The open leaf, if the current line is inside all its containers. */
  get #continuedLeaf() {
    return this.#continuedCount === this.#open.length ? this.#leaf : undefined;
  }

  /** @param {LineRest} line Skips the markers and the indentation of its containers. */
  #continueContainers(line) {
    this.#continuedCount = 0;
    for (const { indent } of this.#open) {
      const isQuote = indent === undefined;
      if (isQuote ? !line.skipQuoteMarker() : !line.isBlank && line.indent < indent) break;
      if (!isQuote) line.skipIndent(indent);
      this.#continuedCount += 1;
    }
  }

  /** @param {LineRest} line Returns whether it belongs to an open block of code. */
  #continueCode(line) {
    const leaf = this.#continuedLeaf;
    if (leaf?.kind === "fenced") {
      if (CLOSING_FENCE.exec(line.spaced)?.[1].startsWith(leaf.fence)) this.#endLeaf();
      else leaf.lines.push(line.skipIndent(leaf.indent));
      return true;
    }
    if (leaf?.kind !== "indented" || (!line.isBlank && line.indent < TAB_COLUMNS)) return false;
    leaf.lines.push(line.skipIndent(TAB_COLUMNS));
    return true;
  }

  /** @type {(line: LineRest) => void} Skips the markers of new quotes and items. */
  #beginContainers(line) {
    const { spaced } = line;
    if (this.#continuedCount > NESTING_MAXIMUM || RULE_LINE.test(spaced)) return;
    if (line.skipQuoteMarker()) {
      const quote = { tag: "blockquote", parts: [] };
      this.#endBlocks();
      this.#add(quote, "\n");
      this.#continuedCount = this.#open.push({ parts: quote.parts });
      return this.#beginContainers(line);
    }
    const [marker, number] = ITEM_MARKER.exec(spaced) ?? [];
    if (!marker) return;
    // A sentence may wrap before a number with a full stop.
    const mayInterrupt = spaced.slice(marker.length).trim() && Number(number ?? 1) === 1;
    if (this.#continuedLeaf?.kind === "paragraph" && !mayInterrupt) return;
    line.skip(marker.length);
    const padding = !line.isBlank && line.indent <= TAB_COLUMNS ? line.indent : 1;
    line.skipIndent(padding);
    this.#beginItem(marker.slice(-1), marker.length + padding, number);
    this.#beginContainers(line);
  }

  /** @type {(sign: string, indent: number, number?: string) => void} */
  #beginItem(sign, indent, number) {
    this.#endBlocks();
    const parent = this.#innermost;
    if (parent.list?.sign !== sign || parent.list.node !== parent.parts.at(-1)) {
      parent.list = { node: { tag: number ? "ol" : "ul", parts: [] }, sign, start: Number(number) };
      this.#add(parent.list.node, "\n");
    }
    const { node, start } = parent.list;
    const item = { tag: "li", value: number && `${start + node.parts.length}`, parts: [] };
    node.parts.push(item);
    this.#continuedCount = this.#open.push({ parts: item.parts, indent });
  }

  /** @param {LineRest} rest */
  #readLeaf(rest) {
    if (rest.isBlank) return this.#endBlocks();
    const line = rest.spaced;
    if (this.#convertParagraph(line)) return;
    const [, spaces, fence, title] = OPENING_FENCE.exec(line) ?? [];
    const [heading, marks] = HEADING_MARKER.exec(line) ?? [];
    const isRule = RULE_LINE.test(line);
    if (!fence && !heading && !isRule && this.#continueText(line)) return;
    this.#endBlocks();
    if (fence) {
      this.#leaf = { kind: "fenced", lines: [], fence, indent: spaces.length, title };
    } else if (heading) {
      this.#addHeading(line.slice(heading.length).trimEnd().replace(/\s#+$/, ""), marks.length);
    } else if (isRule) {
      this.#add({ tag: "hr", parts: [] });
    } else if (rest.indent >= TAB_COLUMNS) {
      this.#leaf = { kind: "indented", lines: [rest.skipIndent(TAB_COLUMNS)] };
    } else {
      this.#leaf = { kind: "paragraph", lines: [line.trimStart()] };
    }
  }

  /** @param {string} line A paragraph goes on even without the markers of its containers. */
  #continueText(line) {
    const isRow =
      this.#continuedLeaf?.kind === "table" && tableCells(line).length <= TABLE_COLUMNS_MAXIMUM;
    if (!isRow && this.#leaf?.kind !== "paragraph") return false;
    this.#leaf?.lines.push(line.trimStart());
    return true;
  }

  /** @param {string} line Returns whether it makes the text above a heading or a table's header. */
  #convertParagraph(line) {
    const leaf = this.#continuedLeaf;
    if (leaf?.kind !== "paragraph") return false;
    if (HEADING_UNDERLINE.test(line)) {
      this.#leaf = undefined;
      this.#addHeading(leaf.lines.join("\n"), 2);
      return true;
    }
    const header = leaf.lines[leaf.lines.length - 1];
    if (!TABLE_DIVIDER.test(line) || !header.includes("|")) return false;
    const columnCount = tableCells(header).length;
    const missingCount = columnCount - tableCells(line).length;
    // The divider may be unfinished while an answer streams.
    const fits = missingCount === 0 || (missingCount > 0 && this.#isLastLine);
    if (!fits || columnCount > TABLE_COLUMNS_MAXIMUM) return false;
    leaf.lines.pop();
    this.#endLeaf();
    this.#leaf = { kind: "table", lines: [header], divider: line };
    return true;
  }

  /** Ends the leaf, and the containers that the current line has left. */
  #endBlocks() {
    this.#endLeaf();
    this.#open.length = this.#continuedCount;
  }

  #endLeaf() {
    const leaf = this.#leaf;
    this.#leaf = undefined;
    if (!leaf) return;
    const text = leaf.lines.join("\n");
    if (leaf.kind === "table") {
      this.#addTable(leaf.lines, leaf.divider);
    } else if (leaf.kind === "fenced") {
      this.#add({ tag: "code.block", title: leaf.title, parts: [text] });
    } else if (leaf.kind === "indented") {
      this.#add({ tag: "code.block", title: "", parts: [text.trimEnd()] });
    } else if (text) {
      // A paragraph has no element, so that the message's time fits beside its last line.
      for (const part of [this.#innermost.gap ?? "", ...this.#parseSpans(text)]) {
        this.#add(part, "\n\n");
      }
    }
  }

  /** @param {TextPart} part */
  #add(part, gap = "") {
    this.#innermost.parts.push(part);
    this.#innermost.gap = gap;
  }

  /** @type {(text: string, level: number) => void} The page's own headings are h1 and h2. */
  #addHeading(text, level) {
    this.#add({ tag: level > 2 ? "h4" : "h3", parts: this.#parseSpans(text.trim()) });
  }

  /** @type {(lines: string[], divider: string) => void} */
  #addTable(lines, divider) {
    const alignments = tableCells(divider).map(
      (cell) => cell.endsWith("-:") && (cell.startsWith(":") ? ".centred" : ".trailing"),
    );
    const rows = lines.map((line, row) => {
      const cells = tableCells(line);
      // A short row is filled up, but never gets more cells than it has characters.
      while (cells.length < Math.min(alignments.length, line.length)) cells.push("");
      const parts = cells.map((cell, column) => ({
        tag: (row === 0 ? "th" : "td") + (alignments[column] || ""),
        parts: this.#parseSpans(cell).map(withLineBreak),
      }));
      return { tag: "tr", parts };
    });
    // A wide table scrolls, also by keyboard.
    this.#add({ tag: "div.table", tabindex: 0, parts: [{ tag: "table", parts: rows }] });
  }
}

/** @type {(part: TextPart) => TextPart} A cell has no other way to break a line than `<br>`. */
function withLineBreak(part) {
  if (typeof part === "string") return part.replace(/<br ?\/?>/gi, "\n");
  return part.tag === "code" ? part : { ...part, parts: part.parts.map(withLineBreak) };
}

// Colours and a copy button for the manual's code. The patterns need to fit only its examples.

const COPIED_MILLISECONDS = 2000;
const SLASH_COMMENT = /(?<!\S)\/\/.*/;
const HASH_COMMENT = /(?<!\S)#(?: .*|$)/;
const STRING = /"(?:\\.|[^"\\\n])*"|(?<!\w)'[^'\n]*'|`[^`]*`/;
const NUMBER = /(?<![\w.$/-])(?:\d[\d_.]*|true|false|null|nil|True|False|None)(?![\w.-])/;
const CONTROL_WORDS = "if else for in while do break continue return try import class async await";

/** @typedef {{comment: RegExp, words: string}} Grammar */

/** @type {Grammar} */
const SCRIPT = {
  comment: SLASH_COMMENT,
  words: `${CONTROL_WORDS} const let function new of from export catch throw`,
};
/** @type {Grammar} */
const SHELL = { comment: HASH_COMMENT, words: "if then else fi for in while do done local export" };
/** @type {Grammar} For configuration files and for examples of calls. */
const PLAIN = { comment: HASH_COMMENT, words: "GET POST PUT PATCH DELETE" };
/** @type {Record<string, Grammar>} */
const GRAMMARS = {
  js: SCRIPT, jsx: SCRIPT, javascript: SCRIPT, ts: SCRIPT, json5: SCRIPT, html: SCRIPT,
  sh: SHELL, bash: SHELL,
  python: { comment: HASH_COMMENT, words: `${CONTROL_WORDS} def from with as and or not yield` },
  dart: { comment: SLASH_COMMENT, words: `${CONTROL_WORDS} final void` },
  swift: {
    comment: SLASH_COMMENT,
    words: `${CONTROL_WORDS} let var func struct guard switch case catch throws`,
  },
};

/**
 * Splits code into plain texts, and spans whose class is the kind of their token.
 *
 * @param {string} code @param {Grammar} grammar
 */
function coloured(code, { comment, words }) {
  const keyword = `(?<![\\w./-])(?:${words.replaceAll(" ", "|")})(?![\\w=-])|</?[a-z][\\w-]*>?`;
  const kinds = { comment: comment.source, string: STRING.source, keyword, number: NUMBER.source };
  const token = new RegExp(Object.values(kinds).map((source) => `(${source})`).join("|"), "m");
  // After each plain text, `split` gives one part for each group of the pattern.
  const classes = ["", ...Object.keys(kinds)];
  return code.split(token).flatMap((textContent, index) => {
    const className = classes[index % classes.length];
    if (!textContent) return [];
    if (!className) return textContent;
    return Object.assign(document.createElement("span"), { className, textContent });
  });
}

/** @param {Element} code */
function copyButton(code) {
  const button = document.createElement("button");
  button.textContent = "Copy";
  button.ariaLive = "polite";
  button.onclick = async () => {
    try {
      await navigator.clipboard.writeText(code.textContent ?? "");
      button.textContent = "Copied";
    } catch {
      // Browsers offer the clipboard only over HTTPS and on loopback addresses.
      getSelection()?.selectAllChildren(code);
      button.textContent = document.execCommand("copy") ? "Copied" : "Selected";
    }
    setTimeout(() => (button.textContent = "Copy"), COPIED_MILLISECONDS);
  };
  return button;
}

/** @param {HTMLPreElement} block */
export function enhanceCode(block) {
  const code = /** @type {Element} */ (block.firstElementChild);
  const grammar = GRAMMARS[block.dataset.language ?? ""] ?? PLAIN;
  code.replaceChildren(...coloured(code.textContent ?? "", grammar));
  const frame = Object.assign(document.createElement("div"), { className: "code-block" });
  block.replaceWith(frame);
  frame.append(block, copyButton(code));
}

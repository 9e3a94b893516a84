// Draws and reads the result of the parser.
import { element } from "./elements.js";
import { parseText } from "./markup.js";

const ATTRIBUTES_OF_TAGS = {
  a: { target: "_blank", rel: "noreferrer", dir: "ltr" },
  code: { dir: "ltr" },
  "code.block": { dir: "ltr" },
};

/** The account names that follow an `@`, in lower case. Links and code mention nobody. */
export function mentionedNames(text) {
  const names = ({ tag, parts = [] }) =>
    tag === "bdi.mention" ? parts[0].slice(1).toLowerCase() : parts.flatMap(names);
  return parseText(text).flatMap(names);
}

/** Turns a text into nodes. Mentions, links and code have no say in its direction. */
export function formatText(text) {
  return withParts(new DocumentFragment(), parseText(text));
}

function withParts(node, children) {
  let words = "";
  for (const child of children) {
    if (!child.tag) {
      words += child;
      continue;
    }
    const { tag, parts, ...own } = child;
    node.append(words, withParts(element(tag, { ...ATTRIBUTES_OF_TAGS[tag], ...own }), parts));
    words = "";
  }
  node.append(words);
  return node;
}

/** A text without its marks, for one line. */
export function plainText(text) {
  const plain = (part) => {
    const words = part.parts?.map(plain).join("") ?? part;
    return /^li|block/.test(part.tag) ? ` ${part.value ? `${part.value}. ` : ""}${words} ` : words;
  };
  return parseText(text).map(plain).join("").trim();
}

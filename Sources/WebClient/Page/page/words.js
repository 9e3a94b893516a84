import { element } from "./elements.js";

const MARKUP = new RegExp(
  [
    /```\n?(?<block>[^`]+)```/,
    /`(?<code>[^`\n]+)`/,
    /(?<link>https?:\/\/[^\s<>"\p{Cf}]{1,2000})/u,
    /(?<!\S)\*(?<bold>[^\s*][^*\n]*)(?<!\s)\*(?!\w)/,
    /(?<![\w@])@(?<mention>[\w.-]{0,63}\w)/,
  ].map((pattern) => pattern.source).join("|"),
  "gu",
);

/** The account names that follow an `@`, in lower case. Links and code mention nobody. */
export function mentionedNames(text) {
  return [...text.matchAll(MARKUP)].flatMap(({ groups: { bold, mention } }) =>
    bold ? mentionedNames(bold) : (mention?.toLowerCase() ?? []),
  );
}

/** Turns a text into nodes, with links, mentions, `*bold*` and code. */
export function formatText(text) {
  const nodes = [];
  let position = 0;
  for (const match of text.matchAll(MARKUP)) {
    nodes.push(text.slice(position, match.index), formatMatch(match.groups));
    position = match.index + match[0].length;
  }
  return [...nodes, text.slice(position)];
}

function formatMatch({ block, code, link, bold, mention }) {
  if (block) return element("code.block", block);
  if (code) return element("code", code);
  if (bold) return element("strong", bold);
  if (mention) return element("span.mention", `@${mention}`);
  // Punctuation at the end belongs to the sentence.
  const href = link.replace(link.includes("(") ? /[.,;:!?']{1,9}$/ : /[.,;:!?')]{1,9}$/, "");
  const attributes = { href, target: "_blank", rel: "noreferrer", dir: "ltr" };
  return [element("a", attributes, href.replace("https://", "")), link.slice(href.length)];
}

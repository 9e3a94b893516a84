// Draws and reads the result of the parser.
import { element } from "./elements.js";
import { LOOKAROUND_LENGTH } from "./markup-tokens.js";
import { parseText } from "./markup.js";
import { EVERYBODY, mentionTargets } from "./mentions.js";
import { describeMissingText, fullName, handleOf } from "./names.js";
import { fullAddress, linkTo, routeOf } from "./routes.js";
import { isEmbedded } from "./surface.js";

/** The parser reads this far beyond a cut, so that the cut changes no link or mark before it. */
const OVERHANG_LENGTH = 2000;
const EMOJI = /\p{RI}{2}|(\p{Emoji}(\ufe0f|\p{EMod})|\p{EPres})(\u200d.|[\p{M}\p{Cf}\p{EMod}])*/gu;
const LARGE_EMOJI_MAXIMUM = 3;
/** The browser would take the direction of such a text from the name in a mention. */
export const RIGHT_TO_LEFT_AFTER_MENTIONS = /^(@\S+\s+)+\P{L}*[\u0590-\u08ff]/u;

/** A view draws a message again when these change. */
export function mentionedNames(client, { mentions }) {
  return mentions?.map((user) => fullName(client, user));
}

/** Only the message's fields decide what is a mention, because only they notify. */
function parseMessage(client, { text = "", mentions = [], mention_all, more, from }, limit) {
  const options = { isOfBot: from && client.people.get(from)?.bot };
  const targets = mentionTargets(mentions.map((user) => client.people.get(user)), mention_all);
  let room = limit;
  function shown(part) {
    if (room <= 0) return [];
    if (part.user && part.user !== EVERYBODY) {
      part.parts = [`@${startOfText(fullName(client, part.user), LOOKAROUND_LENGTH)}`];
    }
    if (part.tag) return { ...part, parts: part.parts.flatMap(shown) };
    const words = startOfText(part, room);
    room -= part.length;
    return words;
  }
  const start = text.slice(0, limit + OVERHANG_LENGTH);
  // The library and the cluster cut previews too. Code that has lost its end stays as typed.
  const end = more || text.length >= limit ? startOfOpenCode(start) : start.length;
  return [...parseText(start.slice(0, end), targets, options), start.slice(end)].flatMap(shown);
}

/** Where the last line has a backtick without a partner, else the end of the text. */
function startOfOpenCode(text) {
  const line = text.slice(text.lastIndexOf("\n") + 1);
  const isOpen = !line.includes("``") && line.split("`").length % 2 === 0;
  return isOpen ? text.lastIndexOf("`") : text.length;
}

/** Does not cut a surrogate pair in two. */
function startOfText(text, length) {
  return text.slice(0, text.codePointAt(length - 1) > 0xffff ? length + 1 : length);
}

/**
 * Turns a message's text into nodes, and cuts it if it is longer than `limit`. Mentions, links and
 * code have no say in its direction.
 */
export function formatText(client, message, limit = Infinity) {
  const { text = "", attachments, from } = message;
  const hasFewEmoji = text.length < 100 && text.match(EMOJI)?.length <= LARGE_EMOJI_MAXIMUM;
  if (hasFewEmoji && !attachments && !text.replace(EMOJI, "").trim()) {
    return element("span.large-emoji", text);
  }
  function draw({ tag, parts, user, ...own }) {
    if (own.href) return withParts(element(tag, { dir: "ltr", ...linkTarget(own.href) }), parts);
    if (user && user !== EVERYBODY) [own["data-user"], own.title] = [user, handleOf(client, user)];
    const isMine = user === client.user || (user === EVERYBODY && from !== client.user);
    const attributes = { dir: tag.startsWith("code") && "ltr", ...own };
    return withParts(element(isMine ? `${tag}.mine` : tag, attributes), parts);
  }
  function withParts(node, parts) {
    let words = "";
    for (const part of parts) {
      if (part.tag) node.append(words, draw(part));
      words = part.tag ? "" : words + part;
    }
    node.append(words);
    return node;
  }
  const parts = parseMessage(client, message, text.length > limit ? limit : Infinity);
  return withParts(new DocumentFragment(), parts);
}

function linkTarget(href) {
  const [page, hash] = href.split("#");
  const { chat, seq, thread } = page === fullAddress(".") ? routeOf(`#${hash}`) : {};
  if (!chat) return { href, target: "_blank", rel: "noreferrer" };
  // An element has no addresses, so it shows the thread's first message.
  return thread && !isEmbedded ? { href } : linkTo(chat, seq ?? thread);
}

/** The start of a message's text for one line. Only lists and quotes keep a mark. */
export function plainText(client, message, limit) {
  const plain = (part) => {
    const words = part.parts?.map(plain).join("") ?? part;
    if (/^(h|t[hd])/.test(part.tag)) return ` ${words} `;
    const lead = part.value ? `${part.value}.` : { li: "•", blockquote: ">" }[part.tag];
    return /^li|block/.test(part.tag) ? ` ${lead ?? part.title ?? ""} ${words} ` : words;
  };
  const words = parseMessage(client, message, limit).map(plain).join("").trim();
  return RIGHT_TO_LEFT_AFTER_MENTIONS.test(message.text?.slice(0, 200)) ? `\u200f${words}` : words;
}

export function messageExcerpt(client, message) {
  return describeMissingText(message) ?? plainText(client, message, 200);
}

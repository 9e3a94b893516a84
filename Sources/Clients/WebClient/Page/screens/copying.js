// Copies selected messages as their senders typed them.
import { describeMissingText, filesOf, fullName } from "../page/names.js";
import { dateAndTime, shownTime } from "../page/times.js";
import { copyText } from "./modals.js";

/** @typedef {{node: HTMLElement, item: any}} CopiedRow */

/**
 * Several messages are copied whole, each with its sender and time. The browser copies a part of
 * one message.
 *
 * @type {(event: ClipboardEvent, context: any, rows: CopiedRow[]) => Promise<void>}
 */
export async function copyMessages(event, { client, timeline }, rows) {
  const range = rows[0] && selectedRange(rows[0].node.getRootNode());
  const selected = range ? rows.filter((row) => isRowSelected(range, row)) : [];
  if (!range || selected.length === 0) return;
  if (selected.length === 1 && !wantsSourceText(range, selected[0])) return;
  const messages = selected.map(({ item }) => item);
  event.clipboardData?.setData("text/plain", transcriptOf(client, messages));
  event.preventDefault();
  if (!messages.some(({ more }) => more)) return;
  // A long message arrives as a preview, and the event cannot wait for the rest.
  const whole = messages.map(async (one) => (one.more && (await timeline.entry(one.seq))) || one);
  await copyText(transcriptOf(client, await Promise.all(whole)));
}

/**
 * Browsers differ in how they report a selection in a shadow root. Firefox also divides it at each
 * element that cannot be selected.
 *
 * @param {any} root A document or a shadow root.
 */
function selectedRange(root) {
  const selection = root.getSelection?.() ?? getSelection();
  const parts = !root.getSelection && selection.getComposedRanges
    ? composedRanges(selection, root)
    : Array.from({ length: selection.rangeCount }, (_, index) => selection.getRangeAt(index));
  if (parts.length === 0) return undefined;
  const range = new Range();
  range.setStart(parts[0].startContainer, parts[0].startOffset);
  range.setEnd(parts.at(-1).endContainer, parts.at(-1).endOffset);
  return range;
}

/** @type {(selection: any, root: ShadowRoot) => any[]} */
function composedRanges(selection, root) {
  try {
    return selection.getComposedRanges({ shadowRoots: [root] });
  } catch {
    // The first version of this call, in Safari, takes the roots themselves.
    return selection.getComposedRanges(root);
  }
}

/** @type {(range: Range, node: Node) => string} */
function selectedTextIn(range, node) {
  const part = range.cloneRange();
  if (range.isPointInRange(node, 0)) part.setStart(node, 0);
  if (range.isPointInRange(node, node.childNodes.length)) part.setEnd(node, node.childNodes.length);
  return range.intersectsNode(node) ? part.toString() : "";
}

/** @type {(range: Range, row: CopiedRow) => boolean} A triple click ends in the next row. */
function isRowSelected(range, { node }) {
  return [...node.querySelectorAll(".text, .files")].some((part) => {
    const isInside = range.isPointInRange(part, 0) && !part.contains(range.endContainer);
    return isInside || selectedTextIn(range, part);
  });
}

/** @type {(range: Range, row: CopiedRow) => boolean} In a shell, backticks would run the code. */
function wantsSourceText(range, { node, item }) {
  const text = node.querySelector(".text");
  if (!text || !item.text || selectedTextIn(range, text) !== text.textContent) return false;
  return text.querySelector("code")?.textContent !== text.textContent;
}

/** @type {(client: any, messages: any[]) => string} */
function transcriptOf(client, messages) {
  const blocks = messages.map((message) => {
    const text = message.more ? `${message.text}…` : message.text;
    if (messages.length === 1) return text;
    const files = filesOf(message).map(({ name }) => `[${name}]`);
    const content = [...files, text].filter(Boolean).join("\n") || describeMissingText(message);
    return `${fullName(client, message.from)}, ${dateAndTime(shownTime(message))}\n${content}`;
  });
  return blocks.join("\n\n");
}

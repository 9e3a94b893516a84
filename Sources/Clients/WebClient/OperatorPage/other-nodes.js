// Where the operator can go on when the page's own node does not answer.
import { element, small } from "./formats.js";

/**
 * @typedef {{ring: {node: number}, survey: {silent: number[]},
 *     roster?: {nodes: {node: number, state: string, admin: string}[]}}} Overview
 */

/**
 * @param {Overview} overview The last one that the page has read.
 * @returns {HTMLElement[]} A sentence and a list, or nothing if the cluster has no other node.
 */
export function otherNodes({ ring, survey, roster }) {
  const others = (roster?.nodes ?? [])
    .filter(({ node, state, admin }) => node !== ring.node && state !== "gone" && admin);
  if (!others.length) return [];
  const items = others.map(({ node, admin }) => {
    const link = element("a", "", `n${node} at ${admin}`);
    Object.assign(link, { href: `${location.protocol}//${admin}/`, onclick: followWithToken });
    return element("li", "", link, survey.silent.includes(node) ? small(" gave no answer") : "");
  });
  return [element("p", "", "These nodes serve the same page:"), element("ul", "", ...items)];
}

/**
 * Only a click adds the token, so that a copied link does not contain it.
 * @this {HTMLAnchorElement}
 * @param {MouseEvent} event
 */
function followWithToken(event) {
  event.preventDefault();
  location.assign(`${this.href}#token=${sessionStorage.token}`);
}

// What the views need from their surroundings, which are the messenger's page or one element in
// somebody else's page.

/**
 * @typedef {object} Surface
 * @property {HTMLElement} root Holds the views, the dialogs and the toasts.
 * @property {AbortSignal} signal Aborts when the surface stops showing its user's chats.
 * @property {boolean} isInView
 * @property {(chat?: string, seq?: number) => void} goTo Without a chat, it leads to the list.
 * @property {Set<string>} [hiddenFeatures] The words of an element's attribute `hide`.
 * @property {(address: string) => boolean} [allowsPicture]
 * @property {import("../embed/app-cards.js").AppCards} [cards]
 */

/** Whether this script runs in somebody else's page, which keeps its title and its history. */
export const isEmbedded = ![...document.scripts].some(({ src }) => src === import.meta.url);

/** Of all that the page needs, browsers gained these last. `layout.css` has the same condition. */
export const isBrowserSupported =
  CSS.supports("(color: light-dark(red, red)) and selector(:has(a))");

/** @type {WeakMap<Node, Surface>} By document or shadow root. */
const surfaces = new WeakMap();
/** @type {Surface} */
let usedSurface;
/** Unlike the window, it is not shared with an embedding page. */
const viewEvents = new EventTarget();

/** @param {Surface} surface Its root is already in its document or shadow root. */
export function addSurface(surface) {
  surfaces.set(surface.root.getRootNode(), surface);
  usedSurface ??= surface;
  for (const name of ["pointerdown", "click", "contextmenu", "keydown", "focusin", "drop"]) {
    surface.root.addEventListener(name, () => (usedSurface = surface), { capture: true });
  }
}

/** The surface that the user has acted in last. Dialogs, toasts and navigation answer there. */
export function activeSurface() {
  return usedSurface;
}

/** @param {Node} node Has no surface before it is inserted. */
export function surfaceOf(node) {
  return surfaces.get(node.getRootNode());
}

/** @type {(node: Node, feature: string) => boolean} `embed.css` hides the fixed buttons. */
export function isFeatureHidden(node, feature) {
  return Boolean(surfaceOf(node)?.hiddenFeatures?.has(feature));
}

/** @param {Event} event The events of an app's card pass through the views, which ignore them. */
export function isFromCard(event) {
  return event.composedPath().some((node) => {
    return node instanceof HTMLSlotElement && node.className === "app-card";
  });
}

/**
 * Keeps state that outlives a view apart for each client, since one page can serve several users.
 *
 * @template State
 * @param {() => State} create
 * @returns {(client: object) => State}
 */
export function perClient(create) {
  const states = new WeakMap();
  return (client) => states.get(client) ?? states.set(client, create()).get(client);
}

/** @param {"attention" | "reminders"} name */
export function emitViewEvent(name) {
  viewEvents.dispatchEvent(new Event(name));
}

/** @type {(name: "attention" | "reminders", listener: () => void) => () => void} */
export function onViewEvent(name, listener) {
  viewEvents.addEventListener(name, listener);
  return () => viewEvents.removeEventListener(name, listener);
}

// The nodes that an app draws for messages of its own types. Each is a child of the element and
// appears through a slot, so the app's styles and listeners apply to it.
import { element, focusedElement } from "../page/elements.js";
import { warnOnce } from "./attributes.js";

/**
 * @typedef {Record<string, any>} CardMessage
 * @typedef {(message: CardMessage) => unknown} CardRenderer
 * @typedef {{chat: string, entry: (seq: number) => Promise<CardMessage | undefined>}} CardTimeline
 * @typedef {object} Card
 * @property {CardMessage} message
 * @property {CardTimeline} timeline
 * @property {boolean} [hasFailed] The message did not load, so the next draw tries again.
 * @property {() => void} [remove]
 */

const CARD_SLOT_PREFIX = "rookery-card-";
const BUILT_IN_TYPES = [undefined, "text", "sealed"];

let lastCardNumber = 0;

/** @param {Element} host Also loses the copies of cards that came with restored markup. */
export function removeCards(host) {
  for (const child of [...host.children]) {
    if (child.slot.startsWith(CARD_SLOT_PREFIX)) child.remove();
  }
}

/** @param {CardMessage} message */
function contentVersionOf({ seq, edited, changed, deleted }) {
  return `${[seq, edited, changed, deleted]}`;
}

/** The cards of one surface. */
export class AppCards {
  #host;
  /** @type {Map<HTMLElement, Card>} By the text of the bubble. */
  #cards = new Map();

  /**
   * @param {Element & {render?: CardRenderer}} host
   * @param {HTMLElement} root
   * @param {AbortSignal} signal
   */
  constructor(host, root, signal) {
    this.#host = host;
    removeCards(host);
    // Views drop their bubbles without closing them.
    const observer = new MutationObserver(() => {
      for (const text of this.#cards.keys()) if (!root.contains(text)) this.#remove(text);
    });
    observer.observe(root, { childList: true, subtree: true });
    signal.addEventListener("abort", () => {
      observer.disconnect();
      for (const text of this.#cards.keys()) this.#remove(text);
    });
  }

  /**
   * Shows a stored message's card in place of `text`. A card stays until the content changes.
   *
   * @type {(text: HTMLElement, message: CardMessage, timeline: CardTimeline) => void}
   */
  draw(text, message, timeline) {
    const known = this.#cards.get(text);
    const isSame = known && contentVersionOf(known.message) === contentVersionOf(message);
    if (isSame && !known.hasFailed) {
      known.message = message;
      return;
    }
    this.#remove(text);
    if (!message.seq || message.deleted || BUILT_IN_TYPES.includes(message.type)) return;
    const card = { message, timeline };
    this.#cards.set(text, card);
    if (!this.#host.render) return;
    if (message.more) this.#showWhole(text, card);
    else this.#show(text, card, message);
  }

  /** Replaces all cards, after the element has got another `render`. */
  redraw() {
    for (const [text, { message, timeline }] of [...this.#cards]) {
      this.#remove(text);
      this.draw(text, message, timeline);
    }
  }

  /** @type {(text: HTMLElement, card: Card) => Promise<void>} A preview has no `data`. */
  async #showWhole(text, card) {
    try {
      const whole = await card.timeline.entry(card.message.seq);
      if (whole && !whole.deleted && this.#cards.get(text) === card) this.#show(text, card, whole);
    } catch (error) {
      card.hasFailed = true;
      console.info("A card's message did not load, so its text stays.", error);
    }
  }

  /** @type {(text: HTMLElement, card: Card, message: CardMessage) => void} */
  #show(text, card, message) {
    try {
      // The app gets a copy, since the timeline shares its entries.
      const node = this.#host.render?.(structuredClone({ ...message, chat: card.timeline.chat }));
      if (this.#cards.get(text) !== card) return;
      if (node instanceof Node) card.remove = this.#insert(text, node);
      else if (node) warnOnce('"render" must return a node or undefined');
    } catch (error) {
      console.warn('Rookery: "render" has failed, so the message shows its text.', error);
    }
  }

  /** @type {(text: HTMLElement, node: Node) => () => void} Returns what undoes it. */
  #insert(text, node) {
    const name = `${CARD_SLOT_PREFIX}${++lastCardNumber}`;
    // Only an element can name its slot.
    const child = this.#host.appendChild(node instanceof Element ? node : element("div", node));
    child.slot = name;
    const slot = element("slot.app-card", { name });
    // The text returns if the app takes its node away.
    slot.onslotchange = () => (slot.hidden = slot.assignedNodes().length === 0);
    text.before(slot);
    return () => {
      if (child.matches(":focus-within")) {
        // Further typing must not run the message's shortcuts.
        const isTyping = focusedElement().matches(":read-write");
        slot.closest(isTyping ? ".scroller" : ".message")?.focus({ preventScroll: true });
      }
      slot.remove();
      if (child.slot === name) child.remove();
    };
  }

  /** @param {HTMLElement} text */
  #remove(text) {
    this.#cards.get(text)?.remove?.();
    this.#cards.delete(text);
  }
}

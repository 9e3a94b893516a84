import { element, fill, setAttributes } from "./elements.js";
import { button } from "./forms.js";
import { t } from "./texts.js";

/** @type {(shown: any, wanted: any) => boolean} A shown link may also have a `tabindex`. */
function isSameKindOfNode(shown, wanted) {
  if (shown.nodeName !== wanted.nodeName || shown.className !== wanted.className) return false;
  const isEqual = (name = "") => shown.getAttribute?.(name) === wanted.getAttribute?.(name);
  return ["href", "title", "value", "data-user"].every(isEqual);
}

/**
 * Gives `shown` the content of `wanted`, and keeps the nodes and the text that both begin with.
 *
 * @type {(shown: Node, wanted: Node) => void}
 */
function patchNode(shown, wanted) {
  if (shown instanceof Text && wanted instanceof Text) {
    const [old, text] = [shown.data, wanted.data];
    let same = 0;
    while (same < old.length && old[same] === text[same]) same++;
    return shown.replaceData(same, old.length, text.slice(same));
  }
  const [olds, nodes] = [[...shown.childNodes], [...wanted.childNodes]];
  for (const [index, node] of nodes.entries()) {
    const old = olds[index];
    if (!old) shown.appendChild(node);
    else if (old.isEqualNode(node)) continue;
    else if (isSameKindOfNode(old, node)) patchNode(old, node);
    else old.replaceWith(node);
  }
  for (const old of olds.slice(nodes.length)) old.remove();
}

/**
 * The state of a bubble that began as a streamed answer. A long message arrives as a preview, so
 * the bubble keeps the streamed text until the whole message is fetched.
 */
export class StreamedText {
  /** @type {?string} What stands in for the text of a preview; `null` if nothing does. */
  #text = null;
  /** @type {"streaming" | "fetching" | "done"} */
  #stage = "streaming";
  #timeline;
  #node;
  #redraw;

  /**
   * @param {Record<string, any>} context
   * @param {object} answer
   * @param {HTMLElement} node
   * @param {() => void} redraw
   */
  constructor({ client, timeline }, answer, node, redraw) {
    this.#timeline = timeline;
    this.#node = node;
    this.#redraw = redraw;
    this.stopButton = button(t("Stop"), () => client.stopAnswer(answer), "link.stop");
  }

  /**
   * Follows the bubble's item. Returns the text to show without folding, if there is one.
   *
   * @type {(item: Record<string, any>) => {text: ?string, isGrowing: boolean}}
   */
  update({ isPartial, stoppable, text, more, seq, edited, deleted }) {
    if (isPartial) this.#text = text;
    else if (!more || edited || deleted) [this.#text, this.#stage] = [more ? null : text, "done"];
    else if (this.#stage === "streaming") this.#fetchWhole(seq);
    const isGrowing = this.#stage !== "done";
    // Screen readers announce only the finished message.
    setAttributes(this.#node, { "aria-live": isGrowing && "off", "aria-busy": isGrowing });
    if (!stoppable && this.stopButton.matches(":focus")) this.#node.focus({ preventScroll: true });
    this.stopButton.hidden = !stoppable;
    return { text: this.#text, isGrowing };
  }

  /**
   * Changes the text in place, so that a selection, a click and a scrolled table survive. Screen
   * readers announce only new nodes, so the finished text gets new ones unless the user is in it.
   *
   * @type {(text: HTMLElement, content: unknown) => void}
   */
  replace = (text, content) => {
    const keepsNodes = this.#stage !== "done" || this.#node.matches(":hover, :focus-within");
    if (this.#text && keepsNodes) patchNode(text, element("div", content));
    else fill(text, content);
  };

  /** @param {number} seq After a failure the bubble shows the preview, with "Show all". */
  async #fetchWhole(seq) {
    this.#stage = "fetching";
    const whole = await this.#timeline.entry(seq).catch(console.info);
    [this.#text, this.#stage] = [whole?.text, "done"];
    this.#redraw();
  }
}

import { setAttributes } from "./elements.js";
import { button } from "./forms.js";
import { t } from "./texts.js";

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

  /** @param {number} seq After a failure the bubble shows the preview, with "Show all". */
  async #fetchWhole(seq) {
    this.#stage = "fetching";
    const whole = await this.#timeline.entry(seq).catch(console.info);
    [this.#text, this.#stage] = [whole?.text, "done"];
    this.#redraw();
  }
}

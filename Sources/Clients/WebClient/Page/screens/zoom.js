// Enlarges and moves the picture in the viewer. The stage scrolls, so keys and fingers move it too.
import { element, fill, setClasses } from "../page/elements.js";

/** @typedef {{clientX: number, clientY: number}} ZoomPoint */

/** A picture that is this much higher than wide opens at its full width. */
const TALL_PICTURE_RATIO = 2.5;
const CLICK_ZOOM = 2.5;
const ZOOM_MAXIMUM = 6;
const WHEEL_PIXELS_PER_DOUBLING = 300;
/** A mouse that moves further while it is pressed drags the picture, and does not click. */
const DRAG_PIXELS_MINIMUM = 5;

export class ZoomStage {
  /** @type {HTMLElement} */
  node;
  /** 1 is the size at which the picture opens. The style sheet computes that size. */
  #zoom = 1;
  #widthPixels = 0;
  #draggedPixels = 0;

  /** @param {string} label */
  constructor(label) {
    this.node = element("div.stage", { tabindex: 0, role: "group", "aria-label": label });
    this.node.addEventListener("wheel", (event) => this.#handleWheel(event), { passive: false });
    this.node.addEventListener("pointerdown", (event) => this.#beginDrag(event));
    this.node.addEventListener("click", (event) => {
      if (event.target !== this.#picture || this.#draggedPixels > DRAG_PIXELS_MINIMUM) return;
      if (this.#zoom === 1) this.zoomBy(CLICK_ZOOM, event);
      else this.resetZoom(event);
    });
  }

  get isEnlarged() {
    return this.#zoom > 1;
  }

  /** @param {unknown[]} nodes Replace the picture. The next one opens without zoom. */
  showNotice(...nodes) {
    fill(this.node, element("div.stack", nodes));
    this.#setZoom(1);
    this.node.scrollTo(0, 0);
  }

  /**
   * Keeps the zoom and the position, since a picture replaces its thumbnail while the user looks.
   *
   * @param {HTMLImageElement} picture
   * @param {{width: number, height: number}} size Of the full picture.
   */
  showPicture(picture, { width, height }) {
    this.#widthPixels = width;
    picture.draggable = false;
    // WebKit would leave the stage black while it decodes a large picture.
    picture.decoding = "sync";
    picture.style.setProperty("--ratio", `${width / height}`);
    picture.style.setProperty("--width", `${width}px`);
    setClasses(picture, { tall: height > TALL_PICTURE_RATIO * width });
    const { scrollLeft, scrollTop } = this.node;
    fill(this.node, picture).scrollTo(scrollLeft, scrollTop);
  }

  /**
   * @param {number} factor
   * @param {ZoomPoint} point Keeps showing the same part of the picture.
   */
  zoomBy(factor, { clientX, clientY } = this.#centre) {
    const picture = this.#picture;
    if (!picture) return;
    const before = picture.getBoundingClientRect();
    const showingAll = Math.min(1, (this.#zoom * this.node.offsetHeight) / before.height);
    const showingPixels = (2 * this.#zoom * this.#widthPixels) / before.width;
    const maximum = Math.max(ZOOM_MAXIMUM, showingPixels);
    this.#setZoom(Math.min(Math.max(this.#zoom * factor, showingAll), maximum));
    const after = picture.getBoundingClientRect();
    const growth = after.width / before.width;
    this.node.scrollBy(
      after.left + (clientX - before.left) * growth - clientX,
      after.top + (clientY - before.top) * growth - clientY,
    );
  }

  /** @param {ZoomPoint} [point] */
  resetZoom(point) {
    this.zoomBy(1 / this.#zoom, point);
  }

  get #picture() {
    return this.node.querySelector("img");
  }

  get #centre() {
    const { x, y, width, height } = this.node.getBoundingClientRect();
    return { clientX: x + width / 2, clientY: y + height / 2 };
  }

  /** @param {number} zoom */
  #setZoom(zoom) {
    // Steps in and out leave rounding errors.
    this.#zoom = Math.abs(zoom - 1) < 0.002 ? 1 : zoom;
    this.node.style.setProperty("--zoom", `${this.#zoom}`);
    setClasses(this.node, { enlarged: this.isEnlarged });
  }

  /** @param {WheelEvent} event Has `ctrlKey` also for a pinch on a touchpad. */
  #handleWheel(event) {
    // People read a long screenshot as they read a page.
    const scrolls = this.#picture?.matches(".tall") || event.shiftKey || !event.deltaY;
    if (scrolls && !event.ctrlKey) return;
    event.preventDefault();
    this.zoomBy(2 ** (-event.deltaY / WHEEL_PIXELS_PER_DOUBLING), event);
  }

  /** @param {PointerEvent} event */
  #beginDrag(event) {
    const picture = this.#picture;
    this.#draggedPixels = 0;
    if (!picture || event.target !== picture || event.pointerType !== "mouse") return;
    let last = event;
    picture.setPointerCapture(event.pointerId);
    picture.onpointermove = (next) => {
      if (next.buttons !== 1 || !picture.hasPointerCapture(next.pointerId)) return;
      const [x, y] = [last.clientX - next.clientX, last.clientY - next.clientY];
      this.node.scrollBy(x, y);
      this.#draggedPixels += Math.hypot(x, y);
      last = next;
    };
  }
}

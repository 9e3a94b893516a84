import { element } from "./elements.js";

const END_TOLERANCE_PIXELS = 24;
const PRELOAD_PIXELS = 600;

/** A scrolling area that stays at its end, or keeps the rows in view where they are. */
export class Scroller {
  isAtEnd = true;
  #rows;
  #lastTop = 0;
  #observer;

  /** `rows` is the element in `content` with the rows. `moved` follows every change of view. */
  constructor(content, rows, moved) {
    this.#rows = rows;
    this.node = element("div.scroller", { tabindex: -1 }, content);
    this.node.onscroll = () => {
      this.#noticeScrolling();
      moved();
    };
    this.#observer = new ResizeObserver(() => {
      if (this.isAtEnd) this.scrollToEnd();
      moved();
    });
    this.#observer.observe(this.node);
    this.#observer.observe(content);
  }

  /** A hidden or collapsed area has no position. */
  get hasArea() {
    return this.node.clientHeight > 0 && this.node.clientWidth > 0;
  }

  get isNearStart() {
    return this.hasArea && this.node.scrollTop < PRELOAD_PIXELS;
  }

  get isNearEnd() {
    return this.hasArea && this.#distanceToEnd < PRELOAD_PIXELS;
  }

  get visibleRows() {
    const view = this.node.getBoundingClientRect();
    const rows = [...this.#rows.children];
    const last = rows.findLastIndex((row) => row.getBoundingClientRect().top < view.bottom);
    const above = rows.findLastIndex((row) => row.getBoundingClientRect().bottom <= view.top);
    return rows.slice(above + 1, last + 1);
  }

  /** Runs `change`. The view then follows the end if `mayFollow`, or shows the same rows. */
  keepingPlace(change, { mayFollow }) {
    this.#noticeScrolling();
    this.isAtEnd &&= mayFollow;
    // The first row loses its date and name when older rows arrive, so its bottom is the anchor.
    const bottomOf = (row) => row.getBoundingClientRect().bottom;
    const anchors = this.isAtEnd ? [] : this.visibleRows.map((row) => [row, bottomOf(row)]);
    change();
    if (this.isAtEnd) return this.scrollToEnd();
    const [row, bottom] = anchors.find(([anchor]) => anchor.isConnected) ?? [];
    if (row && bottomOf(row) !== bottom) this.node.scrollTop += bottomOf(row) - bottom;
    this.#settle();
  }

  scrollToEnd() {
    this.node.scrollTop = this.node.scrollHeight;
    this.#settle();
  }

  /** Centres a row. `scrollIntoView` would also scroll an embedding page. */
  scrollToRow(row) {
    this.placeRow(row, (this.node.clientHeight + row.offsetHeight) / 2);
  }

  /** How far the bottom of a row is below the top of the view. */
  offsetOf(row) {
    return row.getBoundingClientRect().bottom - this.node.getBoundingClientRect().top;
  }

  /** Gives a row this offset. Without one, the view begins with the row. */
  placeRow(row, offset = row.offsetHeight) {
    this.node.scrollTop += this.offsetOf(row) - offset;
    this.#settle();
  }

  close() {
    this.#observer.disconnect();
  }

  get #distanceToEnd() {
    return this.node.scrollHeight - this.node.scrollTop - this.node.clientHeight;
  }

  /** Content that grows does not count as scrolling away from the end. */
  #noticeScrolling() {
    if (this.node.scrollTop !== this.#lastTop) this.#settle();
  }

  #settle() {
    if (!this.hasArea) return;
    this.#lastTop = this.node.scrollTop;
    this.isAtEnd = this.#distanceToEnd < END_TOLERANCE_PIXELS;
  }
}

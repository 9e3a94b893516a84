import { element } from "./elements.js";

const END_TOLERANCE_PIXELS = 24;
const PRELOAD_PIXELS = 600;

/** A node's place in the layout, which ignores scrolling and an embedding page's transforms. */
function layoutTop(node) {
  return node ? node.offsetTop + layoutTop(node.offsetParent) : 0;
}

/** A scrolling area that stays at its end, or keeps the rows in view where they are. */
export class Scroller {
  isAtEnd = true;
  #rows;
  #lastTop = 0;
  /** `{row, top}` of a row in view. It stays in place when a card above it changes its size. */
  #anchor;
  /** `{row, offset, lastRow}` if the rows below were too short to give a row its offset. */
  #unreachedPlace;
  #rowsHeight = 0;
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
      this.#retryPlace();
      if (this.isAtEnd) this.scrollToEnd();
      else this.#noticeScrolling();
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
    this.#retryPlace();
    this.isAtEnd &&= mayFollow;
    const edges = this.isAtEnd ? [] : this.visibleRows.map((row) => this.#steadyEdgeOf(row));
    change();
    if (this.isAtEnd) return this.scrollToEnd();
    const shift = edges.find(({ row }) => row.isConnected)?.shift();
    if (shift) this.node.scrollTop += shift;
    this.#settle(this.#anchor?.row);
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
    return this.#topOf(row) + row.offsetHeight - this.node.scrollTop;
  }

  /** Gives a row this offset. Without one, the view begins with the row. */
  placeRow(row, offset) {
    this.node.scrollTop += this.offsetOf(row) - (offset ?? row.offsetHeight);
    this.#unreachedPlace = { row, offset, lastRow: this.#rows.lastChild };
    this.#settle(row);
  }

  close() {
    this.#observer.disconnect();
  }

  get #distanceToEnd() {
    return this.node.scrollHeight - this.node.scrollTop - this.node.clientHeight;
  }

  #topOf(node) {
    return layoutTop(node) - layoutTop(this.node);
  }

  /**
   * Returns `{row, shift}`, where `shift()` tells how far the row has moved in the view since now.
   * The first row loses its date and name when older rows arrive, so a row's bottom counts. A
   * streamed answer grows at its bottom, so there the top of its text counts.
   */
  #steadyEdgeOf(row) {
    const growing = row.querySelector(".message[aria-busy] .words");
    const edge = () => (growing ? this.#topOf(growing) - this.node.scrollTop : this.offsetOf(row));
    const before = edge();
    return { row, shift: () => edge() - before };
  }

  /** Cards that get their content late must not push the first unread message out of view. */
  #retryPlace() {
    const { row, offset, lastRow } = this.#unreachedPlace ?? {};
    if (!row?.isConnected || !this.hasArea || lastRow !== this.#rows.lastChild) return;
    if (this.#rows.offsetHeight > this.#rowsHeight) this.placeRow(row, offset);
  }

  /** Content that grows does not count as scrolling away from the end. */
  #noticeScrolling() {
    const { row, top } = this.#anchor ?? {};
    const shift = row?.isConnected && this.hasArea && this.#topOf(row) - top;
    const hasScrolled = this.node.scrollTop !== this.#lastTop;
    // If the content has shrunk to above the view's bottom, the browser has scrolled already.
    if (shift < 0 && this.#distanceToEnd < 1) this.node.scrollTop = this.#lastTop + shift;
    else if (shift) this.node.scrollTop += shift;
    if (hasScrolled) this.#settle();
    else if (shift) this.#settle(row);
  }

  /** Notes the position. The anchor is `keptRow`, or else the first row in view. */
  #settle(keptRow) {
    if (!this.hasArea) return;
    this.#lastTop = this.node.scrollTop;
    this.isAtEnd = this.#distanceToEnd < END_TOLERANCE_PIXELS;
    this.#rowsHeight = this.#rows.offsetHeight;
    const placed = this.#unreachedPlace?.row;
    if (!this.isAtEnd || this.#topOf(placed) < this.#lastTop) this.#unreachedPlace = undefined;
    const row = !this.isAtEnd && (keptRow?.isConnected ? keptRow : this.visibleRows[0]);
    this.#anchor = row ? { row, top: this.#topOf(row) } : undefined;
  }
}

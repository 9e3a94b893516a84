import { PIECE_SCALARS } from "./partial-answers.js";

const PIECE_GAP_MILLISECONDS = 200;
const PIECE_REPEAT_MILLISECONDS = 1000;
const PIECE_HEARTBEAT_MILLISECONDS = 2000;

/** The text of an answer that is being streamed. It decides which piece to send when. */
export class GrowingText {
  /** @type {string[]} */
  #scalars = [];
  /** A chunk can end in the middle of a surrogate pair. */
  #highSurrogate = "";
  #sentScalars = 0;
  #repeatedPiece = -1;
  #repeatedAt = -Infinity;
  #newestSentAt = -Infinity;

  get text() {
    return this.#scalars.join("");
  }

  /** @type {(chunk: string, scalarsMaximum: number) => boolean} Returns whether more would fit. */
  append(chunk, scalarsMaximum) {
    const text = this.#highSurrogate + chunk;
    this.#highSurrogate = /[\ud800-\udbff]$/.test(text) ? text.slice(-1) : "";
    for (const scalar of this.#highSurrogate ? text.slice(0, -1) : text) {
      if (this.#scalars.push(scalar) >= scalarsMaximum) return false;
    }
    return true;
  }

  /** @param {number} now Returns the piece that is due, if any, and counts it as sent. */
  takePiece(now) {
    if (now - Math.max(this.#repeatedAt, this.#newestSentAt) < PIECE_GAP_MILLISECONDS) return null;
    const { length } = this.#scalars;
    const current = Math.floor(Math.min(this.#sentScalars, length && length - 1) / PIECE_SCALARS);
    const isNewestDue =
      this.#sentScalars < length || now - this.#newestSentAt >= PIECE_HEARTBEAT_MILLISECONDS;
    const isRepeatDue = current > 0 && now - this.#repeatedAt >= PIECE_REPEAT_MILLISECONDS;
    // If both are due they alternate, so that new text also goes out when turns are rare.
    if (isRepeatDue && (!isNewestDue || this.#repeatedAt < this.#newestSentAt)) {
      this.#repeatedAt = now;
      this.#repeatedPiece = (this.#repeatedPiece + 1) % current;
      return this.#piece(this.#repeatedPiece);
    }
    if (!isNewestDue) return null;
    this.#newestSentAt = now;
    this.#sentScalars = Math.min(length, (current + 1) * PIECE_SCALARS);
    return this.#piece(current);
  }

  /** @param {number} piece */
  #piece(piece) {
    const start = piece * PIECE_SCALARS;
    return { piece, text: this.#scalars.slice(start, start + PIECE_SCALARS).join("") };
  }
}

const CHUNK_BYTES_MAXIMUM = 2 << 20;
/** The cluster takes no smaller chunk, except the last one of a file. */
const CHUNK_BYTES_MINIMUM = 64 << 10;
/** Far below the time limits of nodes and proxies, and short enough for a progress bar. */
const CHUNK_MILLISECONDS = 5000;

/** The size of an upload's next chunk, which follows the speed of the line. */
export class ChunkSize {
  bytes = 256 << 10;
  #bytesMaximum = CHUNK_BYTES_MAXIMUM;

  /** @param {number} milliseconds How long the chunk took. */
  succeeded(milliseconds) {
    this.#resize((this.bytes * CHUNK_MILLISECONDS) / milliseconds);
  }

  /** @param {number} bytes A proxy may refuse this size, so later chunks stay below it. */
  failed(bytes) {
    this.#bytesMaximum = bytes / 2;
    this.#resize(bytes / 4);
  }

  /** @param {number} bytes */
  #resize(bytes) {
    const units = Math.floor(Math.min(bytes, this.#bytesMaximum) / CHUNK_BYTES_MINIMUM);
    this.bytes = Math.max(1, units) * CHUNK_BYTES_MINIMUM;
  }
}

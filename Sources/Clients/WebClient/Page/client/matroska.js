// Locates the metadata of WebM and Matroska videos.
// Source: RFC 8794 §4 — an element has an id and a size, whose leading zeros tell their lengths.

/** Unused space, where editors leave earlier metadata. */
const VOID_ELEMENT = 0xec;
/** Tags, Attachments and Chapters. */
const ERASED_ELEMENTS = [0x1254c367, 0x1941a469, 0x1043a770, VOID_ELEMENT];
/** Segment, Tracks and TrackEntry. */
const SEARCHED_ELEMENTS = [0x18538067, 0x1654ae6b, 0xae];
const TRACK_TYPE_ELEMENT = 0x83;
/** Video and sound. */
const PLAYED_TRACK_TYPES = [1, 2];
/** A browser's recording states no sizes of clusters, so each of its frames counts. */
const ELEMENTS_MAXIMUM = 1e6;
const WINDOW_BYTES = 1 << 16;
/** The longest id and size, and the number of a track's type. */
const ELEMENT_HEAD_BYTES = 20;

/**
 * Elements with metadata become elements Void. It throws for a track that may hold a route.
 *
 * @type {(blob: Blob) => Promise<import("./videos.js").Erasure[]>}
 */
export async function matroskaErasures(blob) {
  const erasures = [];
  let [bytes, offset, at] = [new Uint8Array(), 0, 0];
  const read = (count = 1, first = bytes[at - offset]) => {
    const rest = bytes.subarray(at - offset + 1, (at += count) - offset);
    return rest.reduce((sum, byte) => sum * 256 + byte, first);
  };
  const nextLength = () => Math.clz32(bytes[at - offset]) - 23;

  for (let count = 0; at < blob.size; count += 1) {
    if (count === ELEMENTS_MAXIMUM) throw new Error("the video has too many elements");
    const start = at;
    if (at + ELEMENT_HEAD_BYTES > offset + bytes.length) {
      [bytes, offset] = [new Uint8Array(await blob.slice(at, at + WINDOW_BYTES).arrayBuffer()), at];
    }
    const [id, length] = [read(nextLength()), nextLength()];
    const size = read(length, bytes[at - offset] & (0xff >> length));
    // A size of all ones is unknown. Such an element's children follow as if they were siblings.
    const isOpen = size === 2 ** (7 * length) - 1;
    const [end, isErased] = [isOpen ? at : at + size, ERASED_ELEMENTS.includes(id)];
    if (id >= 2 ** 32 || length > 8 || end > blob.size || (isOpen && isErased)) {
      throw new Error(`the video is damaged at byte ${start}`);
    }
    if (id === TRACK_TYPE_ELEMENT && !PLAYED_TRACK_TYPES.includes(read(size))) {
      throw new Error("the video has a track that is neither video nor sound");
    }
    if (id === VOID_ELEMENT) {
      erasures.push({ start: at, end });
    } else if (isErased && end - start >= 9) {
      // This header of a Void takes nine bytes. No place fits into a smaller element.
      const head = new DataView(new ArrayBuffer(9));
      head.setBigUint64(1, BigInt(end - start - 9));
      head.setUint16(0, 0xec01);
      erasures.push({ start, end, head });
    }
    if (!SEARCHED_ELEMENTS.includes(id)) at = end;
  }
  return erasures;
}

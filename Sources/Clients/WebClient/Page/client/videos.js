// Removes the metadata of MP4 and QuickTime videos, which tells where they were made.
// Source: ISO/IEC 14496-12 §4.2 — a file is a tree of boxes, each with a size and a type.

/** @typedef {{type: string, start: number, body: number, end: number}} Box */

/** `free` and `skip` are unused space, where editors leave earlier metadata. */
const ERASED_TYPES = ["udta", "meta", "uuid", "free", "skip"];
/** For each box that is searched, the type of the children that are searched too. */
const SEARCHED_CHILD = new Map([["", "moov"], ["moov", "trak"]]);
/** Each box costs a read. A fragmented video has about two for each second. */
const BOXES_MAXIMUM = 50_000;
const ZEROS_BYTES = 1 << 20;

/**
 * Turns each box with metadata into a box `free` of zeros, so that no offset changes. It reads
 * only the headers of boxes, and throws if they do not fit together.
 *
 * @param {Blob} blob
 */
export async function withoutMetadata(blob) {
  const zeros = new Blob([new Uint8Array(ZEROS_BYTES)]);
  /** @type {BlobPart[]} */
  const parts = [];
  let [copied, count] = [0, 0];

  /** @param {Box} parent */
  async function search(parent) {
    // QuickTime may end a list of boxes with four zeros.
    for (let at = parent.body; parent.end - at >= 8; ) {
      count += 1;
      if (count > BOXES_MAXIMUM) throw new Error(`the video has over ${BOXES_MAXIMUM} boxes`);
      const box = await readBox(blob, at, parent);
      if (ERASED_TYPES.includes(box.type)) erase(box);
      else if (box.type === SEARCHED_CHILD.get(parent.type)) await search(box);
      at = box.end;
    }
  }

  /** @param {Box} box */
  function erase({ start, body, end }) {
    parts.push(blob.slice(copied, start + 4), "free", blob.slice(start + 8, body));
    for (let at = body; at < end; at += ZEROS_BYTES) parts.push(zeros.slice(0, end - at));
    copied = end;
  }

  await search({ type: "", start: 0, body: 0, end: blob.size });
  return new Blob([...parts, blob.slice(copied)], { type: blob.type });
}

/** @type {(blob: Blob, start: number, parent: Box) => Promise<Box>} */
export async function readBox(blob, start, parent) {
  const header = new DataView(await blob.slice(start, start + 16).arrayBuffer());
  const type = String.fromCharCode(...new Uint8Array(header.buffer, 4, 4));
  let [size, body] = [header.getUint32(0), start + 8];
  // Size 1 says that a size of 64 bits follows. Size 0 says that the box ends with the file.
  if (size === 1 && header.byteLength === 16) {
    [size, body] = [header.getUint32(8) * 2 ** 32 + header.getUint32(12), start + 16];
  } else if (size === 0 && parent.type === "") {
    size = parent.end - start;
  }
  const end = start + size;
  if (end < body || end > parent.end) {
    throw new Error(`the box at byte ${start} has the impossible size ${size}`);
  }
  return { type, start, body, end };
}

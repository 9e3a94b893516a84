// Removes the metadata of HEIF and AVIF photos, which tells where they were made.
// Source: ISO/IEC 14496-12 §8.11 — `meta` lists items in `iinf`, and locates them in `iloc`.
import { readBox } from "./videos.js";

/** @typedef {import("./videos.js").Box} Box */

/** XMP is an item of the type `mime`. */
const METADATA_ITEM_TYPES = ["Exif", "mime"];
/** Phones append further boxes, with a video of the moment or with their own metadata. */
const PICTURE_BOX_TYPES = ["ftyp", "meta", "mdat"];
/** Each tile of a photo is an item, and has a box. */
const HEIF_BOXES_MAXIMUM = 10_000;

/**
 * Overwrites the metadata with zeros, so that no offset changes. It throws if it cannot find them.
 *
 * @param {Blob} blob
 */
export async function withoutHEIFMetadata(blob) {
  const bytes = new Uint8Array(await blob.arrayBuffer());
  const boxes = await childBoxes(blob, { type: "", start: 0, body: 0, end: blob.size });
  // An animation, or a Canon's raw file. Its tracks have metadata of their own.
  if (boxes.some(({ type }) => type === "moov")) throw new Error("the photo has tracks");
  const parts = await childBoxes(blob, boxOfType(boxes, "meta"), 4);
  const list = boxOfType(parts, "iinf");
  const items = new Set();
  /** @param {number} at Decoders skip a box or an item of this type, but may refuse empty Exif. */
  const markFree = (at) => bytes.set([0x66, 0x72, 0x65, 0x65], at);

  for (const entry of await childBoxes(blob, list, bytes[list.body] === 0 ? 6 : 8)) {
    const next = fieldReader(bytes, entry);
    const version = next(4) >>> 24;
    if (version < 2) throw new Error("the photo has an item without a type");
    const idBytes = version === 2 ? 2 : 4;
    const [id, at] = [next(idBytes), entry.body + 6 + idBytes];
    if (!METADATA_ITEM_TYPES.includes(String.fromCharCode(...bytes.subarray(at, at + 4)))) continue;
    items.add(id);
    markFree(at);
  }
  for (const [start, end] of itemRanges(bytes, parts, items)) bytes.fill(0, start, end);
  for (const { type, start, body, end } of boxes) {
    if (PICTURE_BOX_TYPES.includes(type)) continue;
    markFree(start + 4);
    bytes.fill(0, body, end);
  }
  return new Blob([bytes], { type: blob.type });
}

/** @type {(blob: Blob, parent: Box, skippedBytes?: number) => Promise<Box[]>} */
async function childBoxes(blob, parent, skippedBytes = 0) {
  const boxes = [];
  for (let at = parent.body + skippedBytes; parent.end - at >= 8; ) {
    if (boxes.length === HEIF_BOXES_MAXIMUM) throw new Error("the photo has too many boxes");
    const box = await readBox(blob, at, parent);
    boxes.push(box);
    at = box.end;
  }
  return boxes;
}

/** @type {(boxes: Box[], type: string) => Box} */
function boxOfType(boxes, type) {
  const found = boxes.find((box) => box.type === type);
  if (!found) throw new Error(`the photo has no box ${type}`);
  return found;
}

/**
 * Returns a function that reads the box's next number, which has so many bytes.
 *
 * @type {(bytes: Uint8Array, box: Box) => (count: number) => number}
 */
function fieldReader(bytes, { type, body, end }) {
  let at = body;
  return (count) => {
    if (at + count > end) throw new Error(`the photo's box ${type} is cut off`);
    return bytes.subarray(at, (at += count)).reduce((sum, byte) => sum * 256 + byte, 0);
  };
}

/** @type {(bytes: Uint8Array, parts: Box[], items: Set<number>) => [number, number][]} */
function itemRanges(bytes, parts, items) {
  const next = fieldReader(bytes, boxOfType(parts, "iloc"));
  const [version, sizes] = [next(4) >>> 24, next(2)];
  const [offsetBytes, lengthBytes, baseBytes] = [12, 8, 4].map((shift) => (sizes >> shift) & 15);
  const [idBytes, indexBytes] = [version < 2 ? 2 : 4, version > 0 ? sizes & 15 : 0];
  if (lengthBytes === 0) throw new Error("the photo's items have no lengths");
  /** @type {[number, number][]} */
  const ranges = [];
  let total = 0;
  for (let left = next(idBytes); left > 0; left -= 1) {
    const [id, method, otherFile] = [next(idBytes), version > 0 ? next(2) & 15 : 0, next(2)];
    const base = next(baseBytes);
    for (let extents = next(2); extents > 0; extents -= 1) {
      const [, offset, length] = [next(indexBytes), next(offsetBytes), next(lengthBytes)];
      if (!items.has(id) || otherFile) continue;
      // Method 0 counts from the start of the file, 1 from `idat`, and 2 within another item.
      const start = base + offset + (method === 1 ? boxOfType(parts, "idat").body : 0);
      total += length;
      if (method > 1 || length === 0 || Math.max(total, start + length) > bytes.length) {
        throw new Error(`the photo's item ${id} cannot be located`);
      }
      ranges.push([start, start + length]);
    }
  }
  return ranges;
}

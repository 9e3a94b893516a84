// Removes the metadata of videos, which tells where they were made.
// Source: ISO/IEC 14496-12 §4.2 — an MP4 file is a tree of boxes, each with a size and a type.
import { matroskaErasures } from "./matroska.js";

/**
 * @typedef {{type: string, start: number, body: number, end: number}} Box
 * @typedef {{start: number, end: number, head?: BlobPart}} Erasure Zeros follow the `head`.
 * @typedef {{box: Box, isPlayed?: boolean, chunkTable?: Box}} Track
 */

/** Cameras append boxes of their own to these. */
const KEPT_TOP_TYPES = /ftyp|styp|moov|mdat|moof|mfra|sidx/;
/** Editors leave earlier metadata in `free` and `skip`. `tref` may name an erased track. */
const ERASED_TYPES = /udta|meta|uuid|free|skip|tref/;
/** A compressed movie, and a dashcam's list of positions that lie between the frames. */
const REFUSED_TYPES = /cmov|gps /;
const SEARCHED_PATHS = /^\/moov(\/trak(\/mdia(\/minf(\/stbl)?)?)?)?$/;
/** Each box costs a read. A fragmented video has about two for each second. */
const BOXES_MAXIMUM = 50_000;
/** At worst, each frame is a chunk. This allows a million. */
const CHUNK_TABLES_BYTES_MAXIMUM = 4e6;
const ZEROS_BYTES = 1 << 20;

/**
 * Overwrites the metadata with zeros, so that no offset changes. It does not read the whole file,
 * and throws if it cannot locate all metadata.
 *
 * @param {Blob} blob
 */
export async function withoutMetadata(blob) {
  const magic = await readText(blob, 0, 8);
  const isMP4 = /^.{4}(ftyp|moov|mdat|wide|free|skip)/s.test(magic);
  if (!isMP4 && !magic.startsWith("\x1aE\xdf\xa3")) {
    throw new Error("the video is no MP4, QuickTime, WebM or Matroska file");
  }
  const erasures = await (isMP4 ? movieErasures : matroskaErasures)(blob);
  const zeros = new Blob([new Uint8Array(ZEROS_BYTES)]);
  /** @type {BlobPart[]} */
  const parts = [];
  let copied = 0;
  for (const { start, end, head = "" } of erasures.sort((a, b) => a.start - b.start)) {
    // An erased track has erased boxes within it.
    if (start < copied) continue;
    const written = new Blob([head]);
    parts.push(blob.slice(copied, start), written);
    for (let at = start + written.size; at < end; at += ZEROS_BYTES) {
      parts.push(zeros.slice(0, end - at));
    }
    copied = end;
  }
  return new Blob([...parts, blob.slice(copied)], { type: blob.type });
}

/**
 * Boxes with metadata become boxes `free`. So do tracks other than video and sound, since cameras
 * record their route as timed metadata or as subtitles.
 *
 * @type {(blob: Blob) => Promise<Erasure[]>}
 */
async function movieErasures(blob) {
  /** @type {[Box[], Box[], Track[]]} */
  const [erased, kept, tracks] = [[], [], []];

  /** @type {(parent: Box, path: string) => Promise<void>} */
  async function search(parent, path) {
    // QuickTime may end a list of boxes with four zeros.
    for (let at = parent.body; parent.end - at >= 8; ) {
      if (erased.length + kept.length === BOXES_MAXIMUM) {
        throw new Error(`the video has over ${BOXES_MAXIMUM} boxes`);
      }
      const box = await readBox(blob, at, parent);
      const [{ type }, track] = [box, tracks[tracks.length - 1]];
      if (REFUSED_TYPES.test(type)) throw new Error(`the video has a box "${type}"`);
      const isErased = path ? ERASED_TYPES.test(type) : !KEPT_TOP_TYPES.test(type);
      (isErased ? erased : kept).push(box);
      if (parent.type === "moov" && type === "trak") tracks.push({ box });
      if (parent.type === "stbl" && /stco|co64/.test(type)) track.chunkTable = box;
      if (parent.type === "mdia" && type === "hdlr") {
        track.isPlayed = /vide|soun/.test(await readText(blob, box.body + 8, 4));
      }
      if (SEARCHED_PATHS.test(`${path}/${type}`)) await search(box, `${path}/${type}`);
      at = box.end;
    }
  }

  await search({ type: "", start: 0, body: 0, end: blob.size }, "");
  const boxesOf = (/** @type {string} */ type) => kept.filter((box) => box.type === type);
  if (boxesOf("moov").length === 0) throw new Error("the video is incomplete");
  const others = tracks.filter(({ isPlayed }) => !isPlayed).map(({ box }) => box);
  if (others.length > 0 && boxesOf("moof").length > 0) {
    throw new Error("the fragmented video has a track that is neither video nor sound");
  }
  const boxes = [...erased, ...others].map(({ start, body, end }) => {
    return { start: start + 4, end, head: new Blob(["free", blob.slice(start + 8, body)]) };
  });
  if (others.length === 0) return boxes;
  return [...boxes, ...(await chunkErasures(blob, tracks, boxesOf("mdat")))];
}

/**
 * The samples of tracks that are not played. They lie in chunks, and a chunk ends at the latest
 * where the next one of any track starts, so the sizes of samples are not needed.
 *
 * @type {(blob: Blob, tracks: Track[], dataBoxes: Box[]) => Promise<Erasure[]>}
 */
async function chunkErasures(blob, tracks, dataBoxes) {
  const chunks = [];
  let tableBytes = 0;
  for (const { isPlayed = false, chunkTable } of tracks) {
    if (!chunkTable) throw new Error("the video has a track without a table of chunks");
    const { type, body, end } = chunkTable;
    tableBytes += end - body;
    if (tableBytes > CHUNK_TABLES_BYTES_MAXIMUM) throw new Error("the video has too many chunks");
    const table = new DataView(await blob.slice(body, end).arrayBuffer());
    for (let index = 0; index < table.getUint32(4); index += 1) {
      const start = type === "co64"
        ? table.getUint32(8 + 8 * index) * 2 ** 32 + table.getUint32(12 + 8 * index)
        : table.getUint32(8 + 4 * index);
      chunks.push({ start, isPlayed });
    }
  }
  // An empty chunk starts where the next one does, and must not erase that.
  chunks.sort((a, b) => a.start - b.start || Number(a.isPlayed) - Number(b.isPlayed));
  const erasures = [];
  let boxIndex = 0;
  for (const [index, { start, isPlayed }] of chunks.entries()) {
    if (isPlayed) continue;
    while (dataBoxes[boxIndex]?.end < start) boxIndex += 1;
    const data = dataBoxes[boxIndex];
    if (!data || start < data.body) throw new Error(`the video has no data at byte ${start}`);
    erasures.push({ start, end: Math.min(data.end, chunks[index + 1]?.start ?? data.end) });
  }
  return erasures;
}

/** @type {(blob: Blob, start: number, count: number) => Promise<string>} */
async function readText(blob, start, count) {
  const bytes = await blob.slice(start, start + count).arrayBuffer();
  return String.fromCharCode(...new Uint8Array(bytes));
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

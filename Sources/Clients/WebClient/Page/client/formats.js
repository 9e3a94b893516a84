// Reads the structure of picture files without decoding them.

/**
 * @typedef {object} PictureFile
 * @property {number} width
 * @property {number} height
 * @property {boolean} [isAnimated]
 * @property {boolean} [isHEIF]
 * @property {string} [clean] The file without metadata, one character for each byte.
 */

const HEADER_BYTES_MAXIMUM = 1 << 20;

/**
 * Resolves to `undefined` for a file that is no JPEG, PNG, WebP, GIF, AVIF or HEIF.
 *
 * @param {Blob} blob
 * @returns {Promise<PictureFile | undefined>}
 */
export async function readPicture(blob) {
  const bytes = new Uint8Array(await blob.arrayBuffer());
  // Strings can be searched, cut and joined in few words.
  let file = "";
  for (let at = 0; at < bytes.length; at += 8192) {
    file += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + 8192));
  }
  if (file.startsWith("\xff\xd8")) return readJPEG(file);
  if (file.startsWith("\x89PNG")) return readPNG(file);
  if (file.startsWith("RIFF") && file.startsWith("WEBP", 8)) return readWebP(file);
  if (file.startsWith("GIF8")) return readGIF(file);
  return /^\0\0..ftyp/s.test(file) ? readHEIF(file) : undefined;
}

/** @param {Blob} blob */
export async function measurePicture(blob) {
  const { width, height } = (await readPicture(blob.slice(0, HEADER_BYTES_MAXIMUM))) ?? {};
  return width && height ? { width, height } : undefined;
}

/** @type {(file: string, at: number, count: number, isLittleEndian?: boolean) => number} */
function numberAt(file, at, count, isLittleEndian) {
  const bytes = [...file.slice(at, at + count)];
  if (isLittleEndian) bytes.reverse();
  return bytes.reduce((sum, byte) => sum * 256 + byte.charCodeAt(0), 0);
}

/** @param {string} file Loses what follows its end too: phones put videos there. */
function readJPEG(file) {
  const markers = /\xff[\xc0-\xcf\xd9-\xfe]/g;
  let [width, height, orientation, end, clean] = [0, 0, 1, 0, ""];
  for (let match; (match = markers.exec(file)); markers.lastIndex = end) {
    const at = match.index;
    const kind = file.charCodeAt(at + 1);
    clean += file.slice(end, at);
    end = kind === 0xd9 ? file.length : at + 2 + numberAt(file, at + 2, 2);
    const segment = file.slice(at, kind === 0xd9 ? at + 2 : end);
    if (kind < 0xc4 && !width) [height, width] = [5, 7].map((at) => numberAt(segment, at, 2));
    if (kind < 0xe0 || /^.{4}(JFIF|ICC_|Adobe\0)/s.test(segment)) {
      clean += segment;
    } else if (segment.startsWith("Exif", 4)) {
      orientation = orientationOf(segment.slice(10));
      // Exif data with this one field.
      clean += "\xff\xe1\0\x22Exif\0\0MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0";
      clean += `${String.fromCharCode(orientation)}\0\0\0\0\0\0`;
    }
  }
  if (orientation > 4) [width, height] = [height, width];
  return { width, height, clean: clean + file.slice(end) };
}

/** @param {string} exif */
function orientationOf(exif) {
  const read = (at = 0, count = 2) => numberAt(exif, at, count, exif[0] === "I");
  const start = read(4, 4);
  const end = Math.min(start + 12 * read(start), exif.length);
  for (let at = start + 2; at < end; at += 12) if (read(at) === 0x112) return read(at + 8) % 9;
  return 1;
}

/** @param {string} file */
function readPNG(file) {
  let [clean, kind, isAnimated] = [file.slice(0, 8), "", false];
  for (let at = 8, end; at < file.length && kind !== "IEND"; at = end) {
    kind = file.slice(at + 4, at + 8);
    end = at + 12 + numberAt(file, at, 4);
    isAnimated ||= kind === "acTL";
    if (/^[A-Z]|tRNS|gAMA|cHRM|sRGB|iCCP|cTL|fdAT/.test(kind)) clean += file.slice(at, end);
  }
  return { width: numberAt(file, 16, 4), height: numberAt(file, 20, 4), isAnimated, clean };
}

/** @param {string} file */
function readWebP(file) {
  const read = (at = 0, count = 4) => numberAt(file, at, count, true);
  const side = (at = 0, shift = 0) => (read(at) >> shift) & 0x3fff;
  if (file[15] === " ") return { width: side(26), height: side(28), clean: file };
  if (file[15] === "L") return { width: side(21) + 1, height: side(21, 14) + 1, clean: file };
  const flags = read(20, 1);
  let clean = file.slice(0, 20) + String.fromCharCode(flags & ~0x0c) + file.slice(21, 30);
  for (let at = 30, end; at < file.length; at = end) {
    end = at + 8 + 2 * Math.ceil(read(at + 4) / 2);
    const chunk = file.slice(at, end);
    // Blank chunks keep the length that the header states.
    const isNeeded = /^(VP8|ALPH|ANIM|ANMF|ICCP)/.test(chunk);
    clean += isNeeded ? chunk : `JUNK${chunk.slice(4, 8)}`.padEnd(chunk.length, "\0");
  }
  return { width: read(24, 3) + 1, height: read(27, 3) + 1, isAnimated: (flags & 2) > 0, clean };
}

/** @param {string} file A frame may be larger than the header states. */
function readGIF(file) {
  const read = (at = 0, count = 2) => numberAt(file, at, count, true);
  const paletteBytes = (at = 0) => (read(at) & 0x80 ? 6 << (read(at) & 7) : 0);
  let [width, height, end] = [read(6), read(8), 13 + paletteBytes(10)];
  let clean = file.slice(0, end);
  for (let at = end; file[at] === "!" || file[at] === ","; at = end) {
    end = at + 2;
    if (file[at] === ",") {
      width = Math.max(width, read(at + 1) + read(at + 5));
      height = Math.max(height, read(at + 3) + read(at + 7));
      end = at + 11 + paletteBytes(at + 9);
    }
    while (read(end, 1) > 0) end += read(end, 1) + 1;
    const block = file.slice(at, ++end);
    if (/^(,|!\xf9|!\xff.NETSCAPE)/.test(block)) clean += block;
  }
  return { width, height, isAnimated: true, clean: `${clean};` };
}

/** @param {string} file Also states the sizes of its tiles and previews. */
function readHEIF(file) {
  let [width, height] = [0, 0];
  for (const { index } of file.matchAll(/ispe\0{4}/g)) {
    width = Math.max(width, numberAt(file, index + 8, 4));
    height = Math.max(height, numberAt(file, index + 12, 4));
  }
  return { width, height, isHEIF: true };
}

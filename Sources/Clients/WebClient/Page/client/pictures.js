// Makes a picture fit for sending: scaled, without metadata, and with a thumbnail. A video only
// loses its metadata. A picture or a video that would keep its metadata is refused.
import { RookeryError } from "./errors.js";
import { readPicture } from "./formats.js";
import { withoutHEIFMetadata } from "./heif.js";
import { withoutMetadata } from "./videos.js";

/**
 * The bytes to upload, and their description for `data.files`.
 *
 * @typedef {{blob: Blob, name: string, type: string, width?: number, height?: number,
 *     thumbnail_offset?: number, duration_ms?: number}} PreparedFile
 * @typedef {{blob: Blob, width: number, height: number}} EncodedPicture
 */

// A browser gives no type if its system does not know the ending, and Node.js never gives one.
const PICTURE_ENDINGS = /\.(jpe?g|png|webp|gif|avif|hei[cf]|hif|jxl|tiff?)$/i;
const RAW_ENDINGS = /\.(3fr|arw|cr[23w]|dng|[enp]ef|[eos]rf|gpr|iiq|[mns]rw|raf|rw[2l]|sr2|x3f)$/i;
const VIDEO_ENDINGS = /\.(mp4|m4v|mov|3gp|webm|mkv|avi|m2ts|lrv|insv)$/i;
const SOURCE_LIMITS = { pixels: 65e6, bytes: 128 << 20 };
const PICTURE_LIMITS = { pixels: 4e6, bytes: 2e6, quality: 0.85 };
/** The text of a long screenshot must stay readable. Safari's canvas allows little more. */
const LONG_PICTURE_LIMITS = { pixels: 16e6, bytes: 8e6, quality: 0.85 };
const LONG_PICTURE_RATIO = 2.5;
/** Browsers also limit each side of a canvas. */
const SIDE_PIXELS_MAXIMUM = 32_000;
const THUMBNAIL_LIMITS = { pixels: 640 * 480, bytes: 80_000, quality: 0.7 };

/** @type {WeakMap<Blob, Promise<PreparedFile>>} */
const preparedFiles = new WeakMap();
/** @type {Promise<unknown>} A decoded photo is large, so only one is in memory at a time. */
let lastPreparation = Promise.resolve();

/** @param {Blob & {name?: string}} blob */
export function prepareFile(blob) {
  const file = { blob, name: blob.name ?? "file", type: blob.type };
  const hasEnding = (/** @type {RegExp} */ endings) => endings.test(file.name);
  const isPicture = /^image\/(?!svg)/.test(blob.type)
    || [PICTURE_ENDINGS, RAW_ENDINGS].some(hasEnding);
  const isVideo = /^video\//.test(blob.type) || (!isPicture && hasEnding(VIDEO_ENDINGS));
  if (!isVideo && !isPicture) return Promise.resolve(file);
  const prepare = isVideo ? prepareVideo : preparePicture;
  const prepared = preparedFiles.get(blob)
    ?? lastPreparation.then(() => prepare(file)).catch(refuseUncleaned);
  preparedFiles.set(blob, prepared);
  lastPreparation = Promise.allSettled([lastPreparation, prepared]).then(Boolean);
  return prepared;
}

/** @type {(failure: {message: string}) => never} */
export function refuseUnreadable({ message }) {
  throw new RookeryError({ code: "unreadable", retry: "no", message });
}

/** @type {(failure: Error) => never} */
function refuseUncleaned(failure) {
  if (/^Not(Readable|Found)Error$/.test(failure.name)) refuseUnreadable(failure);
  const message = `the place where the file was made cannot be removed: ${failure.message}. `
    + "To send the file unchanged, pass {blob, name, type} in its place";
  throw new RookeryError({ code: "unremovable_metadata", retry: "no", message });
}

/** @type {(file: PreparedFile) => Promise<PreparedFile>} */
async function prepareVideo(file) {
  return { ...file, blob: await withoutMetadata(file.blob) };
}

/** @type {(file: PreparedFile) => Promise<PreparedFile>} */
async function preparePicture({ blob, name, type }) {
  if (blob.size > SOURCE_LIMITS.bytes) throw new Error("the picture has over 128 MiB");
  const found = await readPicture(blob);
  if (!found) throw new Error("the picture is no JPEG, PNG, WebP, GIF, AVIF or HEIF file");
  const { width, height, isAnimated, isHEIF, clean } = found;
  const cleaned = () => blobOfBytes(clean ?? "", type);
  const asCleanFile = async () => ({
    blob: isHEIF ? await withoutHEIFMetadata(blob) : cleaned(),
    name,
    type: "application/octet-stream",
  });
  if (!width) return asCleanFile();
  if (isAnimated || width * height > SOURCE_LIMITS.pixels || !globalThis.OffscreenCanvas) {
    return clean ? { blob: cleaned(), name, type, width, height } : asCleanFile();
  }
  let bitmap;
  try {
    bitmap = await createImageBitmap(blob);
    const isLong = Math.max(width / height, height / width) > LONG_PICTURE_RATIO;
    const limits = isLong ? LONG_PICTURE_LIMITS : PICTURE_LIMITS;
    const fits = width * height <= limits.pixels && blob.size <= limits.bytes;
    const picture = fits && clean?.length === blob.size
      ? { blob: cleaned(), width, height }
      : await encodePicture(bitmap, type, limits);
    const { size, type: newType } = picture.blob;
    if (newType !== type) name = `${name.replace(/\.\w+$/, "")}.${newType.slice(6)}`;
    // A long picture of few bytes can still need much memory.
    const isSmall = size <= THUMBNAIL_LIMITS.bytes && width * height <= PICTURE_LIMITS.pixels;
    if (isSmall) return { ...picture, name, type: newType };
    // Decoders stop at the end of the picture, so one attachment can hold both.
    const thumbnail = await encodePicture(bitmap, newType, THUMBNAIL_LIMITS);
    const both = new Blob([picture.blob, thumbnail.blob], { type: newType });
    return { ...picture, blob: both, name, type: newType, thumbnail_offset: size };
  } catch (error) {
    console.info("The picture cannot be decoded, so it is sent as a file.", error);
    return asCleanFile();
  } finally {
    bitmap?.close();
  }
}

/** @type {(characters: string, type: string) => Blob} */
function blobOfBytes(characters, type) {
  const bytes = new Uint8Array(characters.length).map((_, at) => characters.charCodeAt(at));
  return new Blob([bytes], { type });
}

/**
 * Shrinks a picture until it fits. A transparent one becomes a PNG, and an opaque PNG stays one if
 * it fits at once. All else becomes a JPEG.
 *
 * @param {ImageBitmap} bitmap
 * @param {string} type
 * @param {typeof PICTURE_LIMITS} limits
 * @returns {Promise<EncodedPicture>}
 */
async function encodePicture(bitmap, type, { pixels, bytes, quality }) {
  const sides = [bitmap.width, bitmap.height];
  const longest = SIDE_PIXELS_MAXIMUM / Math.max(...sides);
  const scale = Math.min(1, longest, Math.sqrt(pixels / bitmap.width / bitmap.height));
  const [width, height] = sides.map((side) => Math.ceil(side * scale));
  // A small copy is enough to find transparency. Scaling may round an opaque pixel down a little.
  const { data } = drawBitmap(bitmap, 128, 128).getImageData(0, 0, 128, 128);
  const isTransparent = data.some((value, at) => at % 4 === 3 && value < 250);
  const isPNG = isTransparent || type === "image/png";
  const pen = drawBitmap(bitmap, width, height);
  if (!isPNG) {
    // The small copy misses a few transparent pixels, which a JPEG would show in black.
    Object.assign(pen, { fillStyle: "white", globalCompositeOperation: "destination-over" });
    pen.fillRect(0, 0, width, height);
  }
  const newType = isPNG ? "image/png" : "image/jpeg";
  const blob = await pen.canvas.convertToBlob({ type: newType, quality });
  if (blob.size <= bytes) return { blob, width, height };
  if (isTransparent || !isPNG) pixels = (width * height) / 2;
  return encodePicture(bitmap, "", { pixels, bytes, quality });
}

/**
 * @param {ImageBitmap} bitmap
 * @param {number} width
 * @param {number} height
 */
function drawBitmap(bitmap, width, height) {
  /** @type {any} */
  const pen = new OffscreenCanvas(width, height).getContext("2d");
  pen.imageSmoothingQuality = "high";
  pen.drawImage(bitmap, 0, 0, width, height);
  return /** @type {OffscreenCanvasRenderingContext2D} */ (pen);
}

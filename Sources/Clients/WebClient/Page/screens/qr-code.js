// Encodes a text as a QR code of ISO/IEC 18004: byte mode, error correction M, versions 1 to 20.
// The page draws the code itself, since no other site may see the key of a second factor.

/** @typedef {(boolean | undefined)[][]} Modules By row: dark, light, or not yet set. */

/** For each version, the number of blocks, and the correction codewords of one block. */
const QR_BLOCKS = [1, 1, 1, 2, 2, 4, 4, 4, 5, 5, 5, 8, 9, 9, 10, 10, 11, 13, 14, 16];
const QR_CORRECTION_WORDS = [
  10, 16, 26, 18, 24, 16, 18, 22, 22, 26, 30, 22, 22, 24, 24, 28, 28, 26, 26, 26,
];
/** @type {((row: number, column: number) => number)[]} A mask inverts where its result is 0. */
const QR_MASKS = [
  (row, column) => (row + column) % 2,
  (row) => row % 2,
  (_, column) => column % 3,
  (row, column) => (row + column) % 3,
  (row, column) => (Math.floor(row / 2) + Math.floor(column / 3)) % 2,
  (row, column) => ((row * column) % 2) + ((row * column) % 3),
  (row, column) => (((row * column) % 2) + ((row * column) % 3)) % 2,
  (row, column) => (((row + column) % 2) + ((row * column) % 3)) % 2,
];

/**
 * The rows of the smallest symbol, without its quiet zone. More than 666 bytes have none.
 *
 * @param {string} text
 * @returns {Modules | undefined}
 */
export function encodeQRCode(text) {
  const bytes = [...new TextEncoder().encode(text)];
  for (let version = 1; version <= QR_BLOCKS.length; version += 1) {
    const places = dataPlaces(functionPatterns(version, 0));
    const [blocks, correction] = [QR_BLOCKS[version - 1], QR_CORRECTION_WORDS[version - 1]];
    const data = dataWords(bytes, version, Math.floor(places.length / 8) - blocks * correction);
    if (!data) continue;
    const bits = interleavedWords(data, blocks, correction).map((word) => bitsOf(word, 8)).join("");
    const symbols = QR_MASKS.map((maskAt, mask) => {
      const modules = functionPatterns(version, mask);
      places.forEach(([row, column], index) => {
        modules[row][column] = (bits[index] === "1") !== (maskAt(row, column) === 0);
      });
      return modules;
    });
    const penalties = symbols.map(maskPenalty);
    return symbols[penalties.indexOf(Math.min(...penalties))];
  }
  return undefined;
}

/** @type {(value: number, count: number) => string} The highest bit comes first. */
function bitsOf(value, count) {
  return value.toString(2).padStart(count, "0");
}

/** @type {(bytes: number[], version: number, capacity: number) => number[] | undefined} */
function dataWords(bytes, version, capacity) {
  const [mode, terminator] = ["0100", "0000"];
  const length = bitsOf(bytes.length, version < 10 ? 8 : 16);
  const bits = mode + length + bytes.map((byte) => bitsOf(byte, 8)).join("") + terminator;
  const words = (bits.match(/.{8}/g) ?? []).map((word) => parseInt(word, 2));
  if (words.length > capacity) return undefined;
  const padding = (/** @type {number} */ index) => ((index - words.length) % 2 ? 0x11 : 0xec);
  return Array.from({ length: capacity }, (_, index) => words[index] ?? padding(index));
}

/** @type {(data: number[], count: number, correction: number) => number[]} */
function interleavedWords(data, count, correction) {
  const rest = [...data];
  // Rounding down leaves the longer blocks for the end.
  const take = (/** @type {number} */ left) => rest.splice(0, Math.floor(rest.length / left));
  const blocks = Array.from({ length: count }, (_, index) => take(count - index));
  return [blocks, blocks.map((block) => correctionWords(block, correction))].flatMap((rows) =>
    rows[count - 1].flatMap((_, index) => rows.flatMap((row) => row.slice(index, index + 1))),
  );
}

/** @type {(block: number[], count: number) => number[]} The remainder of Reed-Solomon. */
function correctionWords(block, count) {
  let generator = [1];
  for (let root = 1; generator.length <= count; root = galoisProduct(root, 2)) {
    const scaled = [0, ...generator.map((factor) => galoisProduct(factor, root))];
    generator = [...generator, 0].map((factor, index) => factor ^ scaled[index]);
  }
  const rest = [...block, ...Array(count).fill(0)];
  for (let start = 0; start < block.length; start += 1) {
    const leading = rest[start];
    generator.forEach((factor, index) => (rest[start + index] ^= galoisProduct(factor, leading)));
  }
  return rest.slice(block.length);
}

/** @type {(left: number, right: number) => number} In GF(256) with x⁸ + x⁴ + x³ + x² + 1. */
function galoisProduct(left, right) {
  let product = 0;
  for (let bit = 0; bit < 8; bit += 1) if ((right >> bit) & 1) product ^= left << bit;
  return binaryRemainder(product, 0x11d);
}

/** @type {(dividend: number, divisor: number) => number} Of polynomials with a bit as factor. */
function binaryRemainder(dividend, divisor) {
  const shift = Math.clz32(divisor) - Math.clz32(dividend);
  return shift < 0 ? dividend : binaryRemainder(dividend ^ (divisor << shift), divisor);
}

/** @type {(version: number, mask: number) => Modules} Everything but the data. */
function functionPatterns(version, mask) {
  const size = 17 + 4 * version;
  /** @type {Modules} */
  const modules = Array.from({ length: size }, () => Array(size).fill(undefined));
  /** @type {(row: number, column: number, rings: string) => void} From the centre outwards. */
  function drawRings(row, column, rings) {
    modules.forEach((line, y) => line.forEach((_, x) => {
      const ring = rings[Math.max(Math.abs(y - row), Math.abs(x - column))];
      if (ring) line[x] = ring === "1";
    }));
  }
  for (const [row, column] of [[3, 3], [3, size - 4], [size - 4, 3]]) {
    drawRings(row, column, "11010");
  }
  const centres = alignmentCentres(version, size);
  for (const row of centres) {
    for (const column of centres) {
      if (modules[row][column] === undefined) drawRings(row, column, "101");
    }
  }
  for (let index = 8; index < size - 8; index += 1) {
    modules[6][index] = modules[index][6] = index % 2 === 0;
  }
  drawSymbolInformation(modules, version, mask);
  return modules;
}

/** @type {(version: number, size: number) => number[]} */
function alignmentCentres(version, size) {
  if (version === 1) return [];
  const gaps = Math.floor(version / 7) + 1;
  const step = 2 * Math.ceil((size - 13) / gaps / 2);
  return [6, ...Array.from({ length: gaps }, (_, index) => size - 7 - index * step)];
}

/** @type {(modules: Modules, version: number, mask: number) => void} Each stands there twice. */
function drawSymbolInformation(modules, version, mask) {
  const size = modules.length;
  // The two bits for level M are zeros.
  const format = ((mask << 10) | binaryRemainder(mask << 10, 0x537)) ^ 0x5412;
  const near = [0, 1, 2, 3, 4, 5, 7, 8];
  const far = near.map((_, index) => size - 1 - index);
  const rows = [...near, ...far.slice(0, 7).reverse()];
  const columns = [...far, ...near.slice(0, 7).reverse()];
  rows.forEach((row, bit) => {
    modules[row][8] = modules[8][columns[bit]] = Boolean((format >> bit) & 1);
  });
  modules[size - 8][8] = true;
  if (version < 7) return;
  const information = (version << 12) | binaryRemainder(version << 12, 0x1f25);
  for (let bit = 0; bit < 18; bit += 1) {
    const [row, column] = [Math.floor(bit / 3), size - 11 + (bit % 3)];
    modules[row][column] = modules[column][row] = Boolean((information >> bit) & 1);
  }
}

/** @type {(modules: Modules) => number[][]} Up and down in pairs of columns, from the right. */
function dataPlaces(modules) {
  const indices = [...modules.keys()];
  const columns = indices.filter((column) => column !== 6).reverse();
  const places = [];
  while (columns.length > 0) {
    const pair = columns.splice(0, 2);
    indices.reverse();
    places.push(...indices.flatMap((row) => pair.map((column) => [row, column])));
  }
  return places.filter(([row, column]) => modules[row][column] === undefined);
}

/** @type {(modules: Modules) => number} Counts what makes a symbol hard to read. */
function maskPenalty(modules) {
  const rows = modules.map((line) => line.map(Number).join(""));
  const lines = [...rows, ...rows.map((_, column) => rows.map((row) => row[column]).join(""))];
  const runs = lines.flatMap((line) => line.match(/0{5,}|1{5,}/g) ?? []);
  const finder = /(?<=0000)(?=1011101)|(?=10111010000)/g;
  const finders = lines.flatMap((line) => `0000${line}0000`.match(finder) ?? []);
  const squares = rows.slice(1).flatMap((row, above) =>
    [...row].filter((_, x) => /0000|1111/.test(row.slice(x, x + 2) + rows[above].slice(x, x + 2))),
  );
  const darkShare = modules.flat().filter(Boolean).length / modules.length ** 2;
  const imbalance = Math.floor(Math.abs(darkShare - 0.5) * 20);
  const runPenalty = runs.join("").length - 2 * runs.length;
  return runPenalty + 3 * squares.length + 40 * finders.length + 10 * imbalance;
}

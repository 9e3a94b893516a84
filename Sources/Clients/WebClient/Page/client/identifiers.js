/** The result is unique but no secret, because React Native has only `Math.random`. */
export function randomHex(digits) {
  const zeros = new Uint8Array(digits);
  const values = globalThis.crypto?.getRandomValues?.(zeros) ?? zeros.map(() => Math.random() * 16);
  return Array.from(values, (value) => (value % 16).toString(16)).join("");
}

/** Returns a UUID of version 7 (RFC 9562) for a time in milliseconds. */
export function createClientID(time) {
  const clock = Math.floor(time).toString(16).padStart(12, "0");
  const random = `7${randomHex(3)}-8${randomHex(3)}-${randomHex(12)}`;
  return `${clock.slice(0, 8)}-${clock.slice(8)}-${random}`;
}

/**
 * The id of an answer to an entry. It must be the same in every run and release.
 *
 * @type {(entry: {time: number, written?: number, digest: string}, part: number) => string}
 */
export function answerID({ time, written = time, digest }, part) {
  if (!time || !digest) throw new TypeError("an answer needs the whole message that it answers");
  if ((part & 0xfff) !== part) throw new RangeError('"part" must be an integer from 0 to 4095');
  const start = createClientID(written).slice(0, 15) + part.toString(16).padStart(3, "0");
  return `${start}-9${digest.slice(0, 3)}-${digest.slice(3, 15)}`;
}

export function timeOfClientID(id) {
  return parseInt(id.slice(0, 8) + id.slice(9, 13), 16);
}

export function randomHex(digits) {
  const values = crypto.getRandomValues(new Uint8Array(digits));
  return Array.from(values, (value) => (value % 16).toString(16)).join("");
}

/** Returns a UUID of version 7 (RFC 9562) for a time in milliseconds. */
export function createClientID(time) {
  const clock = Math.floor(time).toString(16).padStart(12, "0");
  const random = `7${randomHex(3)}-8${randomHex(3)}-${randomHex(12)}`;
  return `${clock.slice(0, 8)}-${clock.slice(8)}-${random}`;
}

export function timeOfClientID(id) {
  return parseInt(id.slice(0, 8) + id.slice(9, 13), 16);
}

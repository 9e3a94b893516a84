/**
 * A failed request, with the fields of the protocol's error: `code`, `retry`, `field`, `after_ms`.
 * The library adds the code `offline`: no node answered, so the outcome is unknown.
 */
export class RookeryError extends Error {
  /** @param {Record<string, any>} error */
  constructor({ op, id, message, ...fields }) {
    super(message ?? fields.code);
    Object.assign(this, fields, { name: "RookeryError" });
  }

  static offline(message = "no connection") {
    return new RookeryError({ code: "offline", retry: "reconnect", message });
  }

  /** Whether the same request may succeed later. */
  get isTemporary() {
    return ["same", "reconnect", "elsewhere"].includes(this.retry);
  }
}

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

  /** A node of an earlier release passes over the fields that it does not know. */
  static ignored(field, details = {}) {
    const message = `the node has ignored "${field}": the cluster needs an upgrade`;
    return new RookeryError({ code: "unknown_op", retry: "no", field, message, ...details });
  }

  /** Whether the same request may succeed later. */
  get isTemporary() {
    return ["same", "reconnect", "elsewhere"].includes(this.retry);
  }
}

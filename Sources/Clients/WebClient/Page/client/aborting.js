// React Native has `AbortController`, but not the newer helpers of `AbortSignal`.

/** @param {AbortSignal} [signal] */
export function throwIfAborted(signal) {
  if (!signal?.aborted) return;
  throw signal.reason ?? Object.assign(new Error("aborted"), { name: "AbortError" });
}

/**
 * Returns a signal that aborts after this time, or when one of the others does.
 *
 * @type {(milliseconds: number, others?: AbortSignal[]) => AbortSignal}
 */
export function deadlineSignal(milliseconds, others = []) {
  if (typeof AbortSignal.any === "function" && typeof AbortSignal.timeout === "function") {
    return AbortSignal.any([...others, AbortSignal.timeout(milliseconds)]);
  }
  const controller = new AbortController();
  const abort = () => {
    clearTimeout(timer);
    for (const other of others) other.removeEventListener("abort", abort);
    controller.abort();
  };
  const timer = setTimeout(abort, milliseconds);
  for (const other of others) other.addEventListener("abort", abort);
  if (others.some((other) => other.aborted)) abort();
  return controller.signal;
}

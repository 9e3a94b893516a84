// Whether a person is looking at this tab. One that is left open must not silence her phone.
import { emitViewEvent, surfaceOf } from "./surface.js";

const IDLE_MILLISECONDS = 120_000;

let usedAt = Date.now();

export function isInFront() {
  return !document.hidden && document.hasFocus() && Date.now() - usedAt < IDLE_MILLISECONDS;
}

/** @param {Node} node An element may be out of view in a tab that is in front. */
export function isWatched(node) {
  return isInFront() && Boolean(surfaceOf(node)?.isInView);
}

/**
 * Tells the cluster of each change, and the page with the event `attention`.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {() => boolean} [isInView] After a change of its answer, call `report`.
 */
export function watchAttention(client, isInView = () => true) {
  const lifetime = new AbortController();
  const { signal } = lifetime;
  let timer = 0;

  function report() {
    clearTimeout(timer);
    if (isInFront()) timer = setTimeout(report, usedAt + IDLE_MILLISECONDS - Date.now());
    client.front.set(isInFront() && isInView());
    emitViewEvent("attention");
  }

  function noteUse() {
    const wasIdle = Date.now() - usedAt >= IDLE_MILLISECONDS;
    usedAt = Date.now();
    if (wasIdle) report();
  }

  for (const name of ["keydown", "input", "pointerdown", "pointermove", "wheel"]) {
    addEventListener(name, noteUse, { capture: true, passive: true, signal });
  }
  addEventListener("focus", noteUse, { signal });
  for (const name of ["focus", "blur", "visibilitychange"]) {
    addEventListener(name, report, { signal });
  }
  signal.onabort = () => clearTimeout(timer);
  usedAt = Date.now();
  report();
  return { report, stop: () => lifetime.abort() };
}

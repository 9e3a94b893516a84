// The gestures that open a context menu. iOS fires no `contextmenu`, so this times a long press.
import { isFromCard } from "./surface.js";

/** @typedef {{x: number, y: number}} Point In the viewport. */

const LONG_PRESS_MILLISECONDS = 450;
const PRESS_DRIFT_PIXELS_MAXIMUM = 10;
/** The browser's own menu is the useful one for these. */
const KEEPS_BROWSER_MENU = ".text a, audio, video, input";

/** @param {any} node */
function hasSelection(node) {
  const selection = node.getRootNode().getSelection?.() ?? getSelection();
  return Boolean(`${selection}`) && selection.containsNode(node, true);
}

/**
 * The listeners for an element with a context menu.
 *
 * @param {(point: Point) => unknown} open Returns a falsy value if there is no menu.
 */
export function menuListeners(open) {
  /** @type {AbortController | undefined} */
  let press;
  let wasSelected = true;

  /** @param {any} event */
  function onpointerdown(event) {
    const { currentTarget, target, pointerType, isPrimary, x, y } = event;
    press?.abort();
    if (isFromCard(event)) return;
    // The last long press may have ended without `touchend`.
    target.removeEventListener("touchend", suppressClick);
    // On macOS, a right click itself selects the word under the pointer.
    wasSelected = hasSelection(currentTarget);
    if (pointerType === "mouse" || !isPrimary || target.closest(KEEPS_BROWSER_MENU)) return;
    const { signal } = (press = new AbortController());
    /** @param {PointerEvent} next */
    function cancel(next) {
      const isNear = Math.hypot(next.x - x, next.y - y) < PRESS_DRIFT_PIXELS_MAXIMUM;
      if (next.type !== "pointermove" || !isNear) press?.abort();
    }
    for (const name of ["move", "up", "cancel", "leave"]) {
      currentTarget.addEventListener(`pointer${name}`, cancel, { signal });
    }
    setTimeout(() => {
      if (signal.aborted || !currentTarget.isConnected || !open({ x, y })) return;
      // Lifting the finger must not click the menu that is now under it.
      target.addEventListener("touchend", suppressClick, { once: true });
    }, LONG_PRESS_MILLISECONDS);
  }

  /** @param {any} event */
  function oncontextmenu(event) {
    press?.abort();
    if (isFromCard(event) || (wasSelected && hasSelection(event.currentTarget))) return;
    if (!event.target.closest(KEEPS_BROWSER_MENU) && open(event)) event.preventDefault();
  }

  return { onpointerdown, oncontextmenu };
}

/** @param {Event} event */
function suppressClick(event) {
  if (event.cancelable) event.preventDefault();
}

const COMPOSING_KEY_CODE = 229;

/**
 * Hides the keys that end the composing of a text from all fields. Safari reports them after
 * `compositionend`, so only the key code tells them from ordinary ones.
 *
 * @param {GlobalEventHandlers} root
 */
export function guardComposition(root) {
  /** @param {KeyboardEvent} event */
  function guard(event) {
    if (!["Enter", "Escape"].includes(event.key)) return;
    if (!event.isComposing && event.keyCode !== COMPOSING_KEY_CODE) return;
    event.stopImmediatePropagation();
    if (!event.isComposing) event.preventDefault();
  }
  root.addEventListener("keydown", guard, { capture: true });
}

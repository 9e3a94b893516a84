/**
 * Keeps the page above an iPhone's keyboard. Safari ignores `interactive-widget`: it shrinks only
 * the visual viewport, and pushes the page's header out of view.
 *
 * @param {VisualViewport} viewport
 */
export function followKeyboard(viewport) {
  const page = document.documentElement;
  function follow() {
    // Zooming with two fingers also shrinks the visual viewport.
    const covered = Math.round(page.clientHeight - viewport.height);
    const hasKeyboard = covered > 1 && viewport.scale < 1.01;
    page.classList.toggle("above-keyboard", hasKeyboard);
    if (!hasKeyboard) return;
    page.style.setProperty("--visible-height", `${viewport.height}px`);
    scrollTo(0, 0);
  }
  for (const name of ["resize", "scroll"]) viewport.addEventListener(name, follow);
}

// Toasts, and what the first load needs of dialogs. `screens/modals.js` opens them.
import { element } from "./elements.js";
import { explain } from "./refusals.js";
import { activeSurface } from "./surface.js";

export function closeDialogs() {
  for (const dialog of activeSurface().root.querySelectorAll("dialog")) dialog.close();
}

export function showToast(text, milliseconds = 1500) {
  const toast = element("p.toast", { role: "alert" }, text);
  const { root } = activeSurface();
  root.querySelector(".toast")?.remove();
  ([...root.querySelectorAll("dialog[open]")].at(-1) ?? root).append(toast);
  setTimeout(() => toast.remove(), milliseconds);
}

/** Runs an action that has no control beside which its refusal could stand. */
export async function showFailure(action) {
  try {
    await action();
  } catch (error) {
    showToast(explain(error), 6000);
  }
}

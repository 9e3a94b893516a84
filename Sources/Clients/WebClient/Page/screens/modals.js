// Modal dialogs. All of them belong to the later screens.
import { showToast } from "../page/dialogs.js";
import { element } from "../page/elements.js";
import { actionButton, button } from "../page/forms.js";
import { iconButton } from "../page/icons.js";
import { addLayer } from "../page/steps.js";
import { activeSurface } from "../page/surface.js";
import { t } from "../page/texts.js";

/**
 * Opens a modal dialog. The browser keeps the focus in it, and closes it on Escape.
 *
 * @type {(title: string, ...children: unknown[]) => any}
 */
export function openDialog(title, ...children) {
  const close = iconButton("close", t("Close"), { onclick: () => dialog.close() });
  const dialog = element(
    "dialog",
    { "aria-label": title, onclose: () => dialog.remove() },
    element("header", element("h2.line", title), close),
    element("div.sheet", children),
  );
  closeOnClickBeside(dialog);
  activeSurface().root.append(dialog);
  // An element may have been removed, or changed its user, while the dialog was prepared.
  if (dialog.isConnected) dialog.showModal();
  addLayer({ isOpen: () => dialog.open, close: () => dialog.close() });
  return dialog;
}

/**
 * Safari lacks the attribute `closedby`. The press must also begin beside the dialog, so that
 * selecting text across its edge does not close it.
 *
 * @param {HTMLDialogElement} dialog
 */
function closeOnClickBeside(dialog) {
  /** @param {MouseEvent} event */
  function isBeside({ target, clientX: x, clientY: y }) {
    if (dialog.getAttribute("closedby") === "closerequest") return false;
    const { left, right, top, bottom } = dialog.getBoundingClientRect();
    return target === dialog && (x < left || x > right || y < top || y > bottom);
  }
  let beganBeside = false;
  dialog.addEventListener("pointerdown", (event) => (beganBeside = isBeside(event)));
  dialog.addEventListener("click", (event) => beganBeside && isBeside(event) && dialog.close());
}

/**
 * Asks before an action that cannot be undone.
 *
 * @type {(label: string, consequence: string, action: () => Promise<unknown>) => void}
 */
export function confirmAction(label, consequence, action) {
  const confirm = actionButton(label, () => action().then(() => dialog.close()), "plain.danger");
  const buttons = element("div.buttons", button(t("Cancel"), () => dialog.close()), confirm);
  const dialog = openDialog(t("{action}?", { action: label }), element("p", consequence), buttons);
}

/**
 * Copies a text. Where the browser does not allow that, it shows the text for copying by hand.
 *
 * @param {string} text
 */
export async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const box = element("textarea", { readonly: true, "aria-label": t("Text to copy") }, text);
    openDialog(t("Copy this"), element("div.field", box));
    return box.select();
  }
  showToast(t("Copied"));
}

import { element } from "./elements.js";
import { actionButton, button } from "./forms.js";
import { iconButton } from "./icons.js";
import { explain } from "./refusals.js";
import { addLayer } from "./steps.js";
import { t } from "./texts.js";

/** Opens a modal dialog. The browser keeps the focus in it, and closes it on Escape. */
export function openDialog(title, ...children) {
  const close = iconButton("close", t("Close"), { onclick: () => dialog.close() });
  const dialog = element(
    "dialog",
    { "aria-label": title, closedby: "any", onclose: () => dialog.remove() },
    element("header", element("h2.line", title), close),
    element("div.sheet", children),
  );
  document.body.append(dialog);
  dialog.showModal();
  addLayer({ isOpen: () => dialog.open, close: () => dialog.close() });
  return dialog;
}

export function closeDialogs() {
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
}

/** Asks before an action that cannot be undone. */
export function confirmAction(label, consequence, action) {
  const confirm = actionButton(label, () => action().then(() => dialog.close()), "plain.danger");
  const buttons = element("div.buttons", button(t("Cancel"), () => dialog.close()), confirm);
  const dialog = openDialog(t("{action}?", { action: label }), element("p", consequence), buttons);
}

/** Copies a text. Where the browser does not allow that, it shows the text for copying by hand. */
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

export function showToast(text, milliseconds = 1500) {
  const toast = element("p.toast", { role: "alert" }, text);
  document.querySelector(".toast")?.remove();
  ([...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body).append(toast);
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

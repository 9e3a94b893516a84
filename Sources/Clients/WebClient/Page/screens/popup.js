// Menus. They open at the pointer, and on a phone at the bottom of the screen.
import { showFailure } from "../page/dialogs.js";
import { element, setAttributes, setClasses, walkByKey } from "../page/elements.js";
import { button } from "../page/forms.js";
import { pageDirection } from "../page/texts.js";
import { openDialog } from "./modals.js";
import { optionContent } from "./option-rows.js";

/**
 * @typedef {import("../page/presses.js").Point} MenuPoint
 * @typedef {{icon: string, label: string, run: () => unknown, key?: string, isDanger?: boolean}}
 *     MenuItem
 */

const POPUP_MARGIN_PIXELS = 8;

/** @type {(title: string, point: MenuPoint, ...children: unknown[]) => HTMLDialogElement} */
export function openPopup(title, point, ...children) {
  const dialog = openDialog(title, children);
  let wasPressed = false;
  setAttributes(dialog, {
    class: "popup",
    onpointerdown: () => (wasPressed = true),
    oncontextmenu: (/** @type {Event} */ event) => {
      event.preventDefault();
      // Android also fires this event for the long press that has opened the popup.
      if (wasPressed && event.target === dialog) dialog.close();
    },
  });
  keepPlaced(dialog, (width) => {
    const opensLeftwards = pageDirection === "rtl" || point.x + width > innerWidth;
    return { x: opensLeftwards ? point.x - width : point.x, y: point.y };
  });
  return dialog;
}

/**
 * Puts a dialog above the composer or the pointer, so that it leaves the message's field free.
 *
 * @type {(dialog: HTMLElement, anchor: MenuPoint & {right?: number}) => void}
 */
export function placeAbove(dialog, { x, y, right = x }) {
  keepPlaced(dialog, (width, height) => {
    return { x: pageDirection === "rtl" ? x : right - width, y: y - height - POPUP_MARGIN_PIXELS };
  });
}

/** @type {(dialog: HTMLElement, corner: (width: number, height: number) => MenuPoint) => void} */
function keepPlaced(dialog, corner) {
  function place() {
    // An embedding page's `zoom` applies to the dialog's lengths, but not to the viewport's.
    const zoom = dialog.currentCSSZoom ?? 1;
    const [width, height] = [dialog.offsetWidth * zoom, dialog.offsetHeight * zoom];
    const { x, y } = corner(width, height);
    dialog.style.setProperty("--left", `${offsetWithin(innerWidth, x, width) / zoom}px`);
    dialog.style.setProperty("--top", `${offsetWithin(innerHeight, y, height) / zoom}px`);
  }
  addEventListener("resize", place);
  dialog.addEventListener("close", () => removeEventListener("resize", place));
  place();
}

/** @type {(room: number, wanted: number, size: number) => number} */
function offsetWithin(room, wanted, size) {
  return Math.max(POPUP_MARGIN_PIXELS, Math.min(wanted, room - size - POPUP_MARGIN_PIXELS));
}

/**
 * The arrow keys walk through the items, and an item's `key` chooses it.
 *
 * @type {(title: string, point: MenuPoint, items: MenuItem[], top?: unknown) => HTMLDialogElement}
 */
export function openMenu(title, point, items, top) {
  /** @type {(item: MenuItem, index: number) => HTMLElement} */
  function row(item, index) {
    const hint = item.key && element("kbd", { "aria-hidden": true }, item.key);
    const content = [optionContent(item.icon, item.label), hint];
    const node = button(content, () => choose(item), "row.option");
    setClasses(node, { danger: item.isDanger });
    node.autofocus = index === 0;
    return node;
  }

  /** @param {MenuItem} item */
  function choose({ run }) {
    dialog.close();
    showFailure(run);
  }

  /** @param {KeyboardEvent} event */
  function onkeydown(event) {
    const item = items.find(({ key }) => key?.toLowerCase() === event.key.toLowerCase());
    if (!item || event.ctrlKey || event.metaKey || event.altKey) return walkByKey(event, rows);
    event.preventDefault();
    choose(item);
  }

  const rows = items.map(row);
  const dialog = openPopup(title, point, top, element("div.menu", { onkeydown }, rows));
  return dialog;
}

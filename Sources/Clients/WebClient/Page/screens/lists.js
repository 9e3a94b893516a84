// Lists from which the user removes things.
import { element } from "../page/elements.js";
import { actionButton, button } from "../page/forms.js";
import { t } from "../page/texts.js";

const LIST_ROWS_STEP = 100;

/**
 * @typedef {object} Removal
 * @property {unknown} content What the row shows.
 * @property {string} name Says to a screen reader what the button removes.
 * @property {() => Promise<unknown>} remove
 */

/**
 * Rows with a button each. A row goes when its removal has succeeded.
 *
 * @param {Removal[]} items
 * @param {{label: string, empty: string}} texts
 */
export function removalList(items, { label, empty }) {
  const node = element("div", { tabindex: -1 });
  const more = button(t("Show more"), showMore);
  const waiting = [...items];

  /** @param {Removal} item */
  function row({ content, name, remove }) {
    async function run() {
      await remove();
      node.focus();
      line.remove();
      sayIfEmpty();
    }
    const control = actionButton(label, run);
    control.ariaLabel = `${label}: ${name}`;
    const line = element("div.row", content, control);
    return line;
  }

  function showMore() {
    node.focus({ preventScroll: true });
    more.remove();
    node.append(...waiting.splice(0, LIST_ROWS_STEP).map(row));
    if (waiting.length > 0) node.append(more);
  }

  function sayIfEmpty() {
    if (!node.firstChild) node.append(element("small", { role: "status" }, empty));
  }

  showMore();
  sayIfEmpty();
  return node;
}

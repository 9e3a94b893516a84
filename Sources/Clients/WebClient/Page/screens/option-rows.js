// Rows with an icon, of which the details, the profile card and the settings are made.
import { element } from "../page/elements.js";
import { actionButton, button } from "../page/forms.js";
import { icon } from "../page/icons.js";
import { confirmAction } from "./modals.js";

/** @type {(name: string, label: unknown, detail?: unknown) => Element[]} */
export function optionContent(name, label, detail) {
  return [icon(name), element("span.lines", label, detail && element("small", detail))];
}

/**
 * A refusal of the action appears below the row. `words` explains its error codes.
 *
 * @type {(name: string, label: string, action: () => unknown, words?: object) => HTMLElement}
 */
export function optionRow(name, label, action, words) {
  return actionButton(optionContent(name, label), action, "row.option", words);
}

/**
 * A red row. With a `consequence`, it asks before it acts.
 *
 * @type {(name: string, label: string, action: () => any, consequence?: string) => HTMLElement}
 */
export function dangerRow(name, label, action, consequence) {
  const [content, style] = [optionContent(name, label), "row.option.danger"];
  if (!consequence) return actionButton(content, action, style);
  return button(content, () => confirmAction(label, consequence, action), style);
}

/**
 * A row that only informs. An empty text gives no row.
 *
 * @type {(name: string, text: unknown, caption?: string) => unknown}
 */
export function factRow(name, text, caption) {
  const words = element(name === "info" ? "bdi.about" : "bdi", text);
  return text && element("div.row.option", optionContent(name, words, caption));
}

/** @param {unknown[]} rows A group without visible rows takes no room. */
export function optionGroup(...rows) {
  return element("div.options", rows);
}

// Controls that only the later screens use.
import { element } from "../page/elements.js";
import { attempt, button, field } from "../page/forms.js";
import { icon } from "../page/icons.js";
import { confirmAction } from "./modals.js";

/**
 * A labelled list to choose from. Each choice is `[value, text]`.
 *
 * @type {(label: string, attributes: object, choices: any[][], chosen?: unknown) => any}
 */
export function choiceField(label, attributes, choices, chosen) {
  /** @param {any[]} choice */
  const option = ([value, text]) => element("option", { value, selected: value === chosen }, text);
  return field(label, attributes, "select", choices.map(option));
}

/**
 * A switch that goes back if `change(isOn)` fails.
 *
 * @type {(label: unknown, checked: unknown, change: (isOn: boolean) => unknown,
 *     iconName?: string) => any}
 */
export function toggle(label, checked, change, iconName) {
  const input = element("input", { type: "checkbox", role: "switch", checked });
  input.onclick = (/** @type {Event} */ event) => input.ariaBusy && event.preventDefault();
  input.onchange = async () => {
    if (!(await attempt(input, () => change(input.checked)))) input.checked = !input.checked;
  };
  const sign = iconName && icon(iconName);
  return element("label.row.option", sign, element("span.lines", label), input);
}

/** @type {(label: string, consequence: string, action: () => Promise<unknown>) => any} */
export function dangerButton(label, consequence, action) {
  return button(label, () => confirmAction(label, consequence, action), "plain.danger");
}

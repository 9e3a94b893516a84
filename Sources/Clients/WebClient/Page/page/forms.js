// Controls that show a refusal beside what it is about.
import { element, focusedElement, setAttributes } from "./elements.js";
import { explain } from "./refusals.js";
import { t } from "./texts.js";

let lastFieldNumber = 0;

export function problem(text) {
  return element("p.problem", { role: "alert" }, text);
}

export function button(label, onclick, style = "plain") {
  return element(`button.${style}`, { type: "button", onclick }, label);
}

export function section(title, ...children) {
  return element("section", element("h3", title), children);
}

/** A labelled input. Its `name` is the field that the server names in a refusal. */
export function field(label, { hint = "", ...attributes }, tag = "input", ...children) {
  const id = `field-${++lastFieldNumber}`;
  const described = { "aria-describedby": hint ? `${id}-hint` : undefined };
  return element(
    "div.field",
    element("label", { for: id }, label),
    element(tag, { id, ...described, ...attributes }, children),
    hint && element("small", { id: `${id}-hint` }, hint),
  );
}

/** For a code of the second factor. Recovery codes have letters. */
export function otpField(attributes = {}) {
  const hint = t("From your authenticator app, or a recovery code.");
  const typing = { autocomplete: "one-time-code", spellcheck: "false", dir: "ltr" };
  return field(t("Code"), { name: "otp", required: true, hint, ...typing, ...attributes });
}

/**
 * A form that calls `submit(values, button)` and shows the text that it returns. `fieldOf` maps
 * error codes to field names, and `words` maps them to explanations. If the cluster asks for a
 * code of the second factor, the form gains a field for it.
 */
export function form({ submit, fieldOf = {}, words = {} }, ...children) {
  const outcome = element("p.outcome", { role: "status" });
  const node = element("form", { onsubmit }, children, outcome);

  async function onsubmit(event) {
    event.preventDefault();
    if (node.ariaBusy) return;
    const { submitter } = event;
    const label = submitter.textContent;
    clearOutcome();
    node.ariaBusy = "true";
    submitter.textContent = t("One moment …");
    try {
      outcome.textContent = await submit(Object.fromEntries(new FormData(node)), submitter);
    } catch (error) {
      if (error.field === "otp" && !node.elements.otp) askForCode(submitter);
      else showRefusal(error);
    }
    node.ariaBusy = null;
    submitter.textContent = label;
  }

  function clearOutcome() {
    outcome.textContent = "";
    for (const old of node.querySelectorAll(".problem")) old.remove();
    for (const input of node.elements) input.removeAttribute("aria-invalid");
  }

  function askForCode(submitter) {
    (submitter.closest(".buttons") ?? submitter).before(otpField());
    node.elements.otp.focus();
  }

  function showRefusal(error) {
    const named = node.elements.namedItem(error.field?.split(".")[0]);
    const input = named ?? node.elements.namedItem(fieldOf[error.code]);
    (input ?? outcome).after(problem(explain(error, words)));
    if (!input) return;
    setAttributes(input, { "aria-invalid": true });
    input.focus();
  }

  return node;
}

/** Runs the action of a control, once at a time. Resolves to whether it succeeded. */
export async function attempt(control, action, words) {
  if (control.ariaBusy) return false;
  const place = control.closest(".row, .buttons") ?? control;
  if (place.nextElementSibling?.matches(".problem")) place.nextElementSibling.remove();
  control.ariaBusy = "true";
  try {
    await action();
    return true;
  } catch (error) {
    place.after(problem(explain(error, words)));
    return false;
  } finally {
    control.ariaBusy = null;
  }
}

export function actionButton(label, action, style, words) {
  return button(label, ({ currentTarget }) => attempt(currentTarget, action, words), style);
}

/** Shows the nodes that `load` resolves to, or its failure with a button to try again. */
export function loading(load) {
  const node = element("div.stack", { tabindex: -1 }, element("small", t("One moment …")));
  const failure = (error) => [problem(explain(error)), button(t("Try again"), reload)];
  async function reload() {
    if (node.contains(focusedElement())) node.focus();
    node.replaceChildren(...(await load(reload).catch(failure)));
  }
  reload();
  return node;
}

import { element, fill, walkByKey } from "../page/elements.js";
import { field, problem } from "../page/forms.js";
import { TYPING_PAUSE_MILLISECONDS } from "../page/picker.js";
import { explain } from "../page/refusals.js";
import { t } from "../page/texts.js";
import { findPeople } from "./hits.js";

/**
 * A field that finds people and calls `choose(user)`. Enter chooses the first one.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {{label: string, choose: (user: string) => unknown, excluded: () => string[],
 *     name?: string}} options
 */
export function peoplePicker(client, { label, choose, excluded, name = "" }) {
  const attributes = { autofocus: true, autocomplete: "off", autocapitalize: "none" };
  const box = field(label, { ...attributes, value: name, oninput, onkeydown });
  const input = box.querySelector("input");
  const hits = () => [...results.querySelectorAll("button")];
  /** @param {KeyboardEvent} event */
  const walk = (event) => walkByKey(event, [input, ...hits()]);
  const results = element("div", { onkeydown: walk });
  let timer = 0;

  function oninput() {
    clearTimeout(timer);
    timer = setTimeout(draw, TYPING_PAUSE_MILLISECONDS);
  }

  /** @param {KeyboardEvent} event */
  async function onkeydown(event) {
    if (event.key === "ArrowDown") hits()[0]?.focus();
    if (event.key !== "Enter" || !input.value.trim()) return;
    event.preventDefault();
    await draw();
    hits()[0]?.click();
  }

  /** @param {string} user */
  async function pick(user) {
    await choose(user);
    input.value = "";
    input.focus();
    await draw();
  }

  /** @param {HTMLElement[]} buttons */
  function rows(buttons) {
    if (buttons.length === 0 && input.value.trim()) {
      const advice = client.supports("directory")
        ? t("Nobody found. Try the start of a name.")
        : t("Nobody found. Type the whole account name.");
      return element("small", { role: "status" }, advice);
    }
    return buttons;
  }

  async function draw() {
    clearTimeout(timer);
    const words = input.value.trim();
    const found = findPeople(client, words, excluded(), pick);
    const nodes = await found.then(rows, (error) => problem(explain(error)));
    if (words === input.value.trim()) fill(results, nodes);
  }

  draw();
  return element("div.stack", box, results);
}

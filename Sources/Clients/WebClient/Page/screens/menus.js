// The dialogs that offer the actions of a message, and the reactions to it.
import { messageActions, wholeText } from "../page/actions.js";
import { quotation } from "../page/bubble.js";
import { element, isTouchScreen, setAttributes } from "../page/elements.js";
import { button } from "../page/forms.js";
import { hasReacted, toggleReaction } from "../page/reactions.js";
import { t } from "../page/texts.js";
import { COMMON_EMOJI, openEmoji } from "./emoji.js";
import { confirmAction, openDialog } from "./modals.js";
import { openMenu, openPopup } from "./popup.js";
import { watchMessageRemoval } from "./removal.js";

const FIRST_REACTIONS = ["👍", "❤️", "😂", "😮", "😢", "🙏"];
/** @type {Record<string, number>} */
const REACTION_STEPS = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -6, ArrowDown: 6 };
const DANGEROUS_ACTION_KEYS = ["-", "Delete", "!"];

/**
 * @param {{client: import("../client.js").RookeryClient, timeline: unknown}} context
 * @param {any} message
 * @param {import("../page/presses.js").Point} point
 */
export function openMessageMenu(context, message, point) {
  const { client } = context;
  /** @type {import("./popup.js").MenuItem[]} */
  const items = messageActions(context, message).map((action) => {
    const isDanger = DANGEROUS_ACTION_KEYS.includes(action.key);
    return { ...action, isDanger, run: () => action.run(point) };
  });
  if (isTouchScreen() && message.text) {
    const place = items.findIndex(({ icon }) => icon === "copy");
    const run = () => openSelectableText(context, message);
    items.splice(place, 0, { icon: "select", label: t("Select text"), run });
  }
  const mayReact = items.some(({ key }) => key === "+");
  const quick = mayReact && reactionGrid(client, message, FIRST_REACTIONS, () => dialog.close());
  // On a phone, the menu is far from its message and may cover it.
  const quote = isTouchScreen() && element("div.quote", quotation(client, message));
  /** @type {HTMLDialogElement} */
  const dialog = openMenu(t("Message"), point, items, [quote, quick]);
  closeWithMessage(client, message, dialog);
}

/**
 * On a touch screen, the long press that would select words opens the menu, which leads here.
 *
 * @param {{client: import("../client.js").RookeryClient, timeline: unknown}} context
 * @param {any} message
 */
async function openSelectableText({ client, timeline }, message) {
  const text = element("p.about", { dir: "auto", tabindex: 0 }, await wholeText(timeline, message));
  closeWithMessage(client, message, openDialog(t("Select text"), text));
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {any} message
 * @param {HTMLDialogElement} dialog
 */
function closeWithMessage(client, message, dialog) {
  // The first message of a thread has a menu even after its content has gone.
  if (message.deleted) return;
  const lifetime = new AbortController();
  dialog.addEventListener("close", () => lifetime.abort());
  const shown = { client, message, expires: message.expires };
  watchMessageRemoval(shown, lifetime.signal, () => dialog.close());
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {{chat: string, seq: number}} message
 */
export function openMessageDeletion(client, message) {
  const consequence = t("The message disappears for everybody.");
  confirmAction(t("Delete"), consequence, () => client.messages.delete(message));
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {{chat: string, seq: number}} message
 * @param {import("../page/presses.js").Point} point
 */
export function openReactionChoice(client, message, point) {
  const symbols = [...new Set([...FIRST_REACTIONS, ...COMMON_EMOJI])];
  const grid = reactionGrid(client, message, symbols, () => dialog.close());
  grid.firstChild.autofocus = true;
  const all = button(t("All emoji"), () => {
    dialog.close();
    openEmoji(client, point, (emoji) => toggleReaction(client, message, emoji));
  });
  const dialog = openPopup(t("React"), point, grid, all);
  closeWithMessage(client, message, dialog);
}

/** @type {(client: unknown, message: unknown, symbols: string[], close: () => void) => any} */
function reactionGrid(client, message, symbols, close) {
  /** @type {(emoji: string) => HTMLElement} */
  function choice(emoji) {
    const node = button(emoji, () => choose(emoji), "icon");
    setAttributes(node, { "aria-pressed": `${hasReacted(client, message, emoji)}` });
    return node;
  }

  /** @param {string} emoji */
  function choose(emoji) {
    close();
    toggleReaction(client, message, emoji);
  }

  /** @param {KeyboardEvent & {target: HTMLElement}} event */
  function onkeydown(event) {
    if (!(event.key in REACTION_STEPS)) return;
    event.preventDefault();
    choices[choices.indexOf(event.target) + REACTION_STEPS[event.key]]?.focus();
  }

  const choices = symbols.map(choice);
  return element("div.choices", { onkeydown }, choices);
}

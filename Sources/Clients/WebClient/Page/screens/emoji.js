// The dialog with all emoji.
import { element, fill, isTouchScreen } from "../page/elements.js";
import { loading } from "../page/forms.js";
import { preference } from "../page/preferences.js";
import { fullAddress } from "../page/routes.js";
import { pageDirection, t } from "../page/texts.js";
import { openDialog } from "./modals.js";
import { placeAbove } from "./popup.js";

/** @typedef {{symbol: string, name?: string, topic?: string, toned?: string}} Emoji */
/** @typedef {{used: string[], tone: string}} EmojiHabits They are kept in the user's store. */

export const COMMON_EMOJI =
  "😀 😂 😊 😉 😍 😎 🤔 😅 😮 😢 😴 🙈 👍 👎 👋 👏 🙏 💪 ❤️ 🎉 🔥 ✅ 👀 ☕".split(" ");
const EMOJI_COLUMNS = 7;
const SKIN_TONES = ["", "\u{1f3fb}", "\u{1f3fc}", "\u{1f3fd}", "\u{1f3fe}", "\u{1f3ff}"];
/** In the order of `emoji.json`. */
const emojiGroupTitles = () => [
  t("Smileys"), t("People"), t("Nature"), t("Food"), t("Places"), t("Activities"), t("Objects"),
  t("Symbols"), t("Flags"),
];

/** @type {Emoji[][]} */
let emojiOfGroups = [];

async function loadEmoji() {
  /** @type {{groups: Record<string, string[]>[]}} */
  const { groups } = await fetch(fullAddress("emoji.json"))
    .then((response) => response.json())
    .catch(({ message }) => Promise.reject(Object.assign(new Error(message), { code: "offline" })));
  emojiOfGroups = groups.map((topics) =>
    Object.entries(topics).flatMap(([topic, lines]) =>
      lines.map((line) => {
        const [symbol, name, toned] = line.split("|");
        return { symbol, name, toned, topic };
      }),
    ),
  );
}

/** @param {string[]} used Is filled up with common ones. */
function recentEmoji(used) {
  return [...new Set([...used, ...COMMON_EMOJI])].slice(0, 3 * EMOJI_COLUMNS);
}

/** @param {string} query Matches in the name come first, and of those the shortest names. */
function findEmoji(query) {
  const matches = (text = "") =>
    query.split(/[\s:_]+/).every((word) => ` ${text.toLowerCase()}`.includes(` ${word}`));
  const rank = ({ name = "" }) => (matches(name) ? name.length : 1000);
  return emojiOfGroups
    .flat()
    .filter(({ name, topic }) => matches(`${name} ${topic}`))
    .sort((left, right) => rank(left) - rank(right));
}

/** @type {(emoji: Emoji[], tone: string) => HTMLElement} Only the first is a tab stop. */
function emojiGrid(emoji, tone) {
  const choices = emoji.map(({ symbol, name, toned }, index) => {
    const shown = tone && toned ? toned.replaceAll(SKIN_TONES[1], tone) : symbol;
    return element("button", { type: "button", title: name, tabindex: index ? -1 : 0 }, shown);
  });
  const grid = element("div.symbols", choices);
  grid.style.height = `${44 * Math.ceil(emoji.length / EMOJI_COLUMNS)}px`;
  return grid;
}

/** @type {(query: string, habits: EmojiHabits) => unknown} */
function emojiSections(query, { used, tone }) {
  if (query) {
    const found = findEmoji(query);
    return found.length > 0 ? emojiGrid(found, tone) : element("p.quiet", t("Nothing found"));
  }
  const titles = [t("Recent"), ...emojiGroupTitles()];
  const groups = [recentEmoji(used).map((symbol) => ({ symbol })), ...emojiOfGroups];
  return groups.map((emoji, index) => [element("h3", titles[index]), emojiGrid(emoji, tone)]);
}

/** @param {() => void} onchange */
function skinToneChoice(onchange) {
  const options = SKIN_TONES.map((value) => element("option", { value }, `✋${value}`));
  return element("select", { "aria-label": t("Skin tone"), onchange }, options);
}

/** @type {(event: KeyboardEvent, search: HTMLElement, choices: HTMLElement[]) => void} */
function walkEmoji(event, search, choices) {
  const [right, down] = [pageDirection === "rtl" ? -1 : 1, EMOJI_COLUMNS];
  const step = { ArrowLeft: -right, ArrowRight: right, ArrowUp: -down, ArrowDown: down }[event.key];
  const index = choices.findIndex((choice) => choice === event.target);
  if (event.target === search && event.key === "Enter") choices[0]?.click();
  else if (event.target === search && step === down) choices[0]?.focus();
  else if (index >= 0 && step) (index + step < 0 ? search : choices[index + step])?.focus();
  else return;
  event.preventDefault();
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {import("../page/presses.js").Point} point
 * @param {(emoji: string) => void} choose
 */
export async function openEmoji({ data }, point, choose) {
  /** @type {EmojiHabits} Earlier releases kept the skin tone for the whole browser. */
  const habits = { used: [], tone: preference("skin tone") ?? "" };
  /** @param {Partial<EmojiHabits>} changes */
  function remember(changes) {
    Object.assign(habits, changes);
    data.setLocal("rookery/emoji", habits).catch(console.warn);
  }
  const list = element("div.palette");
  const query = () => search.value.trim().toLowerCase();
  const draw = () => fill(list, emojiSections(query(), habits)).scrollTo(0, 0);
  const tones = skinToneChoice(() => {
    remember({ tone: tones.value });
    draw();
  });
  const search = element("input", { oninput: draw, autofocus: !isTouchScreen() });
  search.ariaLabel = search.placeholder = t("Search by English name");
  const state = emojiOfGroups.length === 0 && loading(() => loadEmoji().then(draw).then(() => []));
  /** @type {HTMLDialogElement} */
  const dialog = openDialog(t("Emoji"), element("div.field", search, tones), list, state);
  dialog.classList.add("emoji");
  placeAbove(dialog, point);
  dialog.onkeydown = (event) => walkEmoji(event, search, [...list.querySelectorAll("button")]);
  dialog.onclick = ({ target }) => {
    if (!(target instanceof HTMLButtonElement) || !list.contains(target)) return;
    dialog.close();
    remember({ used: recentEmoji([target.textContent, ...habits.used]) });
    choose(target.textContent);
  };
  Object.assign(habits, await data.getLocal("rookery/emoji").catch(console.warn));
  tones.value = habits.tone;
  draw();
}

// The page's language. The code has the English texts, and `languages/` translates them.
// An element can change its language, so no module may keep a text in a constant.
import { preference } from "./preferences.js";
import { fullAddress } from "./routes.js";
import { isEmbedded } from "./surface.js";

/** @typedef {string | Partial<Record<Intl.LDMLPluralRule, string>>} Translation */

/** Each language, with its own name for itself. */
export const LANGUAGES = { en: "English", de: "Deutsch", es: "Español", ar: "العربية" };
const TABLE_WAIT_MILLISECONDS = 5000;
const RIGHT_TO_LEFT_LANGUAGES = ["ar", "ckb", "dv", "fa", "he", "ps", "sd", "ug", "ur", "yi"];

export let pageLanguage = "en";
export let pageDirection = "ltr";
/** The locale for all formats of `Intl`. */
export let pageLocale = "en";
/** @type {Record<string, Translation>} */
let translations = {};
/** @type {Intl.PluralRules | undefined} */
let pluralRules;
/** @type {Record<string, Record<string, Translation>>} */
const loadedTables = { en: {} };

/** @param {string} tag Such as "de-AT". */
export function languageOf(tag) {
  return tag.split("-")[0].toLowerCase();
}

/** @param {string[]} [added] The languages that an embedding page has added. */
export function wantedLanguage(added = []) {
  const chosen = isEmbedded ? document.documentElement.lang : preference("language");
  const wishes = [chosen ?? "", ...navigator.languages].map(languageOf);
  return wishes.find((wish) => Object.hasOwn(LANGUAGES, wish) || added.includes(wish)) ?? "en";
}

/** @param {string} language One of `LANGUAGES`. If its table does not load, there is no result. */
export async function loadTable(language) {
  if (loadedTables[language]) return loadedTables[language];
  try {
    const signal = AbortSignal.timeout(TABLE_WAIT_MILLISECONDS);
    const response = await fetch(fullAddress(`languages/${language}.json`), { signal });
    return (loadedTables[language] = (await response.json()).texts);
  } catch (error) {
    console.info(`The texts of the language "${language}" did not load.`, error);
    return undefined;
  }
}

/**
 * Sets the language of all that is drawn from now on. Without a table, that is English.
 *
 * @type {(language: string, table?: Record<string, Translation>) => void}
 */
export function useLanguage(language, table) {
  pageLanguage = table ? language : "en";
  pageDirection = RIGHT_TO_LEFT_LANGUAGES.includes(pageLanguage) ? "rtl" : "ltr";
  pageLocale = findLocale();
  translations = table ?? {};
  pluralRules = undefined;
}

/** The page's language, with the clock and the order of dates of the user's region. */
function findLocale() {
  const tags = navigator.languages.filter((tag) => /^[a-z]{2,3}(-\w+)*$/.test(tag));
  const regional = tags.find((tag) => tag.startsWith(`${pageLanguage}-`)) ?? pageLanguage;
  if (!tags[0] || languageOf(tags[0]) === pageLanguage) return regional;
  // Browsers have no data for most pairs of a language and a foreign region.
  const own = new Intl.DateTimeFormat(tags[0], { day: "numeric", month: "long", hour: "numeric" });
  const order = own.formatToParts().map(({ type }) => type);
  const english = order.indexOf("day") < order.indexOf("month") ? "en-GB" : "en-US";
  const { hourCycle } = own.resolvedOptions();
  return `${new Intl.Locale(pageLanguage === "en" ? english : regional, { hourCycle })}`;
}

useLanguage(wantedLanguage(), await loadTable(wantedLanguage()));

/**
 * Translates a text and fills its gaps: `t("Reply to {name}", { name })`. A bar separates singular
 * and plural, and `count` chooses: `t("{count} file|{count} files", { count })`.
 *
 * Write a whole sentence in double quotes, directly in the call, since a check collects the texts
 * from the sources. `+` may join the lines of a long one.
 *
 * @param {string} english
 * @param {Record<string, string | number>} [values]
 * @returns {string}
 */
export function t(english, values = {}) {
  const [one, other = one] = english.split("|");
  let text = translations[english] ?? (values.count === 1 ? one : other);
  if (typeof text !== "string") {
    pluralRules ??= new Intl.PluralRules(pageLanguage);
    text = text[pluralRules.select(Number(values.count))] ?? text.other ?? other;
  }
  return text.replace(/\{(\w+)\}/g, (_, name) => `${values[name]}`);
}

// The page's language. The code has the English texts, and `languages/` translates them.
import { preference } from "./preferences.js";
import { fullAddress } from "./routes.js";
import { isEmbedded } from "./surface.js";

/** @typedef {string | Partial<Record<Intl.LDMLPluralRule, string>>} Translation */

/** Each language, with its own name for itself. */
export const LANGUAGES = { en: "English", de: "Deutsch", es: "Español", ar: "العربية" };
const TABLE_WAIT_MILLISECONDS = 5000;

/** @param {string} tag Such as "de-AT". */
function languageOf(tag) {
  return tag.split("-")[0].toLowerCase();
}

/** @returns {Promise<[string, Record<string, Translation>]>} */
async function loadLanguage() {
  const chosen = isEmbedded ? document.documentElement.lang : preference("language");
  const wishes = [chosen ?? "", ...navigator.languages].map(languageOf);
  const wanted = wishes.find((wish) => Object.hasOwn(LANGUAGES, wish)) ?? "en";
  if (wanted === "en") return ["en", {}];
  try {
    const signal = AbortSignal.timeout(TABLE_WAIT_MILLISECONDS);
    const response = await fetch(fullAddress(`languages/${wanted}.json`), { signal });
    return [wanted, { ...(await response.json()).texts }];
  } catch (error) {
    console.info("The translation did not load, so the page is in English.", error);
    return ["en", {}];
  }
}

// All other modules wait for this, so their constants may be texts too.
export const [pageLanguage, translations] = await loadLanguage();
export const pageDirection = pageLanguage === "ar" ? "rtl" : "ltr";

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

/** For all formats of `Intl`. */
export const pageLocale = findLocale();

/** @type {Intl.PluralRules | undefined} */
let pluralRules;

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

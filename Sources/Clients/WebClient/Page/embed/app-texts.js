// The elements' language: it follows `<html lang>`, and has the texts that the page has added.
import { LANGUAGES, languageOf, loadTable, pageLanguage } from "../page/texts.js";
import { useLanguage, wantedLanguage } from "../page/texts.js";
import { warnOnce } from "./attributes.js";

/** @typedef {import("../page/texts.js").Translation} Translation */

/** @type {Map<string, Record<string, Translation | undefined>>} By language tag, in lower case. */
const addedTables = new Map();
/** The language and the added texts that are in use, as JSON. */
let usedTexts = JSON.stringify([pageLanguage, []]);
let languageUpdateCount = 0;
let onLanguageChanged = () => {};

/** @param {() => void} changed Draws all elements again. */
export function followLanguage(changed) {
  onLanguageChanged = changed;
  const observer = new MutationObserver(updateLanguage);
  observer.observe(document.documentElement, { attributeFilter: ["lang"] });
  updateLanguage();
}

/**
 * Adds a language, or replaces some of its texts.
 *
 * @param {string} language Such as "fr" or "pt-BR".
 * @param {{texts: Record<string, unknown>}} table In the form of `languages/de.json`.
 */
export function setTexts(language, table) {
  if (typeof language !== "string" || !/^[a-z]{2,3}(-[a-z\d]{1,8}){0,4}$/i.test(language)) {
    throw new TypeError('setTexts: the language must be a tag such as "fr" or "pt-BR"');
  }
  const texts = table?.texts ?? table;
  if (Object.prototype.toString.call(texts) !== "[object Object]") {
    throw new TypeError('setTexts: the table must be like { texts: { "Send": "Envoyer" } }');
  }
  const tag = language.toLowerCase();
  const checked = Object.entries(texts).map(([key, text]) => [key, checkedText(key, text)]);
  addedTables.set(tag, { ...addedTables.get(tag), ...Object.fromEntries(checked) });
  warnOfUnknownKeys(Object.keys(texts));
  updateLanguage();
}

/** @type {(english: string, text: any) => Translation | undefined} */
function checkedText(english, text) {
  const forms = typeof text === "string" ? { other: text } : { ...text };
  const isKnownGap = (gap = "") => english.includes(gap);
  /** @param {unknown} form */
  const fits = (form) =>
    typeof form === "string" && (form.match(/\{\w+\}/g) ?? []).every(isKnownGap);
  if ("other" in forms && Object.values(forms).every(fits)) return forms;
  warnOnce(`"${english}" stays English: its translation is no text, or has an unknown gap`);
  return undefined;
}

/** @param {string[]} keys The code has no list of its texts, but each of its tables has all. */
async function warnOfUnknownKeys(keys) {
  const known = await loadTable("de");
  const unknown = known ? keys.filter((key) => !Object.hasOwn(known, key)) : [];
  if (unknown.length > 0) warnOnce(`setTexts got unknown keys: ${JSON.stringify(unknown)}`);
}

/** @param {string} language Returns the added tables that apply, the most specific one last. */
function addedTablesOf(language) {
  const isOfLanguage = (tag = "") => languageOf(tag) === language;
  const wish = [document.documentElement.lang, ...navigator.languages].find(isOfLanguage);
  const tags = [...addedTables.keys()].filter(isOfLanguage).sort();
  const fitting = tags.filter((tag) => `${wish ?? language}-`.toLowerCase().startsWith(`${tag}-`));
  // The texts of another region are better than English ones.
  const needsOther = fitting.length === 0 && !Object.hasOwn(LANGUAGES, language);
  return (needsOther ? tags.slice(0, 1) : fitting).map((tag) => addedTables.get(tag));
}

async function updateLanguage() {
  const count = ++languageUpdateCount;
  const wanted = wantedLanguage([...addedTables.keys()].map(languageOf));
  const table = await (Object.hasOwn(LANGUAGES, wanted) ? loadTable(wanted) : {});
  const language = table ? wanted : "en";
  const added = addedTablesOf(language);
  const texts = JSON.stringify([language, added]);
  if (count !== languageUpdateCount || texts === usedTexts) return;
  usedTexts = texts;
  useLanguage(language, Object.assign({}, table, ...added));
  onLanguageChanged();
}

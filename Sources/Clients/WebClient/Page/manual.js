// The search of the manual at /docs. It reads the pages themselves, so nodes keep no index.
import { enhanceCode } from "./manual/code-blocks.js";

/** @typedef {{ page: string, heading: string, address: string, text: string }} Section */

const RESULTS_MAXIMUM = 30;
const EXCERPT_CHARACTERS = 180;
const ATTEMPTS_MAXIMUM = 4;
const TIMEOUT_MS = 30_000;

const field = /** @type {HTMLInputElement} */ (document.querySelector("search input"));
const panel = /** @type {HTMLElement} */ (document.querySelector("search div"));
const summary = /** @type {HTMLElement} */ (panel.querySelector("p"));
const results = /** @type {HTMLElement} */ (panel.querySelector("ol"));

/** The pages that are loaded or on their way. @type {Map<string, Promise<Section[]>>} */
const pages = new Map();

/** @param {string} address */
async function download(address) {
  for (let attempt = 1; ; attempt++) {
    const response = await fetch(address, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (response.ok) return response.text();
    if (response.status !== 429 || attempt === ATTEMPTS_MAXIMUM) {
      throw new Error(`${address} answers ${response.status}`);
    }
    await new Promise((resolve) => setTimeout(resolve, attempt * 1000));
  }
}

/** Each heading begins a section. @param {string} address @param {string} html */
function sectionsOf(address, html) {
  const page = new DOMParser().parseFromString(html, "text/html");
  for (const cell of page.querySelectorAll("td, th")) cell.append(" ");
  /** @type {Section[]} */
  const sections = [];
  for (const block of page.querySelectorAll("main > *")) {
    const text = (block.textContent ?? "").replace(/\s+/g, " ");
    const last = sections.at(-1);
    if (last && !block.id) {
      last.text += `${text} `;
    } else {
      const title = last?.page ?? text;
      sections.push({ page: title, heading: text, address: `${address}#${block.id}`, text: "" });
    }
  }
  return sections;
}

/** The next search asks again for a page that has failed. @param {string} address */
async function load(address) {
  const page = pages.get(address) ?? download(address).then((html) => sectionsOf(address, html));
  pages.set(address, page);
  try {
    return await page;
  } catch (error) {
    pages.delete(address);
    throw error;
  }
}

/**
 * 0 unless the section has all words. Headings count most, and short ones more than long ones.
 * @param {Section} section @param {string[]} words
 */
function score(section, words) {
  const [heading, text] = [section.heading.toLowerCase(), section.text.toLowerCase()];
  let sum = text.includes(words.join(" ")) ? 5 : 0;
  for (const word of words) {
    const count = Math.min(text.split(word).length - 1, 4);
    if (heading.includes(word)) sum += 10 + (100 * word.length) / heading.length;
    else if (count === 0 && !section.page.toLowerCase().includes(word)) return 0;
    sum += 1 + count;
  }
  return sum;
}

/** @param {string} tag @param {(Node | string)[]} children */
function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

/**
 * The text around the first hit, with all hits marked.
 * @param {string} text @param {string[]} words
 */
function excerpt(text, words) {
  const escaped = words.map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  const hit = new RegExp(`(${escaped.join("|")})`, "i");
  const start = text.lastIndexOf(" ", text.search(hit) - EXCERPT_CHARACTERS / 4) + 1;
  const end = start + EXCERPT_CHARACTERS;
  const shown = `${start > 0 ? "…" : ""}${text.slice(start, end)}${end < text.length ? "…" : ""}`;
  return shown.split(hit).map((part, index) => (index % 2 ? element("mark", part) : part));
}

/** @param {Section} section @param {string[]} words */
function result({ page, heading, address, text }, words) {
  const title = element("b", page === heading ? page : `${page} › ${heading}`);
  const link = element("a", title, element("small", ...excerpt(text, words)));
  link.setAttribute("href", address);
  return element("li", link);
}

/** @param {number} count */
function countText(count) {
  if (count === 0) return "No section has all these words.";
  if (count > RESULTS_MAXIMUM) return `The best ${RESULTS_MAXIMUM} of ${count} sections.`;
  return count === 1 ? "1 section." : `${count} sections.`;
}

async function search() {
  const query = field.value;
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  panel.hidden = words.length === 0;
  results.replaceChildren();
  if (panel.hidden) return;
  summary.textContent = "Searching…";
  const links = [...document.links].filter((link) => link.matches("nav > a"));
  const loads = await Promise.allSettled(links.map((link) => load(link.href)));
  if (field.value !== query) return;
  const found = loads
    .flatMap((page) => (page.status === "fulfilled" ? page.value : []))
    .map((section) => ({ section, points: score(section, words) }))
    .filter(({ points }) => points > 0)
    .sort((left, right) => right.points - left.points);
  const best = found.slice(0, RESULTS_MAXIMUM);
  results.replaceChildren(...best.map(({ section }) => result(section, words)));
  const missing = loads.filter((page) => page.status === "rejected").length;
  const warning = ` ${missing} of ${loads.length} pages did not load. Type to try again.`;
  summary.textContent = countText(found.length) + (missing > 0 ? warning : "");
}

/** @param {KeyboardEvent} event */
async function handleKey(event) {
  if (event.isComposing || event.ctrlKey || event.metaKey || event.altKey) return;
  const stops = [field, ...results.querySelectorAll("a")];
  const index = stops.findIndex((stop) => stop === event.target);
  if (event.key === "/" && index !== 0) {
    event.preventDefault();
    field.focus();
    field.select();
  } else if (event.key === "Escape" && index >= 0) {
    field.focus();
    panel.hidden = true;
  } else if (event.key === "Enter" && index === 0) {
    await search();
    results.querySelector("a")?.click();
  } else if (["ArrowDown", "ArrowUp"].includes(event.key) && index >= 0) {
    event.preventDefault();
    stops[index + (event.key === "ArrowDown" ? 1 : -1)]?.focus();
  }
}

/** The results show while the search has the attention. @param {Event} event */
function followAttention({ target }) {
  const isInside = target instanceof Element && target.closest("search") !== null;
  panel.hidden = !isInside || field.value.trim() === "";
}

document.querySelectorAll("pre").forEach(enhanceCode);
field.addEventListener("input", search);
results.addEventListener("click", () => (panel.hidden = true));
document.addEventListener("keydown", handleKey);
document.addEventListener("focusin", followAttention);
document.addEventListener("pointerdown", followAttention);
field.closest("search")?.removeAttribute("hidden");

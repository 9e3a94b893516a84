// Loads all that the elements need before they draw, so that they outlast the serving node.
import { loadScreens } from "../page/loader.js";
import { fullAddress } from "../page/routes.js";
import { isBrowserSupported } from "../page/surface.js";

const STYLE_FILES = ["style.css", "screens.css", "embed.css"];
const STYLE_TIMEOUT_MILLISECONDS = 30_000;

/** @type {Promise<CSSStyleSheet[]> | undefined} */
let sharedSheets;

/** Resolves to the style sheets, which all elements share. */
function loadSheets() {
  if (!isBrowserSupported) {
    throw new Error("Rookery needs Chrome 123, Firefox 121, Safari 17.5 or a later version");
  }
  return (sharedSheets ??= Promise.all(STYLE_FILES.map(fetchSheet)).catch((error) => {
    sharedSheets = undefined;
    throw Object.assign(new Error(`The styles did not load: ${error.message}`), {
      code: "offline",
    });
  }));
}

/** @param {ShadowRoot} shadow */
export async function loadResources(shadow) {
  const styled = loadSheets().then((sheets) => (shadow.adoptedStyleSheets = sheets));
  await Promise.all([styled, loadScreens()]);
}

/** @param {string} file */
async function fetchSheet(file) {
  const signal = AbortSignal.timeout(STYLE_TIMEOUT_MILLISECONDS);
  const response = await fetch(fullAddress(file), { signal });
  if (!response.ok) throw new Error(`${response.url} answered ${response.status}`);
  // Even in a shadow root, `rem` is the font size of the embedding page.
  const rules = (await response.text()).replace(/(-?[\d.]+)rem\b/g, (_, factor) => {
    return `calc(${factor} * var(--root-font-size))`;
  });
  return new CSSStyleSheet().replace(rules + restoredProperties(rules));
}

/** @param {string} rules Their custom properties, such as `--accent`, must not reach a card. */
function restoredProperties(rules) {
  /** @param {string} name */
  const restore = (name) =>
    `:host { --page${name}: var(${name}); } .app-card { ${name}: var(--page${name}); }`;
  return [...new Set(rules.match(/--[\w-]+(?=:)/g))].map(restore).join("");
}

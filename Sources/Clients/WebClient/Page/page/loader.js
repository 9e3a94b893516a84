// Loads the screens that the first load leaves out.
import { showFailure } from "./dialogs.js";
import { element } from "./elements.js";
import { fullAddress } from "./routes.js";
import { isEmbedded } from "./surface.js";
import { pageLanguage } from "./texts.js";

/** @typedef {typeof import("../screens.js")} Screens */

/** @type {Screens | undefined} */
let loadedScreens;
/** @type {Promise<unknown> | undefined} */
let screenStyles;
let failedLoads = 0;

/** @param {string} file */
function loadStyles(file) {
  return new Promise((onload, reject) => {
    const link = element("link", { rel: "stylesheet", href: fullAddress(file), onload });
    link.onerror = () => {
      link.remove();
      reject(Object.assign(new Error(`${link.href} did not load`), { code: "offline" }));
    };
    document.head.append(link);
  });
}

/** @returns {Promise<Screens>} */
export async function loadScreens() {
  if (loadedScreens) return loadedScreens;
  try {
    // Browsers remember that an address has failed.
    const query = failedLoads > 0 ? `?${failedLoads}` : "";
    // An element loads all styles into its shadow root.
    if (!isEmbedded) screenStyles ??= loadStyles(`screens.css${query}`);
    const script = import(fullAddress(`screens.js${query}`));
    const [screens] = await Promise.all([script, screenStyles]);
    return (loadedScreens ??= screens);
  } catch (error) {
    failedLoads += 1;
    screenStyles?.catch(() => (screenStyles = undefined));
    throw error instanceof TypeError ? Object.assign(error, { code: "offline" }) : error;
  }
}

/**
 * Opens a loaded screen at once, so that it gets the next key.
 *
 * @param {(screens: Screens) => unknown} open
 */
export function withScreens(open) {
  return showFailure(async () => open(loadedScreens ?? (await loadScreens())));
}

/** Takes the screens before a new version replaces them, and keeps them for use offline. */
export async function keepScreens() {
  try {
    await loadScreens();
    const wish = { table: pageLanguage !== "en" && `${pageLanguage}.json` };
    if (!isEmbedded) navigator.serviceWorker?.ready.then(({ active }) => active?.postMessage(wish));
  } catch (error) {
    console.info("The screens will load when they are needed.", error);
  }
  return loadedScreens;
}

// Loads the screens that the first load leaves out.
import { showFailure } from "./dialogs.js";
import { fullAddress } from "./routes.js";
import { pageLanguage } from "./texts.js";

/** @typedef {typeof import("../screens.js")} Screens */

/** @type {Screens | undefined} */
let loadedScreens;
let failedLoads = 0;

/** @returns {Promise<Screens>} */
export async function loadScreens() {
  try {
    // Browsers remember that an address has failed.
    const address = fullAddress(`screens.js${failedLoads > 0 ? `?${failedLoads}` : ""}`);
    return (loadedScreens ??= await import(address));
  } catch (error) {
    failedLoads += 1;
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
    navigator.serviceWorker?.ready.then(({ active }) => active?.postMessage(wish));
  } catch (error) {
    console.info("The screens will load when they are needed.", error);
  }
  return loadedScreens;
}

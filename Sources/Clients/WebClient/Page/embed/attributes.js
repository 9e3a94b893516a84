// Reads the attributes with which a page shapes an element.

const HIDEABLE_FEATURES =
  "header details leave files voice emoji reactions threads forward links".split(" ");
const WARNINGS_MAXIMUM = 1000;

/** @type {Set<string>} */
const givenWarnings = new Set();

/** @param {string} mistake A mistake of the page, which the console then shows once. */
export function warnOnce(mistake) {
  if (givenWarnings.has(mistake) || givenWarnings.size >= WARNINGS_MAXIMUM) return;
  givenWarnings.add(mistake);
  console.warn(`Rookery: ${mistake}`);
}

/** @type {(host: Element, name: string, isValid: (word: string) => boolean) => string[]} */
function validWords(host, name, isValid) {
  return (host.getAttribute(name)?.match(/[^\s,]+/g) ?? []).filter((word) => {
    if (!isValid(word)) warnOnce(`the attribute "${name}" cannot have "${word.slice(0, 100)}"`);
    return isValid(word);
  });
}

/** @param {Element} host */
export function hiddenFeaturesOf(host) {
  return new Set(validWords(host, "hide", (word) => HIDEABLE_FEATURES.includes(word)));
}

/** @param {Element} host */
export function pictureOriginsOf(host) {
  // A path is refused, because it would look like a limit and allow the whole origin.
  const isOrigin = (word = "") => /^https:\/\/[^/*?#]+\/?$/.test(word) && URL.canParse(word);
  return validWords(host, "pictures", isOrigin).map((word) => new URL(word).origin);
}

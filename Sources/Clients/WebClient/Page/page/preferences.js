// Choices that belong to this browser and not to the account.

const PAGE_PATH = new URL(".", import.meta.url).pathname;

function openPreferences() {
  try {
    return localStorage ?? {};
  } catch (error) {
    console.warn("Local storage is not available, so preferences last until a reload.", error);
    return {};
  }
}

const storedPreferences = openPreferences();

export function preference(name) {
  return storedPreferences[`rookery ${PAGE_PATH} ${name}`];
}

export function setPreference(name, value) {
  storedPreferences[`rookery ${PAGE_PATH} ${name}`] = value;
}

export function applyAppearance() {
  document.documentElement.dataset.appearance = preference("appearance") ?? "system";
}

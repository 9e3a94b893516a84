import { looksUnread } from "./counts.js";
import { withScreens } from "./loader.js";

/** Handles the keys that work everywhere outside of dialogs. */
export function installShortcuts(client, messenger) {
  addEventListener("keydown", (event) => {
    if (event.defaultPrevented || event.isComposing || document.querySelector("dialog[open]")) {
      return;
    }
    const action = actionOfKey(event, client, messenger);
    if (!action) return;
    event.preventDefault();
    action();
  });
}

function actionOfKey(event, client, { view, sidebar: { search, list } }) {
  const direction = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  if (event.altKey && direction) {
    return () => list.step(direction, (row) => !event.shiftKey || looksUnread(client, row));
  }
  if (event.key === "k" && (event.ctrlKey || event.metaKey)) return () => search.begin();
  if (event.key === "?" && !event.target.matches("input, textarea")) {
    return () => withScreens((screens) => screens.openShortcuts());
  }
  if (event.key !== "Escape") return null;
  return () => (search.isActive ? search.end() : view?.escape());
}

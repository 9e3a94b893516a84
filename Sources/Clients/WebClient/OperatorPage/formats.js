// Elements and quantities. Strings become text nodes, never markup.

export function element(tag, className, ...children) {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...children);
  return made;
}

export const small = (text) => element("small", "", text);

/** Changes only what differs, so that selected text and scroll positions stay. */
export function patch(parent, children) {
  const old = [...parent.childNodes];
  for (const surplus of old.slice(children.length)) surplus.remove();
  children.forEach((child, index) => {
    const before = old[index];
    if (!before) parent.append(child);
    else if (before.isEqualNode(child)) return;
    else if (!before.cloneNode().isEqualNode(child.cloneNode())) before.replaceWith(child);
    else patch(before, [...child.childNodes]);
  });
}

export const number = (value) =>
  value.toLocaleString("en", { maximumFractionDigits: value < 100 ? 1 : 0 });
export const plural = (count, word) => `${number(count)} ${word}${count === 1 ? "" : "s"}`;
export const percent = (share) => `${number(share * 100)}%`;
export const latency = (seconds) => (seconds === null ? "–" : `${number(seconds * 1000)} ms`);
export const nodeNames = (nodes) => nodes.map((node) => `n${node}`).join(", ");

export function bytes(count) {
  return count < 2 ** 30 ? `${number(count / 2 ** 20)} MiB` : `${number(count / 2 ** 30)} GiB`;
}

export function duration(seconds) {
  const units = [[86400, "day"], [3600, "hour"], [60, "minute"]];
  const [size, unit] = units.find(([size]) => seconds >= 2 * size) ?? [1, "second"];
  return plural(Math.floor(seconds / size), unit);
}

/** In the browser's time zone, with the date unless it is today. */
export function clock(milliseconds, timeStyle = "medium") {
  const date = new Date(milliseconds);
  const time = date.toLocaleTimeString("en-GB", { timeStyle });
  if (date.toDateString() === new Date().toDateString()) return time;
  return `${date.toLocaleDateString("en-GB", { day: "numeric", month: "short" })} ${time}`;
}

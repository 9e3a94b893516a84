/**
 * Creates an element: `element("a.quote", { href, onclick }, "text", child)`. Strings become text
 * nodes, never markup. Attributes and children that are `false` or absent are left out.
 */
export function element(selector, ...children) {
  const [tag, ...classes] = selector.split(".");
  const node = document.createElement(tag);
  if (classes.length > 0) node.className = classes.join(" ");
  if (children[0]?.constructor === Object) setAttributes(node, children.shift());
  return children.length > 0 ? fill(node, children) : node;
}

export function setAttributes(node, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) node.addEventListener(name.slice(2), value);
    else if (value === false || value === undefined) node.removeAttribute(name);
    else setAttribute(node, name, value === true && !name.startsWith("aria-") ? "" : `${value}`);
  }
}

/** Setting the same value again would also cost a new style or layout. */
function setAttribute(node, name, value) {
  if (node.getAttribute(name) !== value) node.setAttribute(name, value);
}

export function setClasses(node, classes) {
  for (const [name, isSet] of Object.entries(classes)) node.classList.toggle(name, Boolean(isSet));
}

/** Replaces the children of a node, and returns the node. */
export function fill(node, ...children) {
  node.replaceChildren(...children.flat(Infinity).filter(Boolean));
  return node;
}

/** Like `document.activeElement`, but it looks into shadow roots. */
export function focusedElement() {
  let node = document.activeElement;
  while (node.shadowRoot?.activeElement) node = node.shadowRoot.activeElement;
  return /** @type {HTMLElement} */ (node);
}

const drawnStates = new WeakMap();

/** Fills a node with `draw()`, unless `state` is as it was the last time. */
export function fillIfChanged(node, state, draw, replace = fill) {
  const encoded = JSON.stringify(state) ?? "";
  if (drawnStates.get(node) === encoded) return;
  drawnStates.set(node, encoded);
  const hadFocus = node.contains(focusedElement());
  replace(node, draw());
  if (hadFocus && !node.contains(focusedElement())) node.closest("[tabindex]")?.focus();
}

/** Makes `nodes` the children of `parent`. Nodes that stay in order are not touched. */
export function arrange(parent, nodes) {
  const focused = focusedElement();
  const wanted = new Set(nodes);
  for (const child of [...parent.children]) if (!wanted.has(child)) child.remove();
  let next = parent.firstElementChild;
  for (const node of nodes) {
    if (node === next) next = next.nextElementSibling;
    else parent.insertBefore(node, next);
  }
  if (focused !== focusedElement()) focused.focus({ preventScroll: true });
}

/** Returns a function that asks for one call of `draw` before the next frame. */
export function beforeNextFrame(draw) {
  return scheduledOnce(requestAnimationFrame, draw);
}

/** The same for work that must also happen in hidden tabs, which have no frames. */
export function shortly(draw) {
  return scheduledOnce((run) => setTimeout(run, 200), draw);
}

function scheduledOnce(schedule, draw) {
  let request = null;
  return () => {
    request ??= schedule(() => {
      request = null;
      draw();
    });
  };
}

/** Listens to events of the client. Returns a function that stops it. */
export function listen(client, names, listener) {
  const subscriptions = names.map((name) => client.on(name, listener));
  return () => subscriptions.forEach((stop) => stop());
}

/** Handles the arrow keys, Home and End in a list. Returns the new index for these keys. */
export function indexAfterKey(event, index, count) {
  const targets = { ArrowUp: index - 1, ArrowDown: index + 1, Home: 0, End: count - 1 };
  if (event.altKey || !(event.key in targets)) return undefined;
  event.preventDefault();
  return targets[event.key];
}

/** Lets those keys move the focus among `nodes`. */
export function walkByKey(event, nodes) {
  const index = nodes.findIndex((node) => node.contains(event.target));
  nodes[indexAfterKey(event, index, nodes.length)]?.focus();
}

/** Grey shapes in the place of content that is loading. They appear after 150 ms. */
export function skeleton(label) {
  const shapes = Array.from({ length: 5 }, () => element("div"));
  return element("div.skeleton", { role: "img", "aria-label": label }, shapes);
}

export function isTouchScreen() {
  return matchMedia("(pointer: coarse)").matches;
}

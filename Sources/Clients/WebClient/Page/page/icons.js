import { element, setAttributes } from "./elements.js";
import { t } from "./texts.js";

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";

export function circlePath(x, y, radius) {
  return `M${x} ${y - radius}a${radius} ${radius} 0 1 0 .01 0z`;
}

/** `screens/late-icons.js` adds more. */
export const ICON_PATHS = {
  at: `${circlePath(12, 12, 3.5)}M15.5 8.5V13a2.5 2.5 0 0 0 5 0v-1a8.5 8.5 0 1 0-3.5 6.9`,
  back: "M15 5 8 12l7 7",
  clip: "m19 12-7 7a4.9 4.9 0 0 1-7-7l7.5-7.5a3.2 3.2 0 0 1 4.5 4.5L10 16a1.4 1.4 0 0 1-2-2l6-6",
  close: "M6 6l12 12M18 6 6 18",
  delivered: "M1.5 13 6 17.5 16 7M11 16l1.5 1.5L22.5 7",
  down: "m6 9.5 6 6 6-6",
  emoji: `${circlePath(12, 12, 8.5)}M8.3 14c1.9 2.7 5.5 2.7 7.4 0M9 9.6v.4M15 9.6v.4`,
  file: "M6 3h8l4 4v14H6zM14 3v4h4",
  friends: `${circlePath(9, 8, 3.5)}M3 20a6 6 0 0 1 12 0M16 5a3.3 3.3 0 0 1 0 6M18 15q3 2 3 5`,
  lock: "M6 11h12v9H6zM8.5 11V8a3.5 3.5 0 0 1 7 0v3",
  microphone: "M9 6a3 3 0 0 1 6 0v5a3 3 0 0 1-6 0zM6 11a6 6 0 0 0 12 0M12 17v4",
  more: [5, 12, 19].map((y) => circlePath(12, y, 1)).join(""),
  muted: "M6 16v-5a6 6 0 0 1 9-5.2M18 10.5V16l1.5 2H8M10 20.5h4M4 4l16 16",
  pen: "M4 20h4L19 9l-4-4L4 16zM13 7l4 4",
  pinned: "M9 4h6l-1 6 3 3.5H7l3-3.5zM12 13.5V20",
  play: "M7 4v16l13-8z",
  reply: "M10 6 4 12l6 6M4 12h9a7 7 0 0 1 7 7",
  rook: `M4 17c0-6 4-10 9-10l7 2-5 2c0 5-4 8-11 8z${circlePath(13.5, 9.6, 1)}`,
  search: `${circlePath(11, 11, 6.5)}M16 16l4.5 4.5`,
  send: "M4.5 12 20 4.5 15 20l-3.5-6.5zM11.5 13.5 20 4.5",
  sent: "m5 13 4.5 4.5L19.5 7",
  thread: "M4 5h16v11H10l-4 4v-4H4zM8 9h8M8 12.3h5",
  timer: "M6.5 4h11M6.5 20h11M8 4v3.5l8 9V20M16 4v3.5l-8 9V20",
  waiting: `${circlePath(12, 12, 7)}M12 8v4l2.5 1.5`,
};

const deliveryWords = () => ({
  waiting: t("waiting"),
  sent: t("sent"),
  delivered: t("delivered"),
  read: t("read"),
});

/** Screen readers skip an icon without a label. */
export function icon(name, label) {
  const picture = document.createElementNS(SVG_NAMESPACE, "svg");
  const path = document.createElementNS(SVG_NAMESPACE, "path");
  const meaning = label ? { role: "img", "aria-label": label } : { "aria-hidden": true };
  setAttributes(picture, { viewBox: "0 0 24 24", ...meaning });
  path.setAttribute("d", ICON_PATHS[name]);
  if (["back", "reply", "send", "forward"].includes(name)) picture.classList.add("pointing");
  picture.append(path);
  return picture;
}

/** The clock or ticks of an own message: "waiting", "sent", "delivered" or "read". */
export function deliveryIcon(state) {
  const picture = icon(state === "read" ? "delivered" : state, deliveryWords()[state]);
  picture.classList.add("delivery", state);
  return picture;
}

export function iconButton(name, label, attributes) {
  const naming = { type: "button", "aria-label": label, title: label };
  return element("button.icon", { ...naming, ...attributes }, icon(name));
}

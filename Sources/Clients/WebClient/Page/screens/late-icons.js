// Adds the icons that only the later screens show, which keeps them out of the first load.
import { ICON_PATHS, circlePath } from "../page/icons.js";

const ICON_RING = circlePath(12, 12, 8.5);
const ICON_FIGURE = `${circlePath(9.5, 8, 3.5)}M3 20a6.5 6 0 0 1 13 0`;

Object.assign(ICON_PATHS, {
  addPerson: `${ICON_FIGURE}M16 11h6M19 8v6`,
  archive: "M3.5 5h17v4h-17zM5 9v10h14V9M10 13h4",
  ban: `${ICON_RING}M6 6l12 12`,
  bell: "M6 16v-5a6 6 0 0 1 12 0v5l1.5 2h-15zM10 20.5h4",
  bin: "M4.5 7h15M9.5 7V4h5v3M6.5 7l1 13h9l1-13M10.3 11v5.5M13.7 11v5.5",
  chat: "M4 5h16v11H10l-4 4v-4H4z",
  contrast: `${ICON_RING}M12 3.5v17M12 8h7M12 12h8M12 16h7`,
  copy: "M9 9h11v11H9zM15 6V4H4v11h2",
  crown: "M5.5 18 3.5 7l5 4L12 5l3.5 6 5-4-2 11z",
  device: "M5 6h14v10H5zM2.5 19h19",
  eraser: "M20 19H8l-4-4L14 5l6 6-8 8M8.5 10.5l6 6",
  flag: "M6 21V4h12l-3 4.5 3 4.5H6",
  forward: "m14 6 6 6-6 6M20 12h-9a7 7 0 0 0-7 7",
  globe: `${ICON_RING}M3.5 12h17M12 3.5c-5 5-5 12 0 17 5-5 5-12 0-17`,
  info: `${ICON_RING}M12 11v5.5M12 7.7v.3`,
  keyboard: "M3 6h18v12H3zM7 10h.5M11.7 10h.5M16.5 10h.5M8 14.5h8",
  leave: "M10 4H5v16h5M10 12h10M16 8l4 4-4 4",
  link: "m9 15 6-6M11 7l2-2a4.2 4.2 0 0 1 6 6l-2 2M13 17l-2 2a4.2 4.2 0 0 1-6-6l2-2",
  minus: "M5 12h14",
  pause: "M8 5v14M16 5v14",
  person: `${circlePath(12, 8, 3.5)}M5.5 20a6.5 6 0 0 1 13 0`,
  plus: "M5 12h14M12 5v14",
  removePerson: `${ICON_FIGURE}M16 11h6`,
  save: "M12 4v11M7.5 11l4.5 4.5 4.5-4.5M5 20h14",
  select: "M9 4h6M9 20h6M12 4v16",
  shield: "M12 3.5 19 6v6c0 4-3 7-7 8.5C8 19 5 16 5 12V6z",
  sound: "M4 9.5h3.5L12 5v14l-4.5-4.5H4zM15.5 9q2 3 0 6M18.5 6.5q4 5.5 0 11",
  unread: `M13 5H4v11h2v4l4-4h10v-4${circlePath(19, 6, 2.5)}`,
});

// Reserves the space for a message's files. `screens/file-view.js` fills it.
import { element } from "./elements.js";
import { keepScreens } from "./loader.js";
import { isPicture } from "./names.js";

/** Larger pictures are only loaded or decoded on a click. */
export const PICTURE_BYTES_MAXIMUM = 10 << 20;
const PICTURE_PIXELS_MAXIMUM = 4096 * 4096;
const FRAME_PIXELS = 320;

/** The `{album, index}` of each view. */
export const placesOfViews = new WeakMap();

/** Resolves to a URL if the picture is cheap to decode. Only its own header can tell. */
export async function modestPictureAddress(client, blob) {
  const { width, height } = (await client.attachments.measure(blob)) ?? {};
  return width * height <= PICTURE_PIXELS_MAXIMUM ? URL.createObjectURL(blob) : undefined;
}

/** `album` is `{client, files, unsent}`, and follows the message while it is sent. */
export function fileViews(album) {
  if (!customElements.get("rookery-file")) keepScreens();
  const views = album.files.map((file, index) => {
    const isFramed = isPicture(file) && album.client.attachments.isStored(file.id);
    const view = element(isFramed ? "rookery-file.framed" : "rookery-file");
    placesOfViews.set(view, { album, index });
    return view;
  });
  const pictures = views.filter((view) => view.matches(".framed"));
  if (pictures.length < 2) return views;
  return [element("div.album", pictures), views.filter((view) => !pictures.includes(view))];
}

/** Gives a single picture its shape, which an unsent one learns late. */
export function shapeFrame(container) {
  const view = container.querySelector(":scope > .framed");
  if (!view) return;
  const { album, index } = placesOfViews.get(view);
  const { width = FRAME_PIXELS, height = 240 } = album.files[index];
  const ratio = Math.min(Math.max(width / height || 1, 0.5), 2.5);
  const pixels = Math.max(Math.min(width, FRAME_PIXELS, FRAME_PIXELS * ratio), 160);
  Object.assign(view.style, { width: `${pixels}px`, aspectRatio: ratio });
}

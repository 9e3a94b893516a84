// Shows the pictures of the open chat on the whole screen.
import { element } from "../page/elements.js";
import { modestPictureAddress, placesOfViews } from "../page/files.js";
import { button, problem } from "../page/forms.js";
import { iconButton } from "../page/icons.js";
import { isolated } from "../page/names.js";
import { goTo } from "../page/routes.js";
import { pageDirection, t } from "../page/texts.js";
import { explainDownload, loadFile, saveFile } from "./downloads.js";
import { openDialog } from "./modals.js";
import { watchFileRemoval } from "./removal.js";
import { ZoomStage } from "./zoom.js";

const SWIPE_PIXELS = 50;
const ZOOM_STEP = 1.5;

/** @param {Element} view */
export function openViewer(view) {
  const views = [...(view.closest(".log, .file-list")?.querySelectorAll(".framed") ?? [view])];
  new Viewer(views).show(views.indexOf(view));
}

class Viewer {
  #views;
  #index = 0;
  #dialog;
  #loading = new AbortController();
  #stage = new ZoomStage(t("Picture"));
  #position = element("small", { role: "status" });
  #save = iconButton("save", t("Save"), {});
  #previous = iconButton("back", t("Previous picture"), { onclick: () => this.#step(-1) });
  #next = iconButton("back", t("Next picture"), { onclick: () => this.#step(1) });

  /** @param {Element[]} views */
  constructor(views) {
    this.#views = views;
    this.#next.classList.add("next");
    const steps = views.length > 1 && [this.#previous, this.#position, this.#next];
    const tools = [
      iconButton("minus", t("Zoom out"), { onclick: () => this.#stage.zoomBy(1 / ZOOM_STEP) }),
      iconButton("plus", t("Zoom in"), { onclick: () => this.#stage.zoomBy(ZOOM_STEP) }),
      iconButton("thread", t("Show in chat"), { onclick: () => this.#showInChat() }),
      this.#save,
    ];
    this.#dialog = openDialog(t("Picture"), this.#stage.node, element("div.buttons", steps, tools));
    this.#stage.node.focus();
    this.#dialog.classList.add("viewer");
    this.#dialog.addEventListener("close", () => this.#loading.abort());
    this.#followInput(this.#dialog);
  }

  /** @param {number} index */
  show(index) {
    const view = this.#views[(this.#index = index)];
    const place = placesOfViews.get(view);
    const { name, width } = place.album.files[place.index];
    const total = this.#views.length;
    this.#dialog.querySelector("h2").textContent = isolated(name);
    this.#position.textContent = t("{number} of {total}", { number: index + 1, total });
    this.#previous.ariaDisabled = `${index === 0}`;
    this.#next.ariaDisabled = `${index === total - 1}`;
    this.#save.ariaDisabled = "true";
    this.#save.onclick = null;
    this.#stage.showNotice(element("p", t("Loading …")));
    if (view.isConnected) this.#showThumbnail(view.querySelector("img"), width);
    this.#loading.abort();
    const { signal } = (this.#loading = new AbortController());
    watchFileRemoval(place, signal, () => this.#dialog.close());
    this.#load(place, name, signal).catch((error) => {
      if (signal.aborted) return;
      const again = error.isTemporary && button(t("Try again"), () => this.show(index));
      this.#stage.showNotice(problem(explainDownload(error)), again);
    });
  }

  /**
   * @param {HTMLImageElement | null} thumbnail
   * @param {number} [statedWidth] Of the full picture.
   */
  #showThumbnail(thumbnail, statedWidth) {
    if (!thumbnail?.naturalWidth) return;
    const width = statedWidth || thumbnail.naturalWidth;
    const height = (width * thumbnail.naturalHeight) / thumbnail.naturalWidth;
    this.#stage.showPicture(element("img", { src: thumbnail.src, alt: "" }), { width, height });
  }

  #showInChat() {
    const { message } = placesOfViews.get(this.#views[this.#index]).album;
    goTo((message.unsent ?? message).chat, message.seq);
  }

  /** @param {number} steps */
  #step(steps) {
    if (this.#views[this.#index + steps]) this.show(this.#index + steps);
  }

  /** @param {HTMLElement} dialog */
  #followInput(dialog) {
    const rightwards = pageDirection === "rtl" ? -1 : 1;
    /** @type {{clientX: number, clientY: number} | undefined} */
    let start;
    dialog.addEventListener("keydown", ({ key, altKey, ctrlKey, metaKey }) => {
      if (altKey || ctrlKey || metaKey) return;
      if (key === "+" || key === "=") this.#stage.zoomBy(ZOOM_STEP);
      if (key === "-") this.#stage.zoomBy(1 / ZOOM_STEP);
      if (key === "0") this.#stage.resetZoom();
      // The arrow keys move an enlarged picture.
      if (this.#stage.isEnlarged) return;
      if (key === "ArrowRight") this.#step(rightwards);
      if (key === "ArrowLeft") this.#step(-rightwards);
    });
    dialog.addEventListener("touchstart", ({ touches }) => {
      // Two fingers zoom, and one then moves the picture.
      const isPinched = touches.length > 1 || (visualViewport?.scale ?? 1) > 1.01;
      const { clientX, clientY } = touches[0];
      start = isPinched || this.#stage.isEnlarged ? undefined : { clientX, clientY };
    });
    dialog.addEventListener("touchend", ({ changedTouches: [end] }) => {
      if (!start) return;
      const [across, down] = [start.clientX - end.clientX, start.clientY - end.clientY];
      const isSwipe = Math.abs(across) > Math.max(SWIPE_PIXELS, Math.abs(down));
      if (isSwipe) this.#step(Math.sign(across) * rightwards);
    });
  }

  /**
   * @param {import("./downloads.js").FilePlace} place
   * @param {string} name
   * @param {AbortSignal} signal
   */
  async #load(place, name, signal) {
    const blob = await loadFile(place, { signal });
    const modest = await modestPictureAddress(place.album.client, blob);
    const src = modest ?? URL.createObjectURL(blob);
    if (signal.aborted) return URL.revokeObjectURL(src);
    signal.addEventListener("abort", () => URL.revokeObjectURL(src));
    this.#save.ariaDisabled = "false";
    this.#save.onclick = () => saveFile(src, name);
    const put = (/** @type {unknown} */ nodes) => signal.aborted || this.#stage.showNotice(nodes);
    const onerror = () => put(problem(t("This picture cannot be shown.")));
    const decode = () => {
      const picture = element("img", { src, alt: name, onerror });
      picture.onload = () => {
        const size = { width: picture.naturalWidth, height: picture.naturalHeight };
        if (!signal.aborted) this.#stage.showPicture(picture, size);
      };
    };
    const isMeasured = await place.album.client.attachments.measure(blob);
    if (!blob.type.startsWith("image/") || !isMeasured) onerror();
    else if (modest) decode();
    else put([element("p", t("This picture needs much memory.")), button(t("Show it"), decode)]);
  }
}

// Shows the pictures of the open chat on the whole screen.
import { element, fill } from "../page/elements.js";
import { modestPictureAddress, placesOfViews } from "../page/files.js";
import { button, problem } from "../page/forms.js";
import { iconButton } from "../page/icons.js";
import { isolated } from "../page/names.js";
import { pageDirection, t } from "../page/texts.js";
import { explainDownload, loadFile, saveFile } from "./downloads.js";
import { openDialog } from "./modals.js";

const SWIPE_PIXELS = 50;

/** @param {Element} view */
export function openViewer(view) {
  const views = [...(view.closest(".log") ?? document).querySelectorAll("file-view.framed")];
  new Viewer(views).show(views.indexOf(view));
}

class Viewer {
  #views;
  #index = 0;
  #dialog;
  #loading = new AbortController();
  #stage = element("div.stage");
  #position = element("small", { role: "status" });
  #save = element("button.plain", { type: "button" }, t("Save"));
  #previous = iconButton("back", t("Previous picture"), { onclick: () => this.#step(-1) });
  #next = iconButton("back", t("Next picture"), { onclick: () => this.#step(1) });

  /** @param {Element[]} views */
  constructor(views) {
    this.#views = views;
    this.#next.classList.add("next");
    const steps = views.length > 1 && [this.#previous, this.#position, this.#next];
    this.#dialog = openDialog(t("Picture"), this.#stage, element("div.buttons", steps, this.#save));
    this.#dialog.classList.add("viewer");
    this.#dialog.addEventListener("close", () => this.#loading.abort());
    this.#followInput(this.#dialog);
  }

  /** @param {number} index */
  show(index) {
    const view = this.#views[(this.#index = index)];
    const place = placesOfViews.get(view);
    const { name } = place.album.files[place.index];
    const total = this.#views.length;
    this.#dialog.querySelector("h2").textContent = isolated(name);
    this.#position.textContent = t("{number} of {total}", { number: index + 1, total });
    this.#previous.ariaDisabled = `${index === 0}`;
    this.#next.ariaDisabled = `${index === total - 1}`;
    this.#save.ariaDisabled = "true";
    this.#save.onclick = null;
    const thumbnail = view.isConnected && view.querySelector("img")?.cloneNode();
    fill(this.#stage, thumbnail || element("p", t("Loading …")));
    this.#loading.abort();
    const { signal } = (this.#loading = new AbortController());
    const { album } = place;
    const cancel = album.client.messages.onExpiry(album, () => this.#dialog.close());
    signal.addEventListener("abort", cancel);
    this.#load(place, name, signal).catch((error) => {
      if (signal.aborted) return;
      const again = error.isTemporary && button(t("Try again"), () => this.show(index));
      fill(this.#stage, problem(explainDownload(error)), again);
    });
  }

  /** @param {number} steps */
  #step(steps) {
    if (this.#views[this.#index + steps]) this.show(this.#index + steps);
  }

  /** @param {HTMLElement} dialog */
  #followInput(dialog) {
    const rightwards = pageDirection === "rtl" ? -1 : 1;
    let start = NaN;
    dialog.addEventListener("keydown", ({ key, altKey }) => {
      if (key === "ArrowRight" && !altKey) this.#step(rightwards);
      if (key === "ArrowLeft" && !altKey) this.#step(-rightwards);
    });
    dialog.addEventListener("touchstart", ({ touches }) => {
      // Two fingers zoom, and one then moves the picture.
      const isZoomed = touches.length > 1 || (visualViewport?.scale ?? 1) > 1.01;
      start = isZoomed ? NaN : touches[0].clientX;
    });
    dialog.addEventListener("touchend", ({ changedTouches }) => {
      const distance = start - changedTouches[0].clientX;
      if (Math.abs(distance) > SWIPE_PIXELS) this.#step(Math.sign(distance) * rightwards);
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
    const put = (/** @type {unknown} */ nodes) => signal.aborted || fill(this.#stage, nodes);
    const onerror = () => put(problem(t("This picture cannot be shown.")));
    const decode = () => {
      const picture = element("img", { src, alt: name, onerror, onload: () => put(picture) });
    };
    const isMeasured = await place.album.client.attachments.measure(blob);
    if (!blob.type.startsWith("image/") || !isMeasured) onerror();
    else if (modest) decode();
    else put([element("p", t("This picture needs much memory.")), button(t("Show it"), decode)]);
  }
}

// One file of a message. What its sender says about it only chooses the look.
import { element, setAttributes, setClasses } from "../page/elements.js";
import { modestPictureAddress, placesOfViews } from "../page/files.js";
import { button } from "../page/forms.js";
import { icon } from "../page/icons.js";
import { fileSize, isolated } from "../page/names.js";
import { t } from "../page/texts.js";
import { explainDownload, loadFile, saveFile } from "./downloads.js";
import { openViewer } from "./viewer.js";
import { VoiceNoteView, isVoiceNote } from "./voice-note.js";

/** A larger picture without a thumbnail waits for a click. */
const UNASKED_BYTES_MAXIMUM = 2 << 20;
const PICTURE_RETRY_MILLISECONDS = 5000;

/** It ends its download and releases its bytes when it leaves the page. */
export class FileView extends HTMLElement {
  #detail = element("small", { "aria-live": "off" });
  #button = button([], () => this.#open(), "row.file");
  /** @type {"save" | "play" | "open"} */
  #action = "save";
  #address = "";
  #lifetime = new AbortController();

  connectedCallback() {
    if (this.firstChild) return;
    const isStored = this.#place.album.client.attachments.isStored(this.#file.id);
    if (isStored && isVoiceNote(this.#file)) {
      this.append(new VoiceNoteView(this.#place, this.#lifetime.signal).node);
    } else {
      this.#showButton();
    }
    for (const control of this.querySelectorAll("button, input")) {
      setAttributes(control, { tabindex: this.closest("article")?.tabIndex });
    }
  }

  #showButton() {
    const { id, name, type } = this.#file;
    const title = element("b.line", isolated(name));
    if (/^(audio|video)\//.test(type)) this.#action = "play";
    const symbol = icon(this.#action === "play" ? "play" : "file");
    this.#button.append(symbol, element("span.lines", title, this.#detail));
    this.append(this.#button);
    if (this.matches(".framed")) this.#awaitView();
    this.#describe();
    if (this.#place.album.client.attachments.isStored(id)) return;
    this.#button.disabled = true;
    this.#detail.textContent = t("This app cannot open this file.");
  }

  disconnectedCallback() {
    // A row that only moves is back by then.
    queueMicrotask(() => {
      if (this.isConnected) return;
      this.#lifetime.abort();
      URL.revokeObjectURL(this.#address);
    });
  }

  /** @returns {import("./downloads.js").FilePlace} */
  get #place() {
    return placesOfViews.get(this);
  }

  get #file() {
    return this.#place.album.files[this.#place.index];
  }

  #describe(remark = { save: t("Save"), play: t("Play"), open: t("Open") }[this.#action]) {
    this.#detail.textContent = [fileSize(this.#file.size), remark].filter(Boolean).join(" · ");
  }

  #offerSaving() {
    this.#action = "save";
    this.#describe();
  }

  #awaitView() {
    this.#action = "open";
    /** @param {IntersectionObserverEntry[]} changes */
    const onChange = (changes) => {
      if (!changes.at(-1)?.isIntersecting) return;
      observer.disconnect();
      this.#showThumbnail();
    };
    const options = { scrollMargin: "400px", threshold: 0 };
    const observer = new IntersectionObserver(onChange, options);
    observer.observe(this);
    this.#lifetime.signal.addEventListener("abort", () => observer.disconnect());
  }

  async #showThumbnail() {
    const [{ signal }, { client, unsent }] = [this.#lifetime, this.#place.album];
    const { size = 0, thumbnail_offset: offset = 0 } = this.#file;
    if (size - offset > UNASKED_BYTES_MAXIMUM && !unsent) return;
    try {
      const options = { signal, wantsThumbnail: true, bytesMaximum: UNASKED_BYTES_MAXIMUM };
      const blob = await loadFile(this.#place, options);
      // Only the type that the server gives counts, so HTML and SVG are never shown.
      if (!blob.type.startsWith("image/")) return this.#offerSaving();
      const src = await modestPictureAddress(client, blob);
      this.#describe();
      if (!src) return;
      const picture = element("img", { src, alt: "", onerror: () => picture.remove() });
      // A tall picture shows its top, and a thumbnail may be smaller than its frame.
      picture.onload = () => {
        const ratio = picture.naturalWidth / picture.naturalHeight;
        setClasses(picture, { tall: ratio < 0.5, filling: offset > 0 });
      };
      this.#address = src;
      if (signal.aborted) URL.revokeObjectURL(src);
      else this.#button.append(picture);
    } catch (/** @type {any} */ error) {
      if (signal.aborted || error.code === "too_large") return;
      this.#detail.textContent = explainDownload(error);
      if (error.isTemporary) setTimeout(() => this.#showThumbnail(), PICTURE_RETRY_MILLISECONDS);
    }
  }

  async #open() {
    if (this.#action === "open") return openViewer(this);
    if (this.#address) return saveFile(this.#address, this.#file.name);
    if (this.#button.ariaBusy) return;
    const { signal } = this.#lifetime;
    this.#button.ariaBusy = "true";
    this.#describe(t("Loading …"));
    try {
      const blob = await loadFile(this.#place, { signal });
      signal.throwIfAborted();
      this.#address = URL.createObjectURL(blob);
      if (this.#action === "save") saveFile(this.#address, this.#file.name);
      else this.#play(blob.type.split("/")[0]);
      this.#offerSaving();
    } catch (error) {
      if (!signal.aborted) this.#detail.textContent = explainDownload(error);
    }
    this.#button.ariaBusy = null;
  }

  /** @param {string} kind Of the type that the server gives the file. */
  #play(kind) {
    this.#button.firstChild.replaceWith(icon("file"));
    if (kind !== "audio" && kind !== "video") return;
    const onerror = () => player.remove();
    const player = element(kind, { src: this.#address, controls: true, autoplay: true, onerror });
    setAttributes(player, { "aria-label": this.#file.name, playsinline: true });
    this.append(player);
  }
}

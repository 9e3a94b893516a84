// The files of a message. What its sender says about them only chooses the look.
import { openDialog } from "./dialogs.js";
import { element, setAttributes } from "./elements.js";
import { button } from "./forms.js";
import { icon } from "./icons.js";
import { fileSize, isPicture, isolated } from "./names.js";
import { explain } from "./refusals.js";

/** A larger picture is only loaded on a click. */
export const PICTURE_BYTES_MAXIMUM = 10 << 20;
const PICTURE_PIXELS = 320;
const DOWNLOAD_REFUSALS = { not_found: "This file is gone.", too_large: "Too large to show" };

/** One file. It ends its download and releases its bytes when it leaves the page. */
class FileView extends HTMLElement {
  #client;
  #file;
  #detail = element("small", { "aria-live": "off" });
  #button;
  #action = "Save";
  #address;
  #type;
  #lifetime = new AbortController();
  #observer;

  show(client, file) {
    this.#client = client;
    this.#file = file;
    const name = element("b.line", isolated(file.name));
    const content = [icon("file"), element("span.lines", name, this.#detail)];
    this.#button = this.appendChild(button(content, () => this.#open(), "row.file"));
    if (!client.attachments.isStored(file.id)) {
      this.#button.disabled = true;
      this.#detail.textContent = "This app cannot open this file.";
      return this;
    }
    if (/^(audio|video)\//.test(file.type)) this.#action = "Play";
    if (isPicture(file) && !(file.size > PICTURE_BYTES_MAXIMUM)) this.#reserveSpace();
    this.#describe();
    return this;
  }

  disconnectedCallback() {
    // A row that only moves is back by then.
    queueMicrotask(() => {
      if (this.isConnected) return;
      this.#lifetime.abort();
      this.#observer?.disconnect();
      URL.revokeObjectURL(this.#address);
    });
  }

  #describe(remark = this.#action) {
    this.#detail.textContent = [fileSize(this.#file.size), remark].filter(Boolean).join(" · ");
  }

  #reserveSpace() {
    const { width = PICTURE_PIXELS, height = 240 } = this.#file;
    const ratio = Math.min(Math.max(width / height || 1, 0.5), 2.5);
    const pixels = Math.max(Math.min(width, PICTURE_PIXELS, PICTURE_PIXELS * ratio), 160);
    Object.assign(this.#button.style, { width: `${pixels}px`, aspectRatio: ratio });
    this.#button.classList.add("framed");
    this.#action = "Open";
    const onChange = async (changes) => {
      if (!changes.at(-1).isIntersecting) return;
      this.#observer.disconnect();
      if (await this.#load(PICTURE_BYTES_MAXIMUM)) this.#present();
    };
    this.#observer = new IntersectionObserver(onChange, { scrollMargin: "400px" });
    this.#observer.observe(this);
  }

  /** Resolves to whether the bytes are there. */
  async #load(bytesMaximum) {
    if (this.#address || this.#button.ariaBusy) return Boolean(this.#address);
    const { signal } = this.#lifetime;
    this.#button.ariaBusy = "true";
    this.#describe("Loading …");
    try {
      const blob = await this.#client.attachments.download(this.#file.id, { signal, bytesMaximum });
      signal.throwIfAborted();
      this.#address = URL.createObjectURL(blob);
      this.#file = { ...this.#file, size: blob.size };
      [this.#type] = blob.type.split("/");
      this.#describe();
    } catch (error) {
      if (!signal.aborted) this.#detail.textContent = explain(error, DOWNLOAD_REFUSALS);
    }
    this.#button.ariaBusy = null;
    return Boolean(this.#address);
  }

  #present() {
    const src = this.#address;
    const offerSaving = () => this.#describe((this.#action = "Save"));
    const onerror = ({ target }) => {
      target.remove();
      offerSaving();
    };
    if (this.#action === "Open" && this.#type === "image") {
      return this.#button.append(element("img", { src, alt: "", onerror }));
    }
    if (this.#action === "Play" && ["audio", "video"].includes(this.#type)) {
      const player = element(this.#type, { src, controls: true, autoplay: true, onerror });
      setAttributes(player, { "aria-label": this.#file.name, playsinline: true });
      this.append(player);
    }
    offerSaving();
  }

  async #open() {
    const isShown = this.querySelector("img");
    if (!(await this.#load())) return;
    const { name } = this.#file;
    const save = () => element("a", { href: this.#address, download: name }).click();
    if (this.#action === "Save") return save();
    if (!isShown) return this.#present();
    const picture = element("img.enlarged", { src: this.#address, alt: name });
    openDialog(isolated(name), picture, element("div.buttons", button("Save", save, "primary")));
  }
}

customElements.define("file-view", FileView);

export function fileView(client, file) {
  return new FileView().show(client, file);
}

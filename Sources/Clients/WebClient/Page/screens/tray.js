// The files that the user has chosen for the next message.
import { arrange, element, fill } from "../page/elements.js";
import { modestPictureAddress } from "../page/files.js";
import { problem } from "../page/forms.js";
import { icon, iconButton } from "../page/icons.js";
import { fileSize, isPicture, isolated } from "../page/names.js";
import { explain } from "../page/refusals.js";
import { t } from "../page/texts.js";
import { uploadRefusals } from "../page/uploads.js";

/**
 * @typedef {object} ChosenFile
 * @property {any} file As `client.sendFiles` takes it.
 * @property {any} [prepared]
 * @property {any} [failure] Why it cannot be prepared.
 * @property {HTMLElement} node
 * @property {HTMLElement} detail
 */

const FILES_MAXIMUM = 16;

/** @param {ChosenFile} item The library returns other files at once, and as they are. */
function isChosenMedia({ file, prepared }) {
  return file instanceof Blob && prepared?.blob !== file;
}

export class FileTray {
  node = element("div");
  /** @type {ChosenFile[]} */
  items = [];
  #client;
  #list = element("div.uploads");
  #asFiles = element("input", { type: "checkbox", onchange: () => this.#show(this.items) });
  #choiceText = element("small");
  #choice = element("label.row", { hidden: true }, this.#asFiles, this.#choiceText);

  /** @param {import("../client.js").RookeryClient} client */
  constructor(client) {
    this.#client = client;
    fill(this.node, this.#list, this.#choice);
  }

  /**
   * Returns the reason if some files do not fit.
   *
   * @param {object[]} files
   */
  add(files) {
    const fitting = files.slice(0, FILES_MAXIMUM - this.items.length);
    this.#show([...this.items, ...fitting.map((file) => this.#item(file))]);
    const limit = FILES_MAXIMUM;
    return fitting.length < files.length && t("A message has {limit} files at most.", { limit });
  }

  /** A tray outlives its composer, and so also a change of the language. */
  redraw() {
    this.#show(this.items);
  }

  /** Whether the user must first remove a file, or choose to send it unchanged. */
  get hasRefusedFile() {
    return !this.#asFiles.checked && this.items.some(({ failure }) => failure);
  }

  /** Removes all files, and returns them for `client.sendFiles`. */
  take() {
    const files = this.items.map((item) => this.#toSend(item));
    this.#show([]);
    return files;
  }

  /** @param {ChosenFile} item */
  #toSend(item) {
    const { file, prepared = file } = item;
    if (!this.#asFiles.checked || !isChosenMedia(item)) return prepared;
    return { blob: file, name: file.name, type: "application/octet-stream" };
  }

  /** @param {ChosenFile[]} items */
  #show(items) {
    this.items = items;
    fill(this.#choiceText, t("Send as files: full size, with place and time"));
    this.#choice.hidden = !items.some(isChosenMedia);
    this.#asFiles.checked &&= !this.#choice.hidden;
    for (const item of items) fill(item.detail, this.#describe(item));
    arrange(this.#list, items.map(({ node }) => node));
  }

  /** @param {ChosenFile} item */
  #describe(item) {
    const file = this.#toSend(item);
    const { size } = file.blob ?? file;
    if (isChosenMedia(item) && !file.blob) {
      if (!item.failure) return t("One moment …");
      return problem(explain(item.failure, uploadRefusals(this.#client)));
    }
    if (size > this.#client.session?.limits.attachment_bytes) {
      return problem(uploadRefusals(this.#client).too_large);
    }
    return fileSize(size);
  }

  /** @param {any} file */
  #item(file) {
    const [name, detail] = [isolated(file.name), element("small")];
    const onclick = () => {
      this.node.closest(".composer").querySelector("textarea").focus();
      this.#show(this.items.filter((other) => other !== item));
    };
    const lines = element("span.lines", element("b.line", name), detail);
    const remove = iconButton("close", t("Remove {name}", { name }), { onclick });
    const item = { file, detail, node: element("div.row", icon("file"), lines, remove) };
    this.#preview(item).catch((error) => {
      fill(detail, problem(explain(error, uploadRefusals(this.#client))));
    });
    return item;
  }

  /** @param {ChosenFile} item */
  async #preview(item) {
    if (isChosenMedia(item)) {
      try {
        item.prepared = await this.#client.attachments.prepare(item.file);
      } catch (error) {
        item.failure = error;
      }
      this.redraw();
    }
    const { blob, type, thumbnail_offset: offset } = item.prepared ?? item.file;
    if (!blob || !isPicture({ type })) return;
    const src = await modestPictureAddress(this.#client, blob.slice(offset, blob.size, type));
    if (!src) return;
    const release = () => URL.revokeObjectURL(src);
    const picture = element("img", { src, alt: "", onload: release, onerror: release });
    item.node.firstChild?.replaceWith(picture);
  }
}

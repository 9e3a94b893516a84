import { arrange, element, fill } from "./elements.js";
import { button, problem } from "./forms.js";
import { icon, iconButton } from "./icons.js";
import { fileSize, isPicture, isolated } from "./names.js";
import { explain } from "./refusals.js";

const FILES_MAXIMUM = 16;
const chosenFilesOfChats = new Map();

export function uploadRefusals(client) {
  const limit = fileSize(client.session?.limits.attachment_bytes);
  return {
    too_large: `This file is too large.${limit && ` The limit is ${limit}.`}`,
    invalid_field: "This server does not take files of this type.",
    limit_reached: "Your space for files is full.",
    not_allowed: "This server takes no files.",
    unreadable: "This file cannot be read.",
  };
}

/** A hidden input. Its `click()` lets the user choose files. */
export function fileInput(attributes, take) {
  const input = element("input", { type: "file", hidden: true, ...attributes });
  input.onchange = () => {
    if (input.files.length > 0) take([...input.files]);
    input.value = "";
  };
  return input;
}

/** The uploads of a chat go on while another one is open. */
export function chosenFiles(client, chat) {
  if (!chosenFilesOfChats.has(chat)) chosenFilesOfChats.set(chat, new ChosenFiles(client));
  return chosenFilesOfChats.get(chat);
}

/** The files for the next message. They are uploaded one after the other. */
class ChosenFiles {
  node = element("div.uploads");
  /** Is called with "finished" when an upload succeeds or fails, and with "removed". */
  onChange = null;
  /** `{node, upload, hasFailed}` */
  items = [];
  #client;
  #queue = Promise.resolve();

  constructor(client) {
    this.#client = client;
  }

  /** Takes `File`s and finished uploads. Returns the reason if some do not fit. */
  add(files) {
    const fitting = files.slice(0, FILES_MAXIMUM - this.items.length);
    this.#show([...this.items, ...fitting.map((file) => this.#item(file))]);
    return fitting.length < files.length && `A message has ${FILES_MAXIMUM} files at most.`;
  }

  /** Removes all files, and returns their uploads. */
  take() {
    const uploads = this.items.map(({ upload }) => upload);
    this.#show([]);
    return uploads;
  }

  #show(items) {
    this.items = items;
    arrange(this.node, items.map(({ node }) => node));
  }

  #item(file) {
    const name = isolated(file.name);
    const state = element("small", fileSize(file.size));
    const lifetime = new AbortController();
    const onclick = () => {
      lifetime.abort();
      this.#show(this.items.filter((other) => other !== item));
      this.onChange?.("removed");
    };
    const lines = element("span.lines", element("b.line", name), state);
    const remove = iconButton("close", `Remove ${name}`, { onclick });
    const item = { node: element("div.row", icon("file"), lines, remove), state };
    if (file instanceof Blob) this.#upload(item, file, lifetime.signal);
    else item.upload = file;
    return item;
  }

  #upload(item, file, signal) {
    const progress = element("progress", { max: file.size, "aria-label": "Uploading" });
    const onProgress = (bytes) => (progress.value = bytes);
    fill(item.state, progress);
    item.hasFailed = false;
    this.#queue = this.#queue.then(async () => {
      try {
        const upload = await this.#client.attachments.upload(file, { signal, onProgress });
        item.upload = { ...upload, ...(await dimensionsOf(file)) };
        fill(item.state, fileSize(file.size));
      } catch (error) {
        if (signal.aborted) return;
        const retry = () => this.#upload(item, file, signal);
        const again = error.isTemporary && button("Try again", retry, "link");
        fill(item.state, problem([explain(error, uploadRefusals(this.#client)), " ", again]));
        item.hasFailed = true;
      }
      this.onChange?.("finished");
    });
  }
}

async function dimensionsOf(file) {
  if (!isPicture(file)) return {};
  try {
    const bitmap = await createImageBitmap(file);
    const { width, height } = bitmap;
    bitmap.close();
    return { width, height };
  } catch {
    // The browser cannot show it, so it is sent as an ordinary file.
    return { type: "application/octet-stream" };
  }
}

// The dialog with the pictures, files and voice notes of a chat.
import { arrange, beforeNextFrame, element, fillIfChanged, listen } from "../page/elements.js";
import { setAttributes, setClasses } from "../page/elements.js";
import { placesOfViews } from "../page/files.js";
import { button, problem } from "../page/forms.js";
import { fullName, isPicture } from "../page/names.js";
import { explain } from "../page/refusals.js";
import { linkTo } from "../page/routes.js";
import { t } from "../page/texts.js";
import { briefTime, dateAndTime, monthAndYear, shownTime } from "../page/times.js";
import { FileIndex } from "./file-index.js";
import { openDialog } from "./modals.js";
import { isVoiceNote } from "./voice-note.js";

/** @typedef {import("./downloads.js").FilePlace} FilePlace */

/** Further pages wait for a click, so that a long chat without files costs little. */
const FILE_PAGES_PER_CLICK = 5;
const FILES_PER_CLICK = 60;
const FILE_KINDS = {
  picture: { label: () => t("Pictures"), none: () => t("This chat has no pictures.") },
  other: { label: () => t("Files"), none: () => t("This chat has no files.") },
  voice: { label: () => t("Voice notes"), none: () => t("This chat has no voice notes.") },
};

/** @type {(client: import("../client.js").RookeryClient, chat: string) => void} */
export function openChatFiles(client, chat) {
  new ChatFiles(client, chat).choose(FILE_KINDS.picture);
}

/** @param {FilePlace} place */
function kindOfFile({ album: { client, files }, index }) {
  if (!client.attachments.isStored(files[index].id)) return FILE_KINDS.other;
  if (isPicture(files[index])) return FILE_KINDS.picture;
  return isVoiceNote(files[index]) ? FILE_KINDS.voice : FILE_KINDS.other;
}

class ChatFiles {
  #index;
  #dialog;
  #kind = FILE_KINDS.picture;
  #wantedCount = FILES_PER_CLICK;
  #isLoading = false;
  #failure = "";
  /** @type {Map<string, HTMLElement>} The headings and files in the list, by a key. */
  #nodes = new Map();
  #list = element("div.file-list");
  #end = element("div.file-list-end", { tabindex: -1, "aria-live": "polite" });
  #choices = Object.values(FILE_KINDS).map((kind) => {
    return { kind, node: button(kind.label(), () => this.choose(kind), "chip") };
  });

  /**
   * @param {import("../client.js").RookeryClient} client
   * @param {string} chat
   */
  constructor(client, chat) {
    const lifetime = new AbortController();
    const changed = beforeNextFrame(() => this.#draw());
    this.#index = new FileIndex(client, chat, { changed, signal: lifetime.signal });
    this.#dialog = openDialog(t("Pictures and files"), this.#list, this.#end);
    this.#dialog.classList.add("chat-files");
    const choices = this.#choices.map(({ node }) => node);
    const naming = { role: "group", "aria-label": t("Show") };
    this.#list.parentNode.before(element("div.buttons", naming, choices));
    this.#dialog.addEventListener("close", () => lifetime.abort());
    this.#dialog.addEventListener("close", listen(client, ["chats", "people"], changed));
    // After a restore, the listed messages may no longer exist.
    this.#dialog.addEventListener("close", client.on("reset", () => this.#dialog.close()));
  }

  /** @param {typeof FILE_KINDS.picture} kind */
  choose(kind) {
    this.#kind = kind;
    this.#list.parentNode.scrollTop = 0;
    this.#load(FILES_PER_CLICK);
  }

  get #places() {
    return this.#index.albums
      .flatMap((album) => album.files.map((_, index) => ({ album, index })))
      .filter((place) => kindOfFile(place) === this.#kind);
  }

  get #needsPage() {
    return this.#dialog.open && !this.#index.isComplete && this.#places.length < this.#wantedCount;
  }

  /** @param {number} wantedCount */
  async #load(wantedCount) {
    const wasLoading = this.#isLoading;
    [this.#wantedCount, this.#isLoading, this.#failure] = [wantedCount, true, ""];
    this.#draw();
    if (wasLoading) return;
    try {
      for (let pages = 0; pages < FILE_PAGES_PER_CLICK && this.#needsPage; pages += 1) {
        await this.#index.readOlderPage();
      }
    } catch (error) {
      this.#failure = explain(error);
    }
    this.#isLoading = false;
    this.#draw();
  }

  #draw() {
    for (const { kind, node } of this.#choices) {
      setAttributes(node, { "aria-pressed": `${kind === this.#kind}` });
    }
    const places = this.#places;
    this.#drawList(places.slice(0, this.#wantedCount));
    const state = [this.#kind.label(), this.#isLoading, this.#failure, places.length];
    fillIfChanged(this.#end, state, () => this.#endOfList(places.length));
  }

  /** @param {FilePlace[]} places */
  #drawList(places) {
    const known = this.#nodes;
    this.#nodes = new Map();
    for (const place of places) {
      const { client, files, message } = place.album;
      const month = monthAndYear(shownTime(message));
      this.#nodes.set(month, known.get(month) ?? element("h3", month));
      const key = `${message.seq} ${place.index} ${files[place.index].id}`;
      const node = known.get(key) ?? this.#item(place);
      this.#nodes.set(key, node);
      // The sender's name may arrive later.
      const [sender, name] = [node.querySelector(".file-sender"), fullName(client, message.from)];
      if (sender) fillIfChanged(sender, name, () => name);
    }
    setClasses(this.#list, { tiles: this.#kind === FILE_KINDS.picture });
    arrange(this.#list, [...this.#nodes.values()]);
  }

  /** @param {FilePlace} place */
  #item(place) {
    const isTile = this.#kind === FILE_KINDS.picture;
    const view = element(isTile ? "rookery-file.framed" : "rookery-file");
    placesOfViews.set(view, place);
    if (isTile) return view;
    const { chat, seq } = place.album.message;
    const time = shownTime(place.album.message);
    const origin = [element("small.line.file-sender"), element("time", briefTime(time))];
    const link = element("a", { ...linkTo(chat, seq), title: t("Show in chat") }, origin);
    return element("div.listed-file.files", view, link);
  }

  /** @param {number} count Of the files of this kind that are known. */
  #endOfList(count) {
    const { isComplete, oldest } = this.#index;
    const more = () => this.#load(Math.min(count, this.#wantedCount) + FILES_PER_CLICK);
    if (this.#isLoading) return element("small", t("Loading …"));
    if (this.#failure) return [problem(this.#failure), button(t("Try again"), more)];
    if (count > this.#wantedCount) return button(t("Show more"), more);
    if (isComplete || !oldest) return count === 0 && element("p.quiet", this.#kind.none());
    const reach = t("This list goes back to {time}.", { time: dateAndTime(shownTime(oldest)) });
    return [element("small", reach), button(t("Show more"), more)];
  }
}

// The controls of a voice note: in its bubble, and in a bar while that bubble is not on the page.
import { showToast } from "../page/dialogs.js";
import { element, fillIfChanged, setAttributes, setClasses } from "../page/elements.js";
import { button, problem } from "../page/forms.js";
import { icon, iconButton } from "../page/icons.js";
import { fullName } from "../page/names.js";
import { linkTo } from "../page/routes.js";
import { activeSurface } from "../page/surface.js";
import { pageLocale, t } from "../page/texts.js";
import { explainDownload, loadFile, saveFile } from "./downloads.js";
import { playingTime } from "./recorder.js";
import { voicePlayerOf } from "./voice-player.js";

/** @typedef {import("./downloads.js").FilePlace} FilePlace */
/** @typedef {import("./voice-player.js").VoicePlayer} VoicePlayer */

/** The sender states the length, so it can be any number. */
const VOICE_MILLISECONDS_MAXIMUM = 86_400_000;
const SAVE_FAILURE_MILLISECONDS = 6000;

/** @param {import("./downloads.js").DescribedFile} file */
export function isVoiceNote({ type, duration_ms: length = 0 }) {
  return type.startsWith("audio/") && length > 0 && length < VOICE_MILLISECONDS_MAXIMUM;
}

export class VoiceNoteView {
  #place;
  #player;
  #signal;
  /** From `duration_ms`, since a recorded WebM file does not state its length. */
  #lengthMilliseconds;
  #play = button([], () => this.#toggle(), "icon.voice-play");
  #slider = element("input", { type: "range", step: "any", "aria-label": t("Position") });
  #time = element("small", { dir: "ltr" });
  #speed = button([], () => this.#player.chooseNextSpeed(), "voice-speed");
  #failure = element("div.voice-failure");

  /**
   * @param {FilePlace} place
   * @param {AbortSignal} signal Aborts when the view leaves the page.
   */
  constructor(place, signal) {
    this.#place = place;
    this.#signal = signal;
    this.#player = voicePlayerOf(place.album.client);
    this.#lengthMilliseconds = place.album.files[place.index].duration_ms ?? 0;
    Object.assign(this.#slider, { max: this.#lengthMilliseconds, value: 0 });
    this.#slider.oninput = () => this.#seek();
    this.#slider.onkeydown = (/** @type {KeyboardEvent} */ event) => {
      // The log would take these keys to move to another message.
      if (/^(Arrow|Page|Home|End)/.test(event.key) && !event.altKey) event.stopPropagation();
    };
    const save = iconButton("save", t("Save"), { onclick: () => this.#save() });
    const facts = element("div.voice-facts", this.#time, this.#speed, save);
    const naming = { role: "group", "aria-label": t("Voice note"), "aria-live": "off" };
    this.node = element("div.voice-note", naming, this.#play, this.#slider, facts, this.#failure);
    this.#player.addEventListener("change", () => this.#draw(), { signal });
    this.#draw();
  }

  #toggle() {
    const player = this.#player;
    if (player.has(this.#place) && !player.failure) return player.toggle();
    const position = this.#slider.valueAsNumber;
    const signal = player.start(this.#place, position < this.#lengthMilliseconds ? position : 0);
    const surface = activeSurface();
    surface.signal.addEventListener("abort", () => player.stop(), { signal });
    keepVoiceBar(player, voiceBar(player, this.#place, signal), surface.root, signal);
  }

  #seek() {
    if (this.#player.has(this.#place)) this.#player.seek(this.#slider.valueAsNumber);
    else this.#draw();
  }

  async #save() {
    const [{ album, index }, signal] = [this.#place, this.#signal];
    try {
      const address = URL.createObjectURL(await loadFile(this.#place, { signal }));
      signal.addEventListener("abort", () => URL.revokeObjectURL(address));
      saveFile(address, album.files[index].name);
    } catch (error) {
      if (!signal.aborted) showToast(explainDownload(error), SAVE_FAILURE_MILLISECONDS);
    }
  }

  #draw() {
    const player = this.#player;
    const isCurrent = player.has(this.#place);
    if (isCurrent) this.#slider.value = player.positionMilliseconds;
    else if (this.node.matches(".current")) this.#slider.value = 0;
    setClasses(this.node, { current: isCurrent });
    drawPlayButton(this.#play, isCurrent && player.isPlaying);
    drawSpeedButton(this.#speed, player.speed);
    const played = this.#slider.valueAsNumber;
    const [position, length] = [played, this.#lengthMilliseconds].map(playingTime);
    setAttributes(this.#slider, { "aria-valuetext": `${position} / ${length}` });
    this.#slider.style.setProperty("--played", `${played / this.#lengthMilliseconds}`);
    const time = isCurrent || played > 0 ? `${position} / ${length}` : length;
    const text = isCurrent && player.isPlaying && !player.isLoaded ? t("Loading …") : time;
    fillIfChanged(this.#time, text, () => text);
    const failure = isCurrent && player.failure;
    fillIfChanged(this.#failure, failure, () => failure && problem(failure));
  }
}

/** @type {(node: HTMLElement, isPlaying: boolean) => void} */
function drawPlayButton(node, isPlaying) {
  setAttributes(node, { "aria-label": isPlaying ? t("Pause") : t("Play") });
  fillIfChanged(node, isPlaying, () => icon(isPlaying ? "pause" : "play"));
}

/** @type {(node: HTMLElement, factor: number) => void} */
function drawSpeedButton(node, factor) {
  fillIfChanged(node, factor, () => {
    const speed = `${factor.toLocaleString(pageLocale)}×`;
    setAttributes(node, { "aria-label": t("Speed: {speed}", { speed }), dir: "ltr" });
    return speed;
  });
}

/** @type {(player: VoicePlayer, place: FilePlace, signal: AbortSignal) => HTMLElement} */
function voiceBar(player, { album: { client, message } }, signal) {
  const play = button([], () => player.toggle(), "icon");
  const speed = button([], () => player.chooseNextSpeed(), "voice-speed");
  const stop = iconButton("close", t("Stop playing"), { onclick: () => player.stop() });
  const [name, time] = [element("b.line", fullName(client, message.from)), element("small.line")];
  const { chat } = message.unsent ?? message;
  const link = element("a.lines", linkTo(chat, message.seq), name, time);
  const draw = () => {
    drawPlayButton(play, player.isPlaying);
    drawSpeedButton(speed, player.speed);
    play.disabled = Boolean(player.failure);
    const text = player.failure || playingTime(player.positionMilliseconds);
    fillIfChanged(time, text, () => text);
  };
  player.addEventListener("change", draw, { signal });
  draw();
  const naming = { role: "group", "aria-label": t("Voice note") };
  return element("div.voice-bar", naming, play, link, speed, stop);
}

/**
 * Keeps the bar below the header of the open chat, or else of the list, while the note has no view.
 * It observes the page only while a note plays, so the first load needs no code for the bar.
 * An element without a chat has no place for the controls, so there the note stops.
 *
 * @type {(player: VoicePlayer, bar: HTMLElement, root: ParentNode, signal: AbortSignal) => void}
 */
function keepVoiceBar(player, bar, root, signal) {
  const observer = new MutationObserver(() => {
    const header = root.querySelector(".chat > header") ?? root.querySelector(".sidebar > header");
    if (root.querySelector(".voice-note.current")) bar.remove();
    else if (!header) player.stop();
    else if (bar.parentNode !== header.parentNode) header.after(bar);
  });
  observer.observe(root, { childList: true, subtree: true });
  signal.addEventListener("abort", () => {
    observer.disconnect();
    /** @type {HTMLElement | null | undefined} */
    const neighbour = bar.previousElementSibling?.querySelector("button:last-child");
    if (bar.matches(":focus-within")) neighbour?.focus();
    bar.remove();
  });
}

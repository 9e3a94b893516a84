// Plays one voice note at a time. It outlives the note's bubble, so the user can change the chat.
import { preference, setPreference } from "../page/preferences.js";
import { perClient } from "../page/surface.js";
import { t } from "../page/texts.js";
import { explainDownload, loadFile } from "./downloads.js";
import { watchFileRemoval } from "./removal.js";

/** @typedef {import("./downloads.js").FilePlace} FilePlace */

const VOICE_SPEEDS = [1, 1.5, 2];

/** Fires `change` when any of its properties changes. */
export class VoicePlayer extends EventTarget {
  /** @type {FilePlace | undefined} The note that is loading, playing or paused, or has failed. */
  note;
  /** Why the note does not play. */
  failure = "";
  speed = VOICE_SPEEDS.find((speed) => `${speed}` === preference("voice speed")) ?? 1;
  /** Also true while the note loads. */
  isPlaying = false;
  #audio = new Audio();
  #startMilliseconds = 0;
  #lifetime = new AbortController();

  constructor() {
    super();
    const audio = this.#audio;
    audio.ontimeupdate = () => this.#announce();
    audio.onended = () => this.stop();
    audio.onerror = () => this.#fail(t("This browser cannot play this voice note."));
    audio.onloadedmetadata = () => {
      if (this.#startMilliseconds > 0) this.seek(this.#startMilliseconds);
      this.#setPlaying(this.isPlaying);
    };
    // A headset or an incoming call can also pause the note.
    audio.onplay = audio.onpause = () => {
      if (this.isLoaded) this.isPlaying = !audio.paused;
      this.#announce();
    };
  }

  get isLoaded() {
    return this.#audio.readyState >= HTMLMediaElement.HAVE_METADATA;
  }

  get positionMilliseconds() {
    return this.isLoaded ? this.#audio.currentTime * 1000 : this.#startMilliseconds;
  }

  /** @param {FilePlace} place A chat that opens again has new albums for its messages. */
  has({ album, index }) {
    if (this.note?.index !== index) return false;
    const [{ chat, seq }, other] = [this.note.album.message, album.message];
    return this.note.album === album || Boolean(seq && seq === other.seq && chat === other.chat);
  }

  /**
   * Returns a signal that aborts when the note has ended or is stopped.
   *
   * @param {FilePlace} place
   * @param {number} startMilliseconds
   */
  start(place, startMilliseconds) {
    this.stop();
    const { signal } = (this.#lifetime = new AbortController());
    [this.note, this.#startMilliseconds] = [place, startMilliseconds];
    watchFileRemoval(place, signal, () => this.stop());
    this.#load(place, signal).catch((error) => {
      if (!signal.aborted) this.#fail(explainDownload(error));
    });
    this.#setPlaying(true);
    return signal;
  }

  stop() {
    this.#lifetime.abort();
    URL.revokeObjectURL(this.#audio.src);
    this.#audio.removeAttribute("src");
    // During a click, this call also makes Safari allow `play` after the download.
    this.#audio.load();
    [this.note, this.failure, this.isPlaying] = [undefined, "", false];
    this.#announce();
  }

  toggle() {
    this.#setPlaying(!this.isPlaying);
  }

  /** @param {number} milliseconds */
  seek(milliseconds) {
    if (this.isLoaded) this.#audio.currentTime = milliseconds / 1000;
    else this.#startMilliseconds = milliseconds;
    this.#announce();
  }

  chooseNextSpeed() {
    this.speed = VOICE_SPEEDS[VOICE_SPEEDS.indexOf(this.speed) + 1] ?? 1;
    this.#audio.playbackRate = this.speed;
    setPreference("voice speed", `${this.speed}`);
    this.#announce();
  }

  /**
   * @param {FilePlace} place
   * @param {AbortSignal} signal
   */
  async #load(place, signal) {
    const blob = await loadFile(place, { signal });
    if (signal.aborted) return;
    if (blob.type.startsWith("audio/")) this.#audio.src = URL.createObjectURL(blob);
    else this.#fail(t("This browser cannot play this voice note."));
  }

  /** @param {boolean} isPlaying */
  #setPlaying(isPlaying) {
    this.isPlaying = isPlaying;
    this.#announce();
    if (!this.isLoaded) return;
    if (!isPlaying) return this.#audio.pause();
    this.#audio.playbackRate = this.speed;
    this.#audio.play().catch((error) => {
      console.info("The voice note did not start.", error);
      // The note is loaded now, so the next click plays it.
      if (error.name === "NotAllowedError") this.#setPlaying(false);
    });
  }

  /** @param {string} reason */
  #fail(reason) {
    this.failure = reason;
    this.#setPlaying(false);
  }

  #announce() {
    this.dispatchEvent(new Event("change"));
  }
}

export const voicePlayerOf = perClient(() => new VoicePlayer());

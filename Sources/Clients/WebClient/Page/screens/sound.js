// The sound for a new message.
import { preference } from "../page/preferences.js";

const CHIME_NOTES_HERTZ = [660, 880];
const CHIME_NOTE_SECONDS = 0.12;
/** A burst of messages sounds once. */
const CHIME_PAUSE_MILLISECONDS = 2000;

let isChiming = false;
/** @type {AudioContext | undefined} Suspended between sounds, so the audio device can sleep. */
let chimeContext;

/** Safari starts a context only during a click or a key, and lets that context resume later. */
export function prepareSound() {
  const waiting = new AbortController();
  async function start() {
    if (!wantsSound()) return;
    await (chimeContext ??= new AudioContext()).resume();
    waiting.abort();
    if (!isChiming) await chimeContext.suspend();
  }
  const tryToStart = () => start().catch((error) => console.info("There is no sound.", error));
  for (const name of ["click", "keyup"]) {
    addEventListener(name, tryToStart, { capture: true, signal: waiting.signal });
  }
  // The click that has logged the user in may still count.
  if (navigator.userActivation?.isActive) tryToStart();
}

export function wantsSound() {
  return preference("sound") !== "off";
}

/** Plays the sound, unless it is off or some tab has just played it. */
export async function chime() {
  // Browsers keep a page silent until it has been used.
  if (isChiming || !wantsSound() || navigator.userActivation?.hasBeenActive === false) return;
  isChiming = true;
  try {
    if (!navigator.locks) return await playChime();
    const options = { ifAvailable: true };
    await navigator.locks
      .request("rookery sound", options, (lock) => lock && playChime())
      .catch((error) => (error.name === "SecurityError" ? playChime() : Promise.reject(error)));
  } catch (error) {
    console.warn("This browser plays no sound.", error);
  } finally {
    isChiming = false;
  }
}

async function playChime() {
  const audio = (chimeContext ??= new AudioContext());
  const pause = () => new Promise((resolve) => setTimeout(resolve, CHIME_PAUSE_MILLISECONDS));
  // A context that may not start never answers. Its notes would sound at the next click.
  await Promise.race([audio.resume(), pause()]);
  if (audio.state !== "running") return;
  CHIME_NOTES_HERTZ.forEach((frequency, index) => {
    const start = audio.currentTime + index * CHIME_NOTE_SECONDS;
    const end = start + 3 * CHIME_NOTE_SECONDS;
    const [tone, volume] = [new OscillatorNode(audio, { frequency }), new GainNode(audio)];
    volume.gain.setValueAtTime(0, start).linearRampToValueAtTime(0.15, start + 0.01);
    volume.gain.exponentialRampToValueAtTime(0.001, end);
    tone.connect(volume).connect(audio.destination);
    tone.start(start);
    tone.stop(end);
  });
  await pause();
  audio.suspend().catch(console.info);
}

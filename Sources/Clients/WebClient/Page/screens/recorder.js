// Records a voice note.
import { element, fill } from "../page/elements.js";
import { button, problem } from "../page/forms.js";
import { t } from "../page/texts.js";
import { openDialog } from "./modals.js";
import { voicePlayerOf } from "./voice-player.js";

/** @typedef {{blob: Blob, name: string, type: string, duration_ms: number}} VoiceNote */

const RECORDING_MILLISECONDS_MAXIMUM = 15 * 60_000;
/** MP4 comes first, because Safari is reported to fail at playing its own WebM. */
const RECORDING_TYPES = ["audio/mp4;codecs=mp4a.40.2", "audio/mp4", "audio/webm;codecs=opus"];

/** @param {number} milliseconds */
export function playingTime(milliseconds) {
  const seconds = Math.round(milliseconds / 1000);
  return `${Math.floor(seconds / 60)}:${`${seconds % 60}`.padStart(2, "0")}`;
}

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {(note: VoiceNote) => void} send
 */
export async function openRecorder(client, send) {
  // The microphone would record a playing note, and the dialog blocks that note's controls.
  const player = voicePlayerOf(client);
  if (player.isPlaying) player.toggle();
  const content = element("div.stack.recorder", t("Allow the microphone to begin."));
  const dialog = openDialog(t("Voice note"), content);
  // A stray tap beside the dialog must not discard the recording.
  dialog.setAttribute("closedby", "closerequest");
  const clock = element("b", { role: "timer" }, playingTime(0));
  try {
    const { stop, finished } = await startRecording(clock);
    if (!dialog.open) return stop();
    dialog.addEventListener("close", stop);
    const finish = async () => {
      dialog.close();
      const note = await finished;
      if (note.blob.size > 0) send(note);
    };
    const confirm = button(t("Send"), finish, "primary");
    const cancel = button(t("Cancel"), () => dialog.close());
    fill(content, clock, element("div.buttons", cancel, confirm));
    confirm.focus();
    await finished;
    clock.after(element("p", { role: "alert" }, t("The recording has ended.")));
  } catch (error) {
    console.info("The recording did not begin.", error);
    fill(content, problem(t("There is no microphone, or the browser does not allow its use.")));
  }
}

/** @param {HTMLElement} clock */
async function startRecording(clock) {
  const mimeType = RECORDING_TYPES.find((type) => MediaRecorder.isTypeSupported(type));
  const stream = await navigator.mediaDevices.getUserMedia({ audio: true });
  const recorder = new MediaRecorder(stream, { mimeType, audioBitsPerSecond: 32_000 });
  recorder.start();
  const start = performance.now();
  const elapsed = () => Math.ceil(performance.now() - start);
  const timer = setInterval(() => {
    clock.textContent = playingTime(elapsed());
    if (elapsed() >= RECORDING_MILLISECONDS_MAXIMUM) recorder.stop();
  }, 250);
  /** @type {Promise<VoiceNote>} */
  const finished = new Promise((resolve) => {
    /** @type {Blob[]} */
    const parts = [];
    recorder.ondataavailable = ({ data }) => parts.push(data);
    recorder.onstop = () => {
      clearInterval(timer);
      for (const track of stream.getTracks()) track.stop();
      // The server plays only types without parameters.
      const [type] = (mimeType ?? parts[0]?.type ?? "").split(";");
      const name = `voice.${type === "audio/mp4" ? "m4a" : type.split("/")[1]}`;
      resolve({ blob: new Blob(parts, { type }), name, type, duration_ms: elapsed() });
    };
  });
  return { stop: () => recorder.stop(), finished };
}

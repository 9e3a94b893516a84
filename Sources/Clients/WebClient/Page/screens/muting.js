// Mutes a chat for a while. The end is a time of the cluster, whatever the device's clock says.
import { fillIfChanged } from "../page/elements.js";
import { actionButton } from "../page/forms.js";
import { t } from "../page/texts.js";
import { dateAndTime } from "../page/times.js";
import { optionContent } from "./option-rows.js";
import { openMenu } from "./popup.js";

const MUTED_FOR_GOOD = Date.UTC(2200, 0);
const MUTE_HOUR_MILLISECONDS = 3_600_000;
/** Other apps choose other distant times to mute a chat for good. */
const SHOWN_MUTE_MILLISECONDS_MAXIMUM = 10 * 365 * 24 * MUTE_HOUR_MILLISECONDS;

/**
 * Unmutes a muted chat. For any other, it opens the choice of durations at `point`.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {string} chat
 * @param {import("../page/presses.js").Point} point
 * @returns {import("./popup.js").MenuItem}
 */
export function muteItem(client, chat, point) {
  /** @param {number} muted_until */
  const save = (muted_until) => client.chats.changeSettings(chat, { muted_until });
  if (client.chats.isMuted(chat)) return { icon: "bell", label: t("Unmute"), run: () => save(0) };
  /** @param {number} hours */
  const muteFor = (hours) => () => save(Math.round(client.time) + hours * MUTE_HOUR_MILLISECONDS);
  const durations = [
    { icon: "waiting", label: t("For 1 hour"), run: muteFor(1) },
    { icon: "waiting", label: t("For 8 hours"), run: muteFor(8) },
    { icon: "waiting", label: t("For 1 week"), run: muteFor(7 * 24) },
    { icon: "muted", label: t("Until I unmute it"), run: () => save(MUTED_FOR_GOOD) },
  ];
  return { icon: "muted", label: t("Mute"), run: () => openMenu(t("Mute"), point, durations) };
}

/**
 * The row for the details. It stays the same button, and so keeps the focus.
 *
 * @param {import("../client.js").RookeryClient} client
 * @param {string} chat
 */
export function muteRow(client, chat) {
  const node = actionButton([], run, "row.option");
  let timer = 0;

  /** @returns {unknown} */
  function run() {
    const { x, width, bottom } = node.getBoundingClientRect();
    return muteItem(client, chat, { x: x + width / 2, y: bottom }).run();
  }

  function draw() {
    const until = client.chats.get(chat)?.muted_until ?? 0;
    const left = until - client.time;
    const ends = left > 0 && left < SHOWN_MUTE_MILLISECONDS_MAXIMUM;
    const detail = ends && t("Muted until {time}", { time: dateAndTime(until) });
    const [name, label] = left > 0 ? ["bell", t("Unmute")] : ["muted", t("Mute")];
    fillIfChanged(node, [label, detail], () => optionContent(name, label, detail));
    clearTimeout(timer);
    const redraw = () => node.isConnected && draw();
    if (ends) timer = setTimeout(redraw, Math.min(left, MUTE_HOUR_MILLISECONDS));
  }

  return { node, draw };
}

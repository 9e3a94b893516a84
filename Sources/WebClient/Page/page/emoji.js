import { element, fill } from "./elements.js";
import { button } from "./forms.js";
import { iconButton } from "./icons.js";

export const COMMON_EMOJI =
  "😀 😂 😊 😉 😍 😎 🤔 😅 😮 😢 😴 🙈 👍 👎 👋 👏 🙏 💪 ❤️ 🎉 🔥 ✅ 👀 ☕".split(" ");

/** A button, and the panel of common emoji that it opens. */
export function emojiPicker(insert) {
  const panel = element("div.emoji", { role: "group", "aria-label": "Emoji", onkeydown });
  const onclick = () => setOpen(!panel.firstChild);
  const opener = iconButton("emoji", "Emoji", { "aria-expanded": "false", onclick });

  function setOpen(isOpen) {
    opener.ariaExpanded = `${isOpen}`;
    fill(panel, isOpen && COMMON_EMOJI.map((emoji) => button(emoji, () => choose(emoji), "icon")));
    panel.firstChild?.focus();
  }

  function choose(emoji) {
    insert(emoji);
    setOpen(false);
  }

  function onkeydown(event) {
    if (event.key !== "Escape") return;
    event.preventDefault();
    opener.focus();
    setOpen(false);
  }

  return [opener, panel];
}

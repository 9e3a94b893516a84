export const TYPING_PAUSE_MILLISECONDS = 200;

/** Whether one of the texts contains `part`, whatever the case and accents. */
export function includesText(texts, part) {
  const folded = (text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
  return texts.some((text) => text && folded(text).includes(folded(part)));
}

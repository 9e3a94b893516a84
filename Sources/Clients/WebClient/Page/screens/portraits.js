import { avatar } from "../page/avatars.js";
import { element, fill } from "../page/elements.js";
import { actionButton, attempt, button } from "../page/forms.js";
import { t } from "../page/texts.js";
import { fileInput, uploadRefusals } from "../page/uploads.js";

const AVATAR_PIXELS = 256;

/** Changes the picture of a user or a group. `save(id)` stores it, and `look()` follows. */
export function pictureChoice(client, look, save) {
  const preview = element("span");
  const choose = button(t("Choose picture"), () => input.click());
  const remove = actionButton(t("Remove picture"), () => set("").then(() => choose.focus()));
  const input = fileInput({ accept: "image/*" }, ([file]) => {
    const words = { ...uploadRefusals(client), unreadable: t("This is not a picture.") };
    const upload = async () => client.attachments.upload(await squareOf(file));
    attempt(choose, async () => set((await upload()).id), words);
  });

  async function set(id) {
    await save(id);
    draw();
  }

  function draw() {
    fill(preview, avatar(look()));
    remove.hidden = !look().picture;
  }

  draw();
  return element("div.stack", element("div.buttons.portrait", preview, choose, remove, input));
}

/** The middle of a picture, scaled down. */
async function squareOf(file) {
  const bitmap = await createImageBitmap(file).catch(({ message }) => {
    throw Object.assign(new Error(message), { code: "unreadable" });
  });
  const scale = AVATAR_PIXELS / Math.min(bitmap.width, bitmap.height);
  const [width, height] = [bitmap.width * scale, bitmap.height * scale];
  const canvas = new OffscreenCanvas(AVATAR_PIXELS, AVATAR_PIXELS);
  const pen = canvas.getContext("2d");
  Object.assign(pen, { fillStyle: "white", imageSmoothingQuality: "high" });
  pen.fillRect(0, 0, AVATAR_PIXELS, AVATAR_PIXELS);
  pen.drawImage(bitmap, (AVATAR_PIXELS - width) / 2, (AVATAR_PIXELS - height) / 2, width, height);
  bitmap.close();
  return canvas.convertToBlob({ type: "image/jpeg" });
}

// The dialog in which admins change a group.
import { chatLook } from "../page/avatars.js";
import { element } from "../page/elements.js";
import { field, form, loading } from "../page/forms.js";
import { t } from "../page/texts.js";
import { duration } from "../page/times.js";
import { choiceField } from "./controls.js";
import { openDialog } from "./modals.js";
import { pictureChoice } from "./portraits.js";

const SLOW_MODE_SECONDS = [0, 10, 30, 60, 300, 900, 3600];
const postingChoices = () => [
  ["all", t("Everybody")],
  ["admins", t("Only admins")],
];

/**
 * @param {import("../client.js").RookeryClient} client
 * @param {string} chat
 */
export function openGroupEditor(client, chat) {
  const opened = client.chats.get(chat);
  // The dialog stays open if the user loses the group.
  const row = () => client.chats.get(chat) ?? opened;
  async function controls() {
    const properties = await client.properties.fetch(chat);
    const before = { ...properties, title: row().title ?? "" };
    const content = groupForm(before, async (changes) => {
      if (Object.keys(changes).length > 0) await client.groups.change(chat, changes);
      dialog.close();
    });
    requestAnimationFrame(() => content.elements.title.focus());
    return [pictureChoice(client, () => chatLook(client, row()), save), content];
  }
  /** @param {string} id */
  async function save(id) {
    await client.groups.change(chat, { avatar: id });
    await client.chats.refresh(chat);
  }
  const dialog = openDialog(t("Edit group"), loading(controls));
}

/**
 * Saves only what the user has changed, so that the changes of other admins stay.
 *
 * @param {{title: string, about: string, post: string, slow_s: number}} group
 * @param {(changes: object) => Promise<void>} save
 */
function groupForm({ title, about, post, slow_s }, save) {
  /** @param {number} seconds */
  const pace = (seconds) => [
    seconds,
    seconds ? t("{duration} between messages", { duration: duration(seconds) }) : t("Off"),
  ];
  const paces = [...new Set([...SLOW_MODE_SECONDS, slow_s])].sort((left, right) => left - right);
  /** @param {Record<string, string>} values */
  const submit = (values) => {
    const changed = Object.entries(values).filter(([name, value]) => value !== before[name]);
    /** @param {[string, string]} change */
    const typed = ([name, value]) => [name, name === "slow_s" ? Number(value) : value.trim()];
    return save(Object.fromEntries(changed.map(typed)));
  };
  const node = form(
    { submit },
    field(t("Title"), { name: "title", value: title, autocomplete: "off", dir: "auto" }),
    field(t("Description"), { name: "about", rows: 3, dir: "auto" }, "textarea", about),
    choiceField(t("Who may write"), { name: "post" }, postingChoices(), post),
    choiceField(t("Slow mode"), { name: "slow_s" }, paces.map(pace), slow_s),
    element("div.buttons", element("button.primary", t("Save"))),
  );
  const before = Object.fromEntries(new FormData(node));
  return node;
}

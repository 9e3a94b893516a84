// Who may write in a group, and the dialog in which admins change the group.
import { chatLook } from "./avatars.js";
import { openDialog } from "./dialogs.js";
import { element } from "./elements.js";
import { choiceField, field, form, loading } from "./forms.js";
import { pictureChoice } from "./portraits.js";
import { dateAndTime, duration } from "./times.js";

const SLOW_MODE_SECONDS = [0, 10, 30, 60, 300, 900, 3600];
const POSTING_CHOICES = [
  ["all", "Everybody"],
  ["admins", "Only admins"],
];

export function isAdminOf(client, chat) {
  return ["admin", "owner"].includes(client.chats.get(chat)?.role);
}

/** The rules of a group that differ from the defaults, as sentences. */
export function describeRules({ post, slow_s }) {
  return [
    post === "admins" && "Only admins can write here.",
    slow_s > 0 && `Slow mode: ${duration(slow_s)} between messages.`,
  ].filter(Boolean);
}

/** What limits the user's own writing: `{text, isBlocked}`. */
export function writingLimit(client, chat, silencedUntil) {
  if (silencedUntil > client.time) {
    return { text: `You are silenced until ${dateAndTime(silencedUntil)}.`, isBlocked: true };
  }
  const properties = client.properties.get(chat);
  if (isAdminOf(client, chat)) return {};
  return { text: describeRules(properties)[0], isBlocked: properties.post === "admins" };
}

export function openGroupEditor(client, chat) {
  async function controls() {
    const properties = await client.properties.fetch(chat);
    const before = { ...properties, title: client.chats.get(chat)?.title ?? "" };
    const content = groupForm(before, async (changes) => {
      if (Object.keys(changes).length > 0) await client.groups.change(chat, changes);
      dialog.close();
    });
    requestAnimationFrame(() => content.elements.title.focus());
    return [pictureChoice(client, () => chatLook(client, client.chats.get(chat)), save), content];
  }
  async function save(id) {
    await client.groups.change(chat, { avatar: id });
    await client.chats.refresh(chat);
  }
  const dialog = openDialog("Edit group", loading(controls));
}

/** Saves only what the user has changed, so that the changes of other admins stay. */
function groupForm({ title, about, post, slow_s }, save) {
  const pace = (seconds) => [seconds, seconds ? `${duration(seconds)} between messages` : "Off"];
  const paces = [...new Set([...SLOW_MODE_SECONDS, slow_s])].sort((left, right) => left - right);
  const submit = (values) => {
    const changed = Object.entries(values).filter(([name, value]) => value !== before[name]);
    const typed = ([name, value]) => [name, name === "slow_s" ? Number(value) : value.trim()];
    return save(Object.fromEntries(changed.map(typed)));
  };
  const node = form(
    { submit },
    field("Title", { name: "title", value: title, autocomplete: "off", dir: "auto" }),
    field("Description", { name: "about", rows: 3, dir: "auto" }, "textarea", about),
    choiceField("Who may write", { name: "post" }, POSTING_CHOICES, post),
    choiceField("Slow mode", { name: "slow_s" }, paces.map(pace), slow_s),
    element("div.buttons", element("button.primary", "Save")),
  );
  const before = Object.fromEntries(new FormData(node));
  return node;
}

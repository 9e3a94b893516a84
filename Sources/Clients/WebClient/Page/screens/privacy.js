// The settings that say who reaches and sees the user, and what the server keeps of hers.
import { element } from "../page/elements.js";
import { actionButton, attempt, field, form } from "../page/forms.js";
import { loading } from "../page/forms.js";
import { fileSize, isolated } from "../page/names.js";
import { t } from "../page/texts.js";
import { calendarDate } from "../page/times.js";
import { choiceField, dangerButton, toggle } from "./controls.js";
import { confirmAction, openDialog } from "./modals.js";
import { withProof } from "./proof.js";

const reachChoices = () => [
  ["everybody", t("Everybody, as a request")],
  ["friends", t("Only friends")],
];
const presenceChoices = () => [
  ["contacts", t("Friends and accepted direct chats")],
  ["friends", t("Only friends")],
  ["nobody", t("Nobody")],
];

/** @param {import("../client.js").RookeryClient} client */
export async function privacyControls(client) {
  const stored = await client.people.choices();

  /**
   * A list that saves its choice at once, and goes back if that fails.
   *
   * @param {string} label
   * @param {"reach" | "presence"} name
   * @param {string[][]} choices
   */
  function choice(label, name, choices) {
    const node = choiceField(label, { name }, choices, stored[name]);
    const select = node.querySelector("select");
    // The arrow keys can choose again while a choice is being saved.
    async function save() {
      while (select.value !== stored[name]) {
        const { value } = select;
        await client.people.choose({ [name]: value });
        stored[name] = value;
      }
    }
    select.onchange = async () => {
      if (!select.ariaBusy && !(await attempt(select, save))) select.value = stored[name];
    };
    return node;
  }

  /** @param {boolean} directory */
  const setListed = (directory) => client.people.choose({ directory });
  const listing = t("List me in the directory, if this server has one");
  return [
    choice(t("Who may start a chat with me or add me"), "reach", reachChoices()),
    choice(t("Who sees when I am online"), "presence", presenceChoices()),
    toggle(listing, stored.directory, setListed, "search"),
  ];
}

/**
 * @typedef {object} Upload
 * @property {string} attachment
 * @property {string} name
 * @property {number} size
 * @property {number} time
 * @property {number} [offset] Only while it is unfinished.
 */

/** @param {import("../client.js").RookeryClient} client */
export function openUploads(client) {
  const total = element("p", { role: "status", tabindex: -1 });

  /** @param {{bytes: number}} page Its `bytes` count small files as larger than they are. */
  function drawTotal({ bytes }) {
    const use = t("Your files take {size}.", { size: fileSize(bytes) });
    total.textContent = bytes > 0 ? use : t("You have no files.");
  }

  /** @param {Upload} upload */
  function row({ attachment, name, size, time, offset }) {
    async function erase() {
      await client.attachments.delete(attachment);
      line.remove();
      drawTotal(await client.attachments.list());
      // The confirmation has the focus until it closes.
      setTimeout(() => total.focus());
    }
    const shown = isolated(name);
    const facts = [fileSize(size), calendarDate(time), offset !== undefined && t("unfinished")];
    const consequence = t("Nobody can open {name} any more.", { name: shown });
    const control = dangerButton(t("Delete"), consequence, erase);
    control.ariaLabel = t("Delete {name}", { name: shown });
    const detail = element("small.line", facts.filter(Boolean).join(" · "));
    const lines = element("span.lines", element("b.line", shown), detail);
    const line = element("div.row", lines, control);
    return line;
  }

  /**
   * @param {string} [cursor]
   * @returns {Promise<HTMLElement[]>}
   */
  async function rows(cursor) {
    const page = await client.attachments.list(cursor);
    drawTotal(page);
    const more = actionButton(t("Show more"), async () => {
      more.replaceWith(...(await rows(page.cursor)));
      total.focus({ preventScroll: true });
    });
    return [...page.attachments.map(row), ...(page.done ? [] : [more])];
  }

  openDialog(t("Your uploads"), total, loading(() => rows()));
}

/** @param {import("../client.js").RookeryClient} client */
export async function openAccountDeletion(client) {
  const consequence = t("You leave all groups and cannot log in again. Your messages remain.");
  if ((await client.account.fetch()).password === false) {
    const erase = () => withProof(client, () => client.deleteAccount());
    return confirmAction(t("Delete account"), consequence, erase);
  }
  /** @param {{password: string, otp?: string}} values */
  const submit = ({ password, otp }) => client.deleteAccount(password, otp);
  const wrong = t("This is not your password.");
  const words = { wrong_credentials: wrong, invalid_field: wrong };
  const secret = { name: "password", type: "password", autocomplete: "current-password" };
  const content = form(
    { submit, words, fieldOf: { wrong_credentials: "password" } },
    element("p", consequence),
    field(t("Password"), { ...secret, required: true, autofocus: true }),
    element("div.buttons", element("button.plain.danger", t("Delete account"))),
  );
  openDialog(t("Delete account?"), content);
}

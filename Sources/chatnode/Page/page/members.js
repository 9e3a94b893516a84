import { userCard, userLook } from "./avatars.js";
import { closeDialogs, dangerButton, openDialog } from "./dialogs.js";
import { element, fillIfChanged } from "./elements.js";
import { actionButton, button, problem, section } from "./forms.js";
import { messageButton } from "./friends.js";
import { fullName } from "./names.js";
import { peoplePicker } from "./picker.js";
import { explain } from "./refusals.js";

const MEMBER_ROWS_STEP = 100;

/** The members of the open group, and the controls that change them. */
export class Members {
  node = element("div", { tabindex: -1 });
  #client;
  #chat;
  #changed;
  #list = [];
  #version = null;
  #error = null;
  #shownCount = MEMBER_ROWS_STEP;

  constructor(client, chat, changed) {
    this.#client = client;
    this.#chat = chat;
    this.#changed = changed;
  }

  get others() {
    return this.#list.map(({ user }) => user).filter((user) => user !== this.#client.user);
  }

  get isAdmin() {
    return ["admin", "owner"].includes(this.#ownRole);
  }

  /** Fetches the members when the chat's row names a new version, and in each new session. */
  async follow(row) {
    const version = `${row.members_version} ${this.#client.session?.session}`;
    if (row.kind !== "group" || version === this.#version) return;
    this.#version = version;
    try {
      this.#list = await this.#client.chats.members(this.#chat);
      this.#error = null;
    } catch (error) {
      this.#error = error;
    }
    this.#changed();
  }

  draw() {
    const shown = this.#list.slice(0, this.#shownCount);
    const looks = shown.map(({ user }) => userLook(this.#client, user));
    const showMore = () => {
      this.#shownCount += MEMBER_ROWS_STEP;
      this.draw();
    };
    fillIfChanged(this.node, [shown, looks, this.#ownRole, this.#error], () =>
      section(
        "Members",
        this.#error && problem(explain(this.#error)),
        element("div", shown.map((member) => this.#row(member))),
        shown.length < this.#list.length && button("Show more", showMore),
        this.isAdmin && element("div.buttons", button("Add people", () => this.#openAddition())),
      ),
    );
  }

  get #ownRole() {
    return this.#client.chats.get(this.#chat)?.role;
  }

  #row(member) {
    const content = userCard(this.#client, member.user, member.role !== "member" && member.role);
    if (member.user === this.#client.user) return element("div.row", content);
    return button(content, () => this.#openMember(member), "row");
  }

  #openAddition() {
    const choose = (user) => this.#client.chats.setMember(this.#chat, user).then(closeDialogs);
    const options = { label: "Name", choose, excluded: () => this.others };
    openDialog("Add people", peoplePicker(this.#client, options));
  }

  #openMember({ user, role }) {
    const { chats } = this.#client;
    const assign = (next) => () => chats.setMember(this.#chat, user, next).then(closeDialogs);
    const remove = () => chats.removeMember(this.#chat, user).then(closeDialogs);
    const isOwner = this.#ownRole === "owner";
    const mayRemove = isOwner || (this.isAdmin && role === "member");
    const otherRole = role === "admin" ? "member" : "admin";
    const buttons = element(
      "div.buttons",
      messageButton(this.#client, user),
      isOwner && actionButton(`Make ${otherRole}`, assign(otherRole)),
      isOwner && dangerButton("Make owner", "You become an admin.", assign("owner")),
      mayRemove && actionButton("Remove from group", remove, "plain.danger"),
    );
    openDialog(fullName(this.#client, user), buttons);
  }
}

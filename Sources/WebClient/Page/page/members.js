import { userCard, userLook } from "./avatars.js";
import { closeDialogs, dangerButton, openDialog } from "./dialogs.js";
import { element, fillIfChanged } from "./elements.js";
import { actionButton, button, choiceField, form, problem, section } from "./forms.js";
import { messageButton } from "./friends.js";
import { fullName } from "./names.js";
import { peoplePicker } from "./picker.js";
import { explain } from "./refusals.js";
import { reportButton } from "./reports.js";
import { isAdminOf } from "./rules.js";
import { dateAndTime, duration } from "./times.js";

const MEMBER_ROWS_STEP = 100;
const SILENCE_SECONDS = [600, 3600, 86_400, 604_800];
/** Browsers run a timer at once if it is set for more than 24 days. */
const SILENCE_TIMER_MILLISECONDS_MAXIMUM = 86_400_000;

/** The members of the open group, and the controls that change them. */
export class Members {
  node = element("div", { tabindex: -1 });
  #client;
  #chat;
  #changed;
  #list = [];
  #version = null;
  #error = null;
  #silenceTimer;
  #isClosed = false;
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
    return isAdminOf(this.#client, this.#chat);
  }

  /** The time until which the user cannot write, if there is one. */
  get ownSilence() {
    return this.#list.find(({ user }) => user === this.#client.user)?.silenced_until;
  }

  /** Fetches the members when the chat's row names a new version, and in each new session. */
  async follow(row) {
    const version = `${row.members_version} ${this.#client.session?.session}`;
    if (row.kind !== "group" || version === this.#version) return;
    this.#version = version;
    try {
      const list = await this.#client.chats.members(this.#chat);
      if (version !== this.#version) return;
      this.#list = list;
      this.#error = null;
    } catch (error) {
      this.#error = error;
    }
    this.#followSilences();
  }

  close() {
    this.#isClosed = true;
    clearTimeout(this.#silenceTimer);
  }

  draw() {
    const shown = this.#list.slice(0, this.#shownCount);
    const looks = shown.map(({ user }) => userLook(this.#client, user));
    const showMore = () => {
      this.#shownCount += MEMBER_ROWS_STEP;
      this.draw();
    };
    const silences = shown.map((member) => this.#isSilenced(member));
    fillIfChanged(this.node, [shown, looks, silences, this.#ownRole, this.#error], () =>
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

  #isSilenced(member) {
    return member.silenced_until > this.#client.time;
  }

  /** Reports a change now, and again when the next silence ends. */
  #followSilences() {
    clearTimeout(this.#silenceTimer);
    if (this.#isClosed) return;
    const silenced = this.#list.filter((member) => this.#isSilenced(member));
    const waits = silenced.map((member) => member.silenced_until - this.#client.time);
    const wait = Math.min(...waits, SILENCE_TIMER_MILLISECONDS_MAXIMUM);
    if (waits.length > 0) this.#silenceTimer = setTimeout(() => this.#followSilences(), wait);
    this.#changed();
  }

  #row(member) {
    const role = member.role !== "member" && member.role;
    const remarks = [role, this.#isSilenced(member) && "silenced"].filter(Boolean);
    const content = userCard(this.#client, member.user, remarks.join(" · "));
    if (member.user === this.#client.user) return element("div.row", content);
    return button(content, () => this.#openMember(member), "row");
  }

  #openAddition() {
    const choose = (user) => this.#client.chats.setMember(this.#chat, user).then(closeDialogs);
    const options = { label: "Name", choose, excluded: () => this.others };
    openDialog("Add people", peoplePicker(this.#client, options));
  }

  #openMember(member) {
    const { user, role } = member;
    const { chats, groups } = this.#client;
    const assign = (next) => () => chats.setMember(this.#chat, user, next).then(closeDialogs);
    const remove = () => chats.removeMember(this.#chat, user).then(closeDialogs);
    const ban = () => groups.ban(this.#chat, user).then(closeDialogs);
    const endSilence = () => groups.silence(this.#chat, user, 0).then(closeDialogs);
    const isSilenced = this.#isSilenced(member);
    const isOwner = this.#ownRole === "owner";
    const mayRemove = isOwner || (this.isAdmin && role === "member");
    const mayModerate = mayRemove && this.#client.supports("groups");
    const maySilence = role === "member" && !isSilenced;
    const otherRole = role === "admin" ? "member" : "admin";
    const buttons = element(
      "div.buttons",
      messageButton(this.#client, user),
      isOwner && actionButton(`Make ${otherRole}`, assign(otherRole)),
      isOwner && dangerButton("Make owner", "You become an admin.", assign("owner")),
      mayModerate && maySilence && button("Silence", () => this.#openSilence(user)),
      mayModerate && isSilenced && actionButton("End silence", endSilence),
      mayRemove && actionButton("Remove from group", remove, "plain.danger"),
      mayModerate && dangerButton("Ban", "This person leaves, and no link lets them back.", ban),
      reportButton(this.#client, user),
    );
    const silence = isSilenced && `Silenced until ${dateAndTime(member.silenced_until)}.`;
    openDialog(fullName(this.#client, user), silence && element("p", silence), buttons);
  }

  #openSilence(user) {
    const client = this.#client;
    const submit = ({ seconds }) =>
      client.groups.silence(this.#chat, user, client.time + 1000 * seconds).then(closeDialogs);
    const choices = SILENCE_SECONDS.map((seconds) => [seconds, duration(seconds)]);
    const content = form(
      { submit },
      choiceField("Cannot write for", { name: "seconds", autofocus: true }, choices, 3600),
      element("div.buttons", element("button.primary", "Silence")),
    );
    openDialog(`Silence ${fullName(client, user)}`, content);
  }
}

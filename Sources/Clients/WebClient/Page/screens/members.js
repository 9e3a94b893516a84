import { userCard, userLook } from "../page/avatars.js";
import { closeDialogs } from "../page/dialogs.js";
import { element, fillIfChanged } from "../page/elements.js";
import { button, problem } from "../page/forms.js";
import { explain } from "../page/refusals.js";
import { t } from "../page/texts.js";
import { unlessConfined } from "../page/ways.js";
import { peoplePicker } from "./finder.js";
import { openDialog } from "./modals.js";
import { factRow, optionGroup, optionRow } from "./option-rows.js";
import { openProfile } from "./profile-card.js";

const MEMBER_ROWS_STEP = 100;
const ROLE_ORDER = ["owner", "admin", "member"];

/** The members of the open group. The owner and the admins come first. */
export class Members {
  node = element("div", { tabindex: -1 });
  #client;
  #chat;
  #roster;
  #shownCount = MEMBER_ROWS_STEP;
  #showsUnknown = false;

  constructor(client, chat, roster) {
    this.#client = client;
    this.#chat = chat;
    this.#roster = roster;
  }

  draw() {
    const { list, error, isAdmin } = this.#roster;
    const rank = ({ role }) => ROLE_ORDER.indexOf(role);
    const first = list.toSorted((one, other) => rank(one) - rank(other)).slice(0, this.#shownCount);
    const shown = first.filter(({ user }) => this.#showsUnknown || this.#client.people.get(user));
    const looks = shown.map(({ user }) => userLook(this.#client, user));
    const showMore = () => {
      this.#shownCount += MEMBER_ROWS_STEP;
      this.draw();
    };
    const silences = shown.map((member) => this.#roster.isSilenced(member));
    const addition = () => optionRow("addPerson", t("Add people"), () => this.#openAddition());
    const state = [shown, first.length, list.length, looks, silences, isAdmin, error];
    fillIfChanged(this.node, state, () =>
      optionGroup(
        element("h3", t("Members")),
        error && element("div.row", problem(explain(error))),
        isAdmin && unlessConfined(this.#client, addition()),
        shown.map((member) => this.#row(member)),
        shown.length < first.length && this.#unknownRow(first.length - shown.length),
        first.length < list.length && optionRow("down", t("Show more"), showMore),
      ),
    );
  }

  /** Members without a profile share one row. An admin can unfold it, to remove one of them. */
  #unknownRow(count) {
    const label = t("{count} unknown user|{count} unknown users", { count });
    if (!this.#roster.isAdmin) return factRow("friends", label);
    return optionRow("down", label, () => {
      this.#showsUnknown = true;
      this.draw();
    });
  }

  #row(member) {
    const role = { owner: t("owner"), admin: t("admin") }[member.role];
    const remark = this.#roster.isSilenced(member) && t("silenced");
    const content = [userCard(this.#client, member.user, remark), role && element("small", role)];
    if (member.user === this.#client.user) return element("div.row.member", content);
    const open = () => openProfile(this.#client, member.user, this.#chat, this.#roster.list);
    return button(content, open, "row.member");
  }

  #openAddition() {
    const choose = (user) => this.#client.chats.setMember(this.#chat, user).then(closeDialogs);
    const options = { label: t("Name"), choose, excluded: () => this.#roster.others };
    openDialog(t("Add people"), peoplePicker(this.#client, options));
  }
}

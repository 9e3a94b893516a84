import { chatLook } from "../page/avatars.js";
import { element, fill, fillIfChanged } from "../page/elements.js";
import { iconButton } from "../page/icons.js";
import { describeExpiry, describePresence, partnerOf } from "../page/names.js";
import { goTo } from "../page/routes.js";
import { describeRules, isAdminOf } from "../page/rules.js";
import { addLayer, backToList } from "../page/steps.js";
import { isFeatureHidden } from "../page/surface.js";
import { t } from "../page/texts.js";
import { unlessConfined } from "../page/ways.js";
import { openChatFiles } from "./chat-files.js";
import { toggle } from "./controls.js";
import { openGroupEditor } from "./editor.js";
import { relationRows } from "./friends.js";
import { openInvites } from "./invites.js";
import { openLifetime } from "./lifetime.js";
import { Members } from "./members.js";
import { openBans } from "./moderation.js";
import { muteRow } from "./muting.js";
import { dangerRow, factRow, optionGroup, optionRow } from "./option-rows.js";
import { blockAndReportRows, personFacts, profileHeader } from "./profile-card.js";
import { setMarkedUnread } from "./unread-marks.js";

/** The personal settings of a chat: how to read each from a row, and how to write it. */
const chatSettings = () => [
  {
    icon: "at",
    label: t("Notify only of mentions"),
    kind: "group",
    isOn: (row) => row.notify === "mentions",
    changes: (isOn) => ({ notify: isOn ? "mentions" : "all" }),
  },
  {
    icon: "pinned",
    label: t("Pin to the top"),
    isOn: (row) => row.pinned,
    changes: (pinned) => ({ pinned }),
  },
  {
    icon: "archive",
    label: t("Archive"),
    isOn: (row) => row.archived,
    changes: (archived) => ({ archived, until_message: archived }),
  },
];

/** The third column: who is in the chat, and how the user sees it. */
export class ChatDetails {
  #client;
  #chat;
  #members;
  #mute;
  #profile = element("div");
  #dialogRows = optionGroup();
  #actions = element("div");
  #switches = new Map();
  #layer = { isOpen: () => this.isOpen, close: () => this.toggle() };

  constructor(client, chat, roster, { node, opener }) {
    this.node = node;
    this.opener = opener;
    this.#client = client;
    this.#chat = chat;
    this.#members = new Members(client, chat, roster);
    this.#mute = muteRow(client, chat);
  }

  get isOpen() {
    return !this.node.hidden;
  }

  toggle() {
    if (!this.node.firstChild) this.#build();
    this.node.hidden = this.isOpen;
    this.opener.ariaExpanded = `${this.isOpen}`;
    if (this.isOpen) addLayer(this.#layer);
    this.draw();
    (this.isOpen ? this.node : this.opener).focus();
  }

  draw() {
    if (!this.isOpen) return;
    const row = this.#row;
    const partner = partnerOf(row);
    const properties = this.#client.properties.get(this.#chat);
    this.#drawProfile(partner, properties);
    this.#mute.draw();
    this.#drawDialogRows();
    for (const [setting, { control }] of this.#switches) {
      if (!control.ariaBusy) control.checked = setting.isOn(row);
    }
    if (!partner) this.#members.draw();
    const relation = this.#client.contacts.relation(partner);
    const state = [relation, properties.deletable];
    fillIfChanged(this.#actions, state, () => this.#actionRows(partner, properties));
  }

  #drawProfile(partner, properties) {
    const [client, row] = [this.#client, this.#row];
    const look = chatLook(client, row);
    const size = t("{count} member|{count} members", { count: row.members_count ?? 1 });
    const subtitle = partner ? describePresence(client, partner) : size;
    const about = partner ? client.people.get(partner) : properties.about;
    const [rules, expiry] = [describeRules(properties), describeExpiry(row)];
    fillIfChanged(this.#profile, [look, subtitle, about, rules, expiry], () => [
      profileHeader(look, subtitle),
      optionGroup(
        partner ? personFacts(client, partner) : factRow("info", about, t("Description")),
        rules.map((rule) => factRow("shield", rule)),
        factRow("timer", expiry),
      ),
    ]);
  }

  #drawDialogRows() {
    const [client, chat] = [this.#client, this.#chat];
    const isAdmin = isAdminOf(client, chat);
    const entry = (name, label, open) => optionRow(name, label, () => open(client, chat));
    fillIfChanged(this.#dialogRows, isAdmin, () => [
      !this.#row.sealed && entry("clip", t("Pictures and files"), openChatFiles),
      isAdmin && entry("pen", t("Edit group"), openGroupEditor),
      isAdmin && !isFeatureHidden(this.node, "links") &&
        unlessConfined(client, entry("link", t("Invite links"), openInvites)),
      isAdmin && entry("lock", t("Bans"), openBans),
      (isAdmin || partnerOf(this.#row)) && entry("timer", t("Disappearing messages"), openLifetime),
    ]);
  }

  get #row() {
    return this.#client.chats.get(this.#chat);
  }

  #change(settings) {
    return this.#client.chats.changeSettings(this.#chat, settings);
  }

  #build() {
    for (const setting of chatSettings()) {
      if (setting.kind && setting.kind !== this.#row.kind) continue;
      const change = (isOn) => this.#change(setting.changes(isOn));
      this.#switches.set(setting, toggle(setting.label, false, change, setting.icon));
    }
    const close = iconButton("close", t("Close"), { onclick: () => this.toggle() });
    const remind = () => setMarkedUnread(this.#client, this.#chat, true).then(backToList);
    const reminder = optionRow("unread", t("Mark as unread"), remind);
    const settings = optionGroup(this.#mute.node, [...this.#switches.values()], reminder);
    const parts = [this.#profile, settings, this.#dialogRows, this.#members.node];
    this.node.classList.add("grouped");
    fill(
      this.node,
      element("header", element("h2.line", t("About this chat")), close),
      element("div.sheet", parts, this.#actions),
    );
  }

  #actionRows(partner, { deletable }) {
    const { chats, user } = this.#client;
    const hide = () => this.#change({ hidden_through: this.#row?.head });
    const leave = () => chats.removeMember(this.#chat, user).then(() => goTo());
    const hiding = t("The messages disappear for you. Others keep them.");
    const erase = () => chats.delete(this.#chat).then(() => goTo());
    const erasing = t("The group and all its messages disappear for everybody, for good.");
    const leaving = t("Only an admin can let you in again.");
    return [
      optionGroup(partner && relationRows(this.#client, partner)),
      optionGroup(
        dangerRow("eraser", t("Clear history"), hide, hiding),
        partner && blockAndReportRows(this.#client, partner),
        !partner && !isFeatureHidden(this.node, "leave") &&
          dangerRow("leave", t("Leave group"), leave, leaving),
        deletable && dangerRow("bin", t("Delete group"), erase, erasing),
      ),
    ];
  }
}

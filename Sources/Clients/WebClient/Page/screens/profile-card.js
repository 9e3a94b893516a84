// The card of a person. The details of a direct chat show the same parts.
import { avatar, botMark, userLook } from "../page/avatars.js";
import { element, fillIfChanged, listen } from "../page/elements.js";
import { describePresence, fullName, handleOf, partnerOf } from "../page/names.js";
import { Roster } from "../page/roster.js";
import { goTo } from "../page/routes.js";
import { t } from "../page/texts.js";
import { unlessConfined } from "../page/ways.js";
import { blockConsequence, blockUser } from "./consent.js";
import { relationRows } from "./friends.js";
import { memberRows } from "./member-actions.js";
import { openDialog } from "./modals.js";
import { dangerRow, factRow, optionGroup, optionRow } from "./option-rows.js";
import { reachRefusals } from "./reach.js";
import { openReport } from "./reports.js";

/** @typedef {import("../client.js").RookeryClient} CardClient */

/** @type {(look: any, subtitle: string) => HTMLElement} */
export function profileHeader(look, subtitle) {
  const name = element("b", { dir: "auto" }, look.name);
  const second = subtitle && element(look.isOnline ? "small.present" : "small", subtitle);
  return element("div.profile", avatar(look), name, look.isBot && botMark(), second);
}

/** @type {(client: CardClient, user: string) => unknown[]} */
export function personFacts(client, user) {
  const { about, status } = client.people.get(user) ?? {};
  return [
    factRow("at", handleOf(client, user), t("Account")),
    factRow("emoji", status?.text, t("Status")),
    factRow("info", about, t("About")),
  ];
}

/** @type {(client: CardClient, user: string) => unknown[]} */
export function blockAndReportRows(client, user) {
  const report = () => openReport(client, fullName(client, user), { user });
  const isBlocked = client.contacts.relation(user) === "blocked";
  return [
    !isBlocked && dangerRow("ban", t("Block"), () => blockUser(client, user), blockConsequence()),
    dangerRow("flag", t("Report"), report),
  ];
}

/** @type {(client: CardClient, user: string) => HTMLElement | undefined} */
function directChatRow(client, user) {
  // The refusal would blame the other person for the user's own block.
  if (client.contacts.relation(user) === "blocked") return undefined;
  const open = async () => goTo(await client.chats.openDirect(user));
  const row = optionRow("chat", t("Send a message"), open, reachRefusals());
  const partners = (client.chats.list() ?? []).map(partnerOf);
  return partners.includes(user) ? row : unlessConfined(client, row);
}

/**
 * @param {CardClient} client
 * @param {string} user
 * @param {string} chat Its admins also get their actions on this member.
 * @param {Roster["list"]} members Those already known, so that no rows move while they load.
 */
export function openProfile(client, user, chat, members = []) {
  const roster = Object.assign(new Roster(client, chat, draw), { list: members });
  const [facts, actions] = [element("div"), element("div", { tabindex: -1 })];

  function draw() {
    const [row, profile] = [client.chats.get(chat), client.people.get(user)];
    const [look, presence] = [userLook(client, user), describePresence(client, user)];
    fillIfChanged(facts, [look, presence, profile], () => [
      profileHeader(look, presence),
      optionGroup(personFacts(client, user)),
    ]);
    if (roster.isAdmin) roster.follow(row);
    const member = roster.list.find((other) => other.user === user);
    const hasActions = user !== client.user && !profile?.deleted;
    const rights = [row?.role, member, member && roster.isSilenced(member)];
    fillIfChanged(actions, [hasActions, client.contacts.relation(user), rights], () => {
      return hasActions && [
        optionGroup(directChatRow(client, user), relationRows(client, user)),
        optionGroup(member && memberRows(client, chat, member)),
        optionGroup(blockAndReportRows(client, user)),
      ];
    });
  }

  const stop = listen(client, ["people", "presence", "contacts", "chats"], draw);
  client.people.outdate([user]);
  draw();
  const dialog = openDialog(fullName(client, user), facts, actions);
  dialog.classList.add("narrow", "person", "grouped");
  dialog.addEventListener("close", () => {
    stop();
    roster.close();
  });
}

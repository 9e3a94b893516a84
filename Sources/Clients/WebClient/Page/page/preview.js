// The content of one row of the chat list.
import { avatar, chatLook, nameLine } from "./avatars.js";
import { countBadge, countBadges, shownCounts } from "./counts.js";
import { element, fillIfChanged, setClasses } from "./elements.js";
import { deliveryIcon, icon } from "./icons.js";
import { describeEntry, describeTyping, fullName } from "./names.js";
import { describeExpiry } from "./names.js";
import { isMarkedUnread } from "./reminders.js";
import { t } from "./texts.js";
import { briefTime } from "./times.js";
import { messageExcerpt } from "./words.js";

/** A text after a lead such as "Mara: ". It has its own direction, so it is cut at its end. */
export function excerptLine(selector, lead, text) {
  const words = element("span.line", { dir: "auto" }, text);
  return element(`${selector}.excerpt`, lead && element("span.line", lead), words);
}

export function drawPreview(node, client, row, { isOpen }) {
  const { pinned } = row;
  const counts = shownCounts(row);
  const look = chatLook(client, row);
  const time = row.last && briefTime(client.chats.time(row.chat));
  const muted = client.chats.isMuted(row.chat);
  const { lead, text, style = "quiet", delivery } = latestActivity(client, row, { isOpen });
  const isMarked = !counts.count && isMarkedUnread(client, row.chat);
  setClasses(node, { unread: counts.count || isMarked, muted });
  const expiry = describeExpiry(row);
  const marks = [delivery, counts, isMarked, pinned, muted, expiry, row.sealed];
  fillIfChanged(node, [look, time, lead, text, style, marks], () => [
    avatar(look),
    nameLine("b.name", look),
    element("time", time),
    excerptLine(`span.preview.${style}`, lead, text),
    element(
      "span.marks",
      row.sealed && icon("lock"),
      expiry && icon("timer", expiry),
      muted && icon("muted", t("muted")),
      pinned && icon("pinned", t("pinned")),
      delivery && deliveryIcon(delivery),
      isMarked && countBadge("reminder", t("marked as unread")),
      countBadges(counts),
    ),
  ]);
}

function latestActivity(client, row, { isOpen }) {
  if (row.request && row.kind === "group") {
    return { text: t("{name} added you", { name: fullName(client, row.requested_by) }) };
  }
  if (row.sealed) return { text: t("Encrypted: needs an app") };
  const typing = describeTyping(client, row);
  if (typing) return { text: typing, style: "typing" };
  const places = [row.chat, ...client.drafts.threads(row.chat).map((seq) => `${row.chat}/${seq}`)];
  const drafts = places.map((place) => client.drafts.get(place).slice(0, 200).trim());
  const draft = !isOpen && drafts.find(Boolean);
  if (draft) return { lead: t("Draft: {text}", { text: "" }), text: draft, style: "danger" };
  const unsent = client.outbox.list(row.chat).at(-1);
  const text = unsent && messageExcerpt(client, unsent.content);
  if (unsent?.error) return { lead: t("Not sent: {text}", { text: "" }), text, style: "danger" };
  if (unsent) return { lead: `${t("You")}: `, text, delivery: "waiting" };
  // A row with `preview` has messages that do not concern the user, and perhaps changes of them.
  const isForOthers = row.preview && (row.last?.kind === "message" || row.last?.target);
  const last = client.chats.preview(row.chat) ?? (isForOthers ? undefined : row.last);
  // This may be the edit of a message that the user has cleared, or cannot read.
  const isHidden = last?.target <= row.hidden_through || (last?.kind === "edit" && !last.text);
  if (!last || last.seq <= row.hidden_through || isHidden) return { text: "" };
  const isOwn = last.kind === "message" && last.from === client.user && !last.deleted;
  const lead = describeEntry(client, last, "");
  if (last.kind !== "message" && last.kind !== "edit") return { text: lead };
  const delivery = isOwn && client.receipts.state(last);
  return { lead, text: messageExcerpt(client, last), delivery };
}

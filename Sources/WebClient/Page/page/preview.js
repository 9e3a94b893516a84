// The content of one row of the chat list.
import { avatar, chatLook, nameLine } from "./avatars.js";
import { element, fillIfChanged, setClasses } from "./elements.js";
import { deliveryIcon, icon } from "./icons.js";
import { describeEntry, describeTyping, fullName, messageExcerpt } from "./names.js";
import { describeExpiry } from "./names.js";
import { isMarkedUnread } from "./reminders.js";
import { t } from "./texts.js";
import { briefTime } from "./times.js";

export function drawPreview(node, client, row, { isOpen }) {
  const { unread, mentions, pinned } = row;
  const look = chatLook(client, row);
  const time = row.last && briefTime(client.chats.time(row.chat));
  const muted = client.chats.isMuted(row.chat);
  const { text, style = "quiet", delivery } = latestActivity(client, row, { isOpen });
  const badge = (label) => ({ role: "img", "aria-label": label, title: label });
  const isMarked = unread === 0 && isMarkedUnread(row.chat);
  setClasses(node, { unread: unread || isMarked, muted });
  const expiry = describeExpiry(row);
  const marks = [delivery, unread, isMarked, mentions, pinned, muted, expiry, row.sealed];
  fillIfChanged(node, [look, time, text, style, marks], () => [
    avatar(look),
    nameLine("b.name", look),
    element("time", time),
    element(`span.preview.line.${style}`, { dir: document.dir === "rtl" && "auto" }, text),
    element(
      "span.marks",
      row.sealed && icon("lock"),
      expiry && icon("timer", expiry),
      muted && icon("muted", t("muted")),
      pinned && icon("pinned", t("pinned")),
      delivery && deliveryIcon(delivery),
      isMarked && element("span.count.reminder", badge(t("marked as unread"))),
      mentions > 0 && element("span.count.mentions", badge(t("mentions you")), "@"),
      unread > 0 &&
        element("span.count.messages", badge(t("{count} unread", { count: unread })), `${unread}`),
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
  const draft = !isOpen && client.drafts.get(row.chat).slice(0, 200).trim();
  if (draft) return { text: t("Draft: {text}", { text: draft }), style: "danger" };
  const unsent = client.outbox.list(row.chat).at(-1);
  const unsentText = unsent && messageExcerpt(unsent.content);
  if (unsent?.error) return { text: t("Not sent: {text}", { text: unsentText }), style: "danger" };
  if (unsent) return { text: `${t("You")}: ${unsentText}`, delivery: "waiting" };
  const last = client.chats.newestMessage(row.chat) ?? row.last;
  // This may be the edit of a message that the user has cleared, or cannot read.
  const isHidden = last?.target <= row.hidden_through || (last?.kind === "edit" && !last.text);
  if (!last || last.seq <= row.hidden_through || isHidden) return { text: "" };
  const isOwn = last.kind === "message" && last.from === client.user && !last.deleted;
  return { text: describeEntry(client, last), delivery: isOwn && client.receipts.state(last) };
}

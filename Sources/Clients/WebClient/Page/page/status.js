import { element, fillIfChanged, listen } from "./elements.js";
import { button } from "./forms.js";
import { withScreens } from "./loader.js";
import { t } from "./texts.js";

/** A change of node takes less, and nobody needs to know of it. */
const OFFLINE_NOTICE_MILLISECONDS = 3000;

/** The line that says that there is no connection. It is empty otherwise. `signal` ends it. */
export function connectionLine(client, signal) {
  const node = element("p.connection", { role: "status" });
  let isShown = false;
  let timer;

  function draw() {
    const waiting = client.outbox.list().filter((message) => !message.error).length;
    const queue = t(
      "No connection. {count} message will be sent when it is back.|" +
        "No connection. {count} messages will be sent when it is back.",
      { count: waiting },
    );
    const text = isShown && (waiting > 0 ? queue : t("No connection. You can keep writing."));
    fillIfChanged(node, text, () => text);
  }

  function follow() {
    clearTimeout(timer);
    isShown = false;
    draw();
    if (client.isOnline) return;
    timer = setTimeout(() => {
      isShown = true;
      draw();
    }, OFFLINE_NOTICE_MILLISECONDS);
  }

  const subscriptions = [client.on("status", follow), client.on("outbox", draw)];
  for (const stop of subscriptions) signal?.addEventListener("abort", stop);
  follow();
  return node;
}

/** The line for refused messages that have no bubble, because the user has left their chat. */
export function unsentLine(client) {
  const node = element("div.unsent", { "aria-live": "polite" });
  const { chats, outbox } = client;
  const withoutChat = () => outbox.list().filter(({ chat, error }) => error && !chats.get(chat));
  const show = () => withScreens((screens) => screens.openUnsent(client, withoutChat()));

  function draw() {
    const count = chats.isLoaded ? withoutChat().length : 0;
    const text = t("{count} message could not be sent.|{count} messages could not be sent.", {
      count,
    });
    fillIfChanged(node, count, () => count > 0 && [text, " ", button(t("Show"), show, "link")]);
  }

  listen(client, ["chats", "outbox"], draw);
  draw();
  return node;
}

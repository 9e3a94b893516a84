import { element, fillIfChanged } from "./elements.js";
import { counted } from "./names.js";

/** A change of node takes less, and nobody needs to know of it. */
const OFFLINE_NOTICE_MILLISECONDS = 3000;

/** The line that says that there is no connection. It is empty otherwise. */
export function connectionLine(client) {
  const node = element("p.connection", { role: "status" });
  let isShown = false;
  let timer;

  function draw() {
    const waiting = client.outbox.list().filter((message) => !message.error).length;
    const queue = `${counted(waiting, "message")} will be sent when it is back.`;
    const text = isShown && `No connection. ${waiting > 0 ? queue : "You can keep writing."}`;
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

  client.on("status", follow);
  client.on("outbox", draw);
  follow();
  return node;
}

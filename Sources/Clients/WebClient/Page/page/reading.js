import { positionIn } from "./counts.js";
import { onViewEvent } from "./surface.js";

const READING_MILLISECONDS = 500;

/**
 * Marks a chat's main column, or one thread, as read up to what stays in view for half a second, in
 * a tab that is in front. A request stays unread until it is accepted. Returns `check`, to call
 * when the view changes, and `stop`.
 */
export function watchReading(client, { chat, thread }, lastVisibleSeq) {
  let timer = null;

  function seenSeq() {
    // A mark would accept a group, and tell the sender that the user is reading.
    const { request, declined } = client.chats.get(chat) ?? {};
    return !request && !declined ? lastVisibleSeq() : 0;
  }

  function check() {
    const row = client.chats.get(chat);
    const { read } = positionIn(client, { chat, thread });
    if (timer !== null || !row || read >= row.head) return;
    const seq = seenSeq();
    if (seq <= read) return;
    timer = setTimeout(() => {
      timer = null;
      const stillSeen = seenSeq();
      if (thread) client.threads.markRead(chat, thread, Math.min(seq, stillSeen));
      else client.chats.markMainRead(chat, Math.min(seq, stillSeen));
      if (stillSeen > seq) check();
    }, READING_MILLISECONDS);
  }

  function stop() {
    clearTimeout(timer);
    stopListening();
  }

  const stopListening = onViewEvent("attention", check);
  return { check, stop };
}

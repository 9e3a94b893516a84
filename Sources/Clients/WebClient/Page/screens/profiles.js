// Brings a new name or picture to open pages. The cluster does not push changes of profiles.

const PROFILE_SIGNAL = "rookery/profile";
const ANNOUNCED_CHATS_MAXIMUM = 100;
/** A session may send ten signals in a second. */
const ANNOUNCEMENT_PAUSE_MILLISECONDS = 200;
/** However many signals arrive, they cause one request in this time. */
const PROFILE_FETCH_MILLISECONDS = 500;

let announcementTimer = 0;

/**
 * Tells the user's most recent chats that her profile has changed.
 *
 * @param {import("../client.js").RookeryClient} client
 */
export function announceProfile(client) {
  /** @type {{chat: string, request?: boolean, declined?: boolean}[]} */
  const rows = client.chats.list() ?? [];
  const left = rows.filter((row) => !row.request && !row.declined);
  left.splice(ANNOUNCED_CHATS_MAXIMUM);
  clearInterval(announcementTimer);
  announcementTimer = setInterval(() => {
    const row = left.shift();
    if (row) client.signal(row.chat, PROFILE_SIGNAL, {});
    else clearInterval(announcementTimer);
  }, ANNOUNCEMENT_PAUSE_MILLISECONDS);
}

/**
 * Accepts a request, and tells the other members, who may get the user's profile from now on.
 *
 * @type {(client: import("../client.js").RookeryClient, chat: string) => Promise<void>}
 */
export async function acceptAndAnnounce(client, chat) {
  await client.chats.accept(chat);
  client.signal(chat, PROFILE_SIGNAL, {});
}

/** @param {import("../client.js").RookeryClient} client */
export function followProfiles(client) {
  /** @type {Set<string>} */
  const changed = new Set();
  function fetchChanged() {
    client.people.outdate(changed);
    changed.clear();
  }
  client.on("frame", (/** @type {Record<string, string>} */ { op, name, from }) => {
    if (op !== "signal" || name !== PROFILE_SIGNAL) return;
    if (changed.size === 0) setTimeout(fetchChanged, PROFILE_FETCH_MILLISECONDS);
    changed.add(from);
  });
}

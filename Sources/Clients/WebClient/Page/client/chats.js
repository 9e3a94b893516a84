import { isChange, isHandshake, isUnreadableEdit } from "./changes.js";
import { activityTime, mentionsUser, newestMessageOf, previewOf, unreadOf } from "./rows.js";
import { shownActivityTime } from "./rows.js";
import { rowAfter, rowAfterFetch, rowAfterRead } from "./rows.js";
import { coalesced } from "./timing.js";

const SYNC_PAGE_ROWS = 200;
/** The cluster's clock may be a little behind, and would then give the same row again. */
const RECOUNT_PAUSE_MILLISECONDS = 1000;

/** `client.chats`: the chat list, kept current by pushes and `sync`. */
export class Chats {
  /** Whether the list has been complete once, so that an empty list means no chats. */
  isLoaded = false;
  #context;
  #people;
  #reader;
  #marks;
  #rows = new Map();
  #sorted = null;
  #cursor;
  /** Chats that need their row from the server. */
  #stale = new Set();
  /** For each request for rows, the frames that arrived since it was sent. */
  #recordings = new Set();
  #isSaved = true;
  #syncSoon;
  #saveSoon;

  constructor(context, people, contacts) {
    const { events } = (this.#context = context);
    this.#people = people;
    const hasBlocked = (user) => contacts.relation(user) === "blocked";
    const mayBlock = () => contacts.list("blocked").length > 0;
    this.#reader = { user: context.user, hasBlocked, mayBlock };
    this.#marks = context.marks;
    this.#syncSoon = coalesced(events, 50, () => this.#sync());
    this.#saveSoon = coalesced(events, 1000, () => this.#save());
    events.onSession(this.#syncSoon);
    for (const op of ["entry", "gap", "chat"]) events.onFrame(op, (frame) => this.#receive(frame));
    events.onFrame("friend", ({ user }) => this.#outdate((row) => row.requested_by === user));
    events.on("blocks changed", () => {
      // `sync` returns all rows. Frames since then were judged by the old blocks.
      this.#outdate((row) => row.isLive);
      this.#syncSoon();
    });
    events.on("expiry", () => this.#expire());
    // In WebKit's back/forward cache, the write would never end and would block the next page.
    const save = ({ persisted }) => persisted || events.background(this.#save());
    globalThis.addEventListener?.("pagehide", save, { signal: context.link.signal });
  }

  async restore() {
    const saved = await this.#context.store.get("chats");
    if (!saved?.list) return;
    this.#sorted = JSON.parse(saved.list);
    this.#sorted.forEach((row) => this.#rows.set(row.chat, row));
    this.#cursor = saved.cursor;
    this.#stale = saved.stale;
    this.#marks.read = saved.marks;
    this.isLoaded = saved.cursor !== undefined;
    this.#expire();
  }

  /** All rows: the pinned ones first, then the most recent. */
  list() {
    this.#sorted ??= [...this.#rows.values()].sort(
      (left, right) =>
        Boolean(right.pinned) - Boolean(left.pinned) ||
        (activityTime(right) ?? 0) - (activityTime(left) ?? 0) ||
        right.chat - left.chat,
    );
    return this.#sorted;
  }

  get count() {
    return this.#rows.size;
  }

  /** The row of a chat, or `undefined`. */
  get(chat) {
    return this.#rows.get(chat);
  }

  /** The newest message of a chat in its present state, unless the user has cleared it. */
  newestMessage(chat) {
    const row = this.get(chat) ?? {};
    const message = newestMessageOf(row);
    return message?.seq > (row.hidden_through ?? 0) ? message : undefined;
  }

  /** The message for the list: the newest that concerns the user, or that she has written. */
  preview(chat) {
    const row = this.get(chat) ?? {};
    const message = previewOf(row);
    return message?.seq > (row.hidden_through ?? 0) ? message : undefined;
  }

  hasRequestFrom(user) {
    return this.list().some((row) => row.requested_by === user);
  }

  /** The time of the chat's last activity, to show in the list. */
  time(chat) {
    return shownActivityTime(this.get(chat) ?? {});
  }

  isMuted(chat) {
    return this.get(chat)?.muted_until > this.#context.expiry.time;
  }

  /** The unread messages of all chats that are neither muted nor archived. */
  get unreadTotal() {
    const counted = this.list().filter((row) => !row.archived && !this.isMuted(row.chat));
    return counted.reduce((total, row) => total + unreadOf(row), 0);
  }

  /** Whether the user's settings ask for a notification of this message. */
  shouldNotify(entry) {
    if (!this.#mayNotify(entry)) return false;
    if (!entry.thread || mentionsUser(entry, this.#reader.user)) return true;
    return Boolean(this.#context.threads.get(entry.chat, entry.thread)?.following);
  }

  /** Like `shouldNotify`, but asks the cluster whether she follows an unknown thread. */
  async decideNotify(entry) {
    const needsThread = entry.thread && !mentionsUser(entry, this.#reader.user);
    if (needsThread && this.#mayNotify(entry)) {
      await this.#context.threads.fetch(entry.chat, entry.thread);
    }
    return this.shouldNotify(entry);
  }

  #mayNotify(entry) {
    if (isHandshake(entry) || entry.expires <= this.#context.expiry.time) return false;
    const { user, hasBlocked } = this.#reader;
    if (entry.from === user || hasBlocked(entry.from)) return false;
    if (entry.deleted || this.isMuted(entry.chat)) return false;
    return this.get(entry.chat)?.notify !== "mentions" || mentionsUser(entry, user);
  }

  /** Records that the user has seen the chat and its threads up to `seq`. It accepts a group. */
  markRead(chat, seq) {
    this.#mark(chat, chat, seq);
  }

  /** Like `markRead`, but the replies in threads stay unread. */
  markMainRead(chat, seq) {
    this.#mark(chat, `${chat}/0`, seq, this.#context.threads.unreadIn(chat));
  }

  /** Resolves to the id of the direct chat with a user, and creates it if necessary. */
  async openDirect(user) {
    const known = this.list().find((row) => row.kind === "direct" && row.users[0] === user);
    return known?.chat ?? this.#create({ kind: "direct", user });
  }

  /** Renews a direct chat that the other user has declined. It takes a day until that works. */
  async askAgain(chat) {
    await this.#create({ kind: "direct", user: this.get(chat)?.users[0] });
  }

  /** Accepts a chat whose row has `request` or `declined`. */
  async accept(chat) {
    await this.#context.server.call("POST", `/v1/chats/${chat}/accept`);
    await this.refresh(chat);
  }

  /** Leaves a requested group. A direct chat stays in the list, with `declined`. */
  async decline(chat) {
    await this.#context.server.call("POST", `/v1/chats/${chat}/decline`);
    await this.refresh(chat);
  }

  /** Declines all requests of a user, also that for a friendship. */
  async declineAll(user) {
    await this.#context.server.call("DELETE", `/v1/requests/${user}`);
    this.#syncSoon();
  }

  /** Resolves to the id of a new group. `history` is "all" or "joined". */
  createGroup({ title, members, history = "all", reuse, sealed = false, ...settings }) {
    const { avatar, about, post, slow_s } = settings;
    const group = {
      title: title || undefined, members, history, reuse, avatar, about, post, slow_s,
    };
    return this.#create({ kind: "group", ...group, sealed: sealed || undefined });
  }

  /** Lets later messages expire after so many seconds. 0 turns that off. */
  async setExpiry(chat, expire_s) {
    if (!Number.isSafeInteger(expire_s)) throw new TypeError("the seconds must be an integer");
    await this.#context.server.call("PATCH", `/v1/chats/${chat}`, { expire_s });
    await this.refresh(chat);
  }

  /** Changes `muted_until`, `notify`, `pinned`, `archived`, `until_message` or `hidden_through`. */
  async changeSettings(chat, settings) {
    await this.#context.server.call("PUT", `/v1/chats/${chat}/settings`, settings);
    await this.refresh(chat);
  }

  /** Resolves to `[{user, role}]`. */
  async members(chat) {
    return (await this.#context.server.call("GET", `/v1/chats/${chat}/members`)).members;
  }

  /** Adds a user to a group, or changes a member's role. */
  setMember(chat, user, role = "member") {
    return this.#context.server.call("PUT", `/v1/chats/${chat}/members/${user}`, { role });
  }

  /** Removes a member. With the user's own id, it leaves the group. */
  removeMember(chat, user) {
    return this.#context.server.call("DELETE", `/v1/chats/${chat}/members/${user}`);
  }

  /** Deletes a group for all its members, as its owner. */
  async delete(chat) {
    await this.#context.server.call("DELETE", `/v1/chats/${chat}`);
    this.#remove(chat);
    this.#changed();
  }

  /** Fetches the row of one chat. */
  refresh(chat) {
    return this.#replayingFrames(async () => {
      try {
        this.#takeRow(await this.#context.server.call("GET", `/v1/chats/${chat}`));
      } catch (error) {
        if (error.code !== "not_found") throw error;
        this.#remove(chat);
      }
    });
  }

  #mark(chat, place, seq, replies) {
    const known = this.get(chat);
    if (!known || (seq <= known.read && (replies || !known.replies_unread))) return;
    if (!this.#marks.markRead(place, seq)) return;
    const { row } = rowAfterRead(seq, known, replies);
    this.#rows.set(chat, row);
    if (!replies) this.#context.events.emit("row counted", row);
    this.#changed();
  }

  async #create(body) {
    const { chat } = await this.#context.server.call("POST", "/v1/chats", body);
    await this.refresh(chat);
    return chat;
  }

  #outdate(isAffected) {
    for (const row of this.list().filter(isAffected)) this.#stale.add(row.chat);
    if (this.#stale.size > 0) this.#syncSoon();
  }

  #expire() {
    const changed = [...this.#rows.values()].filter((row) => this.#keep(row) !== row);
    if (changed.length > 0) this.#changed();
  }

  /** Puts a row into the list without its expired content, and returns that. */
  #keep(given) {
    const { events, expiry, link } = this.#context;
    let row = given;
    for (const name of ["last", "last_message", "preview"]) {
      const entry = expiry.present(given[name]);
      if (entry !== given[name]) row = { ...row, [name]: entry };
    }
    // An earlier message may take the place of an expired one.
    if (previewOf(row) !== previewOf(given)) {
      row.recount = Math.min(row.recount ?? Infinity, expiry.time + RECOUNT_PAUSE_MILLISECONDS);
    }
    const isCleared = row.hidden_through !== this.get(row.chat)?.hidden_through;
    this.#rows.set(row.chat, row);
    if (isCleared) events.emit("cleared", row.chat);
    if (expiry.isDue(row.recount)) {
      this.#stale.add(row.chat);
      if (link.isOnline) this.#syncSoon();
    }
    return row;
  }

  #receive(frame) {
    const { events, user } = this.#context;
    for (const frames of this.#recordings) frames.push(frame);
    this.#apply(frame);
    this.#changed();
    if (frame.op !== "entry") return;
    const isKnownChange = isChange(frame) || frame.kind === "pin";
    if (isKnownChange && !isUnreadableEdit(frame)) events.emit("change", frame);
    if (frame.kind !== "message") return;
    if (frame.from !== user) this.#marks.markDelivered(frame.chat, frame.seq);
    events.emit("message", frame);
  }

  #apply(frame) {
    if (frame.op === "chat" && frame.change === "removed") return this.#remove(frame.chat);
    const known = this.get(frame.chat);
    const { row, isStale } = known ? rowAfter(frame, known, this.#reader) : { isStale: true };
    if (row) this.#keep(row);
    if (!isStale) return;
    this.#stale.add(frame.chat);
    this.#syncSoon();
  }

  #remove(chat) {
    this.#stale.delete(chat);
    this.#sorted = null;
    if (this.#rows.delete(chat)) this.#context.events.emit("removed", chat);
  }

  async #sync() {
    let page = { cursor: this.#cursor };
    while (!page.done) {
      const request = { op: "sync", cursor: page.cursor, limit: SYNC_PAGE_ROWS };
      await this.#replayingFrames(async () => {
        page = await this.#context.server.request(request);
        this.#takePage(page);
      });
    }
    for (const chat of [...this.#stale]) await this.refresh(chat);
  }

  #takePage(page) {
    if (page.reset) {
      this.#rows.clear();
      this.#cursor = undefined;
      this.isLoaded = false;
      this.#context.events.emit("reset");
    }
    for (const change of page.changes ?? []) {
      if (change.op === "chat") this.#apply(change);
      else this.#context.events.emit("frame", change);
    }
    for (const row of page.chats ?? []) this.#takeRow(row);
    this.#people.add(page.people);
    this.#context.events.emit("synced", page);
    if (!page.done) return;
    this.#cursor = page.cursor;
    this.isLoaded = true;
  }

  #takeRow(fetched) {
    const complete = rowAfterFetch(fetched, this.get(fetched.chat), this.#context.user);
    const { events, expiry, threads } = this.#context;
    const { chat, recount } = fetched;
    if (recount) complete.recount = Math.max(recount, expiry.time + RECOUNT_PAUSE_MILLISECONDS);
    const pending = (place) => this.#marks.read.get(place) ?? 0;
    const { row: marked } = rowAfterRead(pending(chat), complete);
    const main = pending(`${chat}/0`);
    const row = main ? rowAfterRead(main, marked, threads.unreadIn(chat)).row : marked;
    const isNew = row.head !== this.get(row.chat)?.head;
    // A sync can bring more chats than a new session repeats, so their marks are calls.
    if (isNew && unreadOf(row) > 0) this.#marks.markDelivered(row.chat, row.head);
    this.#keep(row);
    this.#stale.delete(row.chat);
    events.emit("row counted", row);
  }

  /** Pushes can overtake an answer, so they are applied again on top of its rows. */
  async #replayingFrames(fetchRows) {
    const frames = [];
    this.#recordings.add(frames);
    await fetchRows().finally(() => this.#recordings.delete(frames));
    // A live row has not been replaced, and has seen its frames.
    const missed = frames.filter(({ chat }) => !this.get(chat)?.isLive);
    for (const frame of missed) this.#apply(frame);
    this.#changed();
  }

  #changed() {
    this.#sorted = null;
    this.#isSaved = false;
    this.#saveSoon();
    this.#context.events.emit("chats");
  }

  /** Rows and cursor form one value, so they fit together no matter which tab wrote last. */
  async #save() {
    if (this.#isSaved) return;
    this.#isSaved = true;
    await this.#context.store.put("chats", {
      // Browsers parse JSON faster than they clone objects.
      list: JSON.stringify(this.list()),
      cursor: this.#cursor,
      stale: this.#stale,
      marks: this.#marks.read,
    });
  }
}

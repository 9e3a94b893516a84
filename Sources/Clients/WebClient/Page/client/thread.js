import { isChange, messageAfter, positionOfState, statesAsOf } from "./changes.js";
import { summaryOfReplies } from "./changes.js";
import { RookeryError } from "./errors.js";
import { Events } from "./events.js";
import { Excerpts, fetchEntry } from "./excerpts.js";
import { withoutArrived } from "./outbox.js";
import { StableLists } from "./stable-lists.js";
import { coalesced } from "./timing.js";

/** @typedef {{seq: number} & Record<string, any>} ThreadEntry */

const PAGE_REPLIES = 40;
const WINDOW_REPLIES_MAXIMUM = 150;

/** A window of one thread's replies, from `client.openThread`. It is used like a `Timeline`. */
export class Thread {
  isLoaded = false;
  isFollowing = true;
  hasOlder = false;
  hasNewer = false;
  /** @type {?Error} */
  error = null;
  /** @type {ThreadEntry | undefined} The first message, with its `replies`. */
  first;
  #context;
  #changes = new Events();
  #lists = new StableLists();
  #subscriptions;
  #excerpts;
  #recountSoon;
  #recountTime = Infinity;
  /** @type {ThreadEntry[]} */
  #replies = [];
  /** @type {ThreadEntry[]} Replies that the cluster has stored, until their entries arrive. */
  #accepted = [];
  /** The window has the effects of all entries of the chat up to this one. */
  #through = 0;
  #steps = Promise.resolve();

  /**
   * @param {Record<string, any>} context
   * @param {string} chat
   * @param {number} thread
   * @param {number} [seq]
   */
  constructor(context, chat, thread, seq) {
    const { events, chats } = (this.#context = context);
    this.chat = chat;
    this.thread = thread;
    const reload = () => this.#load(() => this.#reload());
    const isBehind = () => context.link.isOnline && chats.get(chat)?.head > this.#through;
    const catchUp = coalesced(events, 250, async () => {
      await this.#steps;
      if (isBehind()) await reload();
    });
    this.#recountSoon = coalesced(events, 250, () => this.#load(() => this.#fetchFirst()));
    this.#excerpts = new Excerpts(context, this.entry.bind(this), () => this.#changed());
    this.#subscriptions = [
      events.onFrame("entry", (/** @type {ThreadEntry} */ entry) => {
        // A push can overtake a page, so it waits for the loads before it.
        if (entry.chat === chat) this.#steps = this.#steps.then(() => this.#apply(entry));
      }),
      events.on("sent", (/** @type {any} */ sent) => {
        if (sent.chat === chat) this.#accepted.push(sent);
      }),
      events.on("outbox", () => this.#changed()),
      events.on("partial", (/** @type {string} */ changed) => changed === chat && this.#changed()),
      events.on("cleared", () => this.#changed()),
      events.on("expiry", () => this.#changed()),
      events.on("chats", catchUp),
      events.on("reset", reload),
      events.onSession(reload),
    ];
    this.#load(() => this.#readStored(seq));
    this.jump(seq);
  }

  /** @param {() => void} listener */
  onChange(listener) {
    return this.#changes.on("change", listener);
  }

  /** The replies in ascending order, after the first message if no older reply is missing. */
  get entries() {
    const all = this.first && !this.hasOlder ? [this.first, ...this.#replies] : this.#replies;
    return this.#lists.of("entries", all.filter(({ seq }) => seq > this.#hiddenThrough));
  }

  /** The chat's `seq` up to which the window is current. Mark it if the last reply is in view. */
  get head() {
    return this.#through;
  }

  get unsent() {
    const { outbox, user } = this.#context;
    const all = [...this.#accepted, ...outbox.list(this.chat)];
    const own = all.filter(({ content }) => content.thread === this.thread);
    return this.#lists.of("unsent", withoutArrived(own, this.#replies, user));
  }

  get partial() {
    const through = Math.max(this.#through, this.#lastSeq);
    /** @type {{thread?: number}[]} */
    const answers = this.#context.partials.list(this.chat, this.#replies, through);
    return this.#lists.of("partial", answers.filter(({ thread }) => thread === this.thread));
  }

  /** @param {number} [seq] */
  jump(seq) {
    this.isFollowing = !seq;
    return this.#load(async () => {
      await this.#replace({ at: seq });
      // The user may have gone to the end meanwhile.
      if (this.isFollowing && this.hasNewer) await this.#replace({});
    });
  }

  loadOlder() {
    return this.#load(async () => {
      if (!this.hasOlder) return;
      const { page } = await this.#fetch({ before: this.#replies[0]?.seq });
      const joined = [...page, ...this.#replies];
      this.#replies = joined.slice(0, WINDOW_REPLIES_MAXIMUM);
      this.hasOlder = page.length > 0;
      if (joined.length > WINDOW_REPLIES_MAXIMUM) [this.hasNewer, this.isFollowing] = [true, false];
    });
  }

  loadNewer() {
    return this.#load(async () => {
      if (!this.hasNewer) return;
      const { page } = await this.#fetch({ after: this.#lastSeq });
      this.#extend(page);
      this.hasNewer = page.length > 0;
    });
  }

  /** @param {number} seq */
  async entry(seq) {
    if (seq <= this.#hiddenThrough) return undefined;
    const known = this.#find(seq);
    return known && !known.more ? known : fetchEntry(this.#context, this.chat, seq);
  }

  /** @param {number} seq */
  peek(seq) {
    return seq > this.#hiddenThrough ? this.#excerpts.get(seq, this.#find(seq)) : undefined;
  }

  close() {
    for (const stop of this.#subscriptions) stop();
    this.#changes = new Events();
  }

  get #lastSeq() {
    return this.#replies.at(-1)?.seq ?? this.thread;
  }

  get #hiddenThrough() {
    return this.#context.chats.get(this.chat)?.hidden_through ?? 0;
  }

  get #isWhole() {
    return !this.hasOlder && !this.hasNewer;
  }

  /** @param {number} seq */
  #find(seq) {
    return seq === this.thread ? this.first : this.#replies.find((reply) => reply.seq === seq);
  }

  /** @param {() => Promise<void>} work */
  #load(work) {
    const outcome = this.#steps.then(work).then(() => null, (error) => error);
    return (this.#steps = outcome.then((error) => {
      this.error = error;
      this.#changed();
    }));
  }

  async #readStored(wantedSeq = Infinity) {
    /** @type {ThreadEntry[]} */
    const stored = await this.#context.history.read(this.chat);
    const replies = stored.filter(({ thread }) => thread === this.thread);
    this.first = stored.find(({ seq }) => seq === this.thread);
    const end = replies.findLastIndex(({ seq }) => seq <= wantedSeq) + PAGE_REPLIES / 2;
    this.#replies = replies.slice(0, end).slice(-PAGE_REPLIES);
    this.isLoaded = Boolean(this.first ?? replies[0]);
    const isBehind = (stored.at(-1)?.seq ?? 0) < this.#context.chats.get(this.chat)?.head;
    this.hasOlder = this.isLoaded && (!this.first || this.#replies[0] !== replies[0]);
    this.hasNewer = isBehind || end < replies.length;
  }

  #reload() {
    this.#excerpts.outdate();
    const limit = Math.max(this.#replies.length, PAGE_REPLIES);
    const start = this.#replies[0]?.seq;
    return this.#replace({ limit, after: this.isFollowing || !start ? undefined : start - 1 });
  }

  /** @param {{at?: number, after?: number, limit?: number}} position */
  async #replace(position) {
    const { page, head } = await this.#fetch(position);
    await this.#fetchFirst();
    // Without the first message, only an empty page tells that no reply is missing.
    const summary = this.first ? this.first.replies : { count: Infinity, last: head };
    const { count = 0, last = 0 } = summary ?? {};
    [this.#replies, this.#through, this.isLoaded] = [page, head, true];
    this.hasOlder = page.length < count;
    this.hasNewer = Boolean(position.at ?? position.after) && this.#lastSeq < last;
  }

  /** @type {(position: object) => Promise<{page: ThreadEntry[], head: number}>} */
  async #fetch(position) {
    const { chat, thread } = this;
    if (!this.#context.link.isOnline) throw RookeryError.offline();
    const request = { op: "get", chat, thread, limit: PAGE_REPLIES, ...position };
    /** @type {{entries?: ThreadEntry[], head: number}} */
    const { entries = [], head } = await this.#context.server.request(request);
    return { page: statesAsOf(head, entries), head };
  }

  async #fetchFirst() {
    const { expiry, chats } = this.#context;
    this.first = await fetchEntry(this.#context, this.chat, this.thread);
    this.#recountTime = expiry.recountTime(chats.get(this.chat));
  }

  /** @param {ThreadEntry} entry After a hole, the chat's row leads to a reload. */
  #apply(entry) {
    if (entry.seq !== this.#through + 1) return;
    this.#through = entry.seq;
    const isReply = entry.thread === this.thread && entry.kind === "message";
    if (isReply && entry.seq > this.#lastSeq) {
      this.hasNewer ||= !this.isFollowing && this.#replies.length >= WINDOW_REPLIES_MAXIMUM;
      if (!this.hasNewer) this.#extend([entry]);
    } else if (isChange(/** @type {any} */ (entry))) {
      const changed = (/** @type {ThreadEntry} */ message) =>
        message.seq === entry.target && entry.seq > positionOfState(message)
          ? { ...messageAfter(entry, message, this.#context.user), asOf: entry.seq }
          : message;
      this.first &&= changed(this.first);
      this.#replies = this.#replies.map(changed);
      this.#excerpts.outdate(entry.target);
    }
    if (!this.#isWhole && (isReply || entry.kind === "delete")) this.#recountSoon();
    this.#changed();
  }

  /** @param {ThreadEntry[]} replies */
  #extend(replies) {
    const joined = [...this.#replies, ...replies];
    this.#replies = joined.slice(-WINDOW_REPLIES_MAXIMUM);
    this.hasOlder ||= joined.length > WINDOW_REPLIES_MAXIMUM;
  }

  #changed() {
    const { expiry, link } = this.#context;
    const present = this.#replies.filter((reply) => !expiry.present(reply).deleted);
    const hasShrunk = present.length < this.#replies.length;
    this.#replies = present;
    this.#excerpts.expire();
    this.first = expiry.present(this.first);
    if (this.#isWhole) {
      const replies = summaryOfReplies(present);
      const hasChanged = JSON.stringify(replies) !== JSON.stringify(this.first?.replies);
      if (hasChanged) this.first &&= { ...this.first, replies };
    } else if (link.isOnline && (hasShrunk || expiry.isDue(this.#recountTime))) {
      this.#recountTime = Infinity;
      this.#recountSoon();
    }
    this.#accepted = this.#accepted.filter(({ seq }) => seq > this.#through);
    this.#changes.emit("change");
  }
}

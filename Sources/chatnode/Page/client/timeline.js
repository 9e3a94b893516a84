import { RookeryError } from "./errors.js";
import { Events } from "./events.js";
import { joinEntries } from "./history.js";
import { coalesced } from "./timing.js";

const PAGE_ENTRIES = 40;
const WINDOW_ENTRIES_MAXIMUM = 150;

/**
 * A window of up to 150 consecutive entries of one chat, from `client.open`. It shows what the
 * store has, checks it against the server, and follows new entries and gaps.
 */
export class Timeline {
  /** Whether `entries` has been filled, from the store or the server. */
  isLoaded = false;
  /** Why the last load failed, or `null`. The next session tries again. */
  error = null;
  /** Set it to `false` while the user reads older entries: new ones then never displace them. */
  isFollowing;
  #context;
  #changes = new Events();
  #subscriptions;
  #window = [];
  /** The lowest `seq` that the user may read, as far as it is known. */
  #firstReadable = 1;
  /** Messages that the cluster has stored, until their entries arrive. */
  #accepted = [];
  #loads = Promise.resolve();
  #wantedSeq;

  constructor(context, chat, seq) {
    const { events } = (this.#context = context);
    this.chat = chat;
    const catchUp = coalesced(events, 50, () => this.#load(() => this.#catchUp()));
    this.#subscriptions = [
      events.onFrame("entry", (entry) => entry.chat === chat && this.#append(entry)),
      events.on("chats", () => this.isFollowing && this.hasNewer && catchUp()),
      events.on("sent", (message) => message.chat === chat && this.#accepted.push(message)),
      events.on("outbox", (changed) => changed === chat && this.#changed()),
      events.on("reset", () => this.#load(() => this.#fetchWindow())),
      events.onSession(() => this.#load(() => this.#fetchWindow())),
    ];
    this.jump(seq);
  }

  /** Calls the listener whenever a property changes. Returns a function that stops it. */
  onChange(listener) {
    return this.#changes.on("change", listener);
  }

  /** The entries in ascending order, including kinds that the app may not know. */
  get entries() {
    const hiddenThrough = this.#hiddenThrough;
    return this.#window.filter((entry) => entry.seq > hiddenThrough);
  }

  /** The user's messages that are not entries yet. An entry replaces one by its `client_id`. */
  get unsent() {
    const own = this.#window.filter((entry) => entry.from === this.#context.user);
    const arrived = new Set(own.map((entry) => entry.client_id).filter(Boolean));
    const messages = [...this.#accepted, ...this.#context.outbox.list(this.chat)];
    return messages.filter((message) => !arrived.has(message.client_id));
  }

  get hasOlder() {
    return this.#window[0]?.seq > Math.max(this.#firstReadable, this.#hiddenThrough + 1);
  }

  get hasNewer() {
    return this.#lastSeq < this.#context.chats.get(this.chat)?.head;
  }

  /** Moves the window to the entries around `seq`, or without it to the newest ones. */
  jump(seq) {
    this.isFollowing = !seq;
    this.#wantedSeq = seq;
    return this.#load(async () => {
      const stored = await this.#context.history.read(this.chat);
      const index = seq ? stored.findIndex((entry) => entry.seq === seq) : stored.length - 1;
      if (index >= 0) {
        this.#window = stored.slice(0, index + PAGE_ENTRIES / 2).slice(-PAGE_ENTRIES);
        this.isLoaded = true;
        this.#changed();
      }
      await this.#fetchWindow();
    });
  }

  /** Adds a page at the start. Like all loads, it reports a failure in `error`. */
  loadOlder() {
    return this.#load(async () => {
      if (!this.hasOlder) return;
      const before = this.#window[0].seq;
      const stored = await this.#readStored(before - PAGE_ENTRIES, before - 1);
      const page = stored.at(-1)?.seq === before - 1 ? stored : await this.#fetch({ before });
      if (page.length === 0) this.#firstReadable = before;
      const joined = joinEntries(this.#window, page) ?? this.#window;
      if (joined.length > WINDOW_ENTRIES_MAXIMUM) this.isFollowing = false;
      this.#window = joined.slice(0, WINDOW_ENTRIES_MAXIMUM);
    });
  }

  /** Adds a page at the end. */
  loadNewer() {
    return this.#load(async () => {
      const after = this.#lastSeq;
      const stored = await this.#readStored(after + 1, after + PAGE_ENTRIES);
      this.#extend(stored[0]?.seq === after + 1 ? stored : await this.#fetch({ after }));
    });
  }

  /** Resolves to any entry of the chat with its whole text, or `undefined` if it is hidden. */
  async entry(seq) {
    if (seq <= this.#hiddenThrough) return undefined;
    const known = this.#window.find((entry) => entry.seq === seq);
    if (known && !known.more) return known;
    const request = { op: "get", chat: this.chat, after: seq - 1, limit: 1 };
    const { entries } = await this.#context.server.request(request);
    return entries?.find((entry) => entry.seq === seq);
  }

  close() {
    for (const stop of this.#subscriptions) stop();
    this.#changes = new Events();
  }

  get #lastSeq() {
    return this.#window.at(-1)?.seq ?? 0;
  }

  get #hiddenThrough() {
    return this.#context.chats.get(this.chat)?.hidden_through ?? 0;
  }

  /** Runs loads one after the other, so that each starts from the window of the last. */
  #load(work) {
    const finish = (error) => {
      this.error = error;
      this.#changed();
    };
    this.#loads = this.#loads.then(work).then(() => finish(null), finish);
    return this.#loads;
  }

  async #catchUp() {
    if (this.isFollowing && this.hasNewer) await this.#fetchWindow();
  }

  async #fetchWindow() {
    const at = this.isFollowing ? undefined : (this.#wantedSeq ?? this.#lastSeq) || undefined;
    const page = await this.#fetch({ at });
    if (at && this.#wantedSeq) this.#window = page;
    else if (this.isFollowing) this.#extend(page);
    else this.#window = (joinEntries(this.#window, page) ?? page).slice(0, WINDOW_ENTRIES_MAXIMUM);
    this.#wantedSeq = undefined;
    this.isLoaded = true;
  }

  async #readStored(first, last) {
    const stored = await this.#context.history.read(this.chat);
    return stored.filter((entry) => entry.seq >= first && entry.seq <= last);
  }

  async #fetch(position) {
    const { server, link, history, events } = this.#context;
    if (!link.isOnline) throw RookeryError.offline();
    const knownHead = this.#lastSeq;
    const request = { op: "get", chat: this.chat, limit: PAGE_ENTRIES, ...position };
    const { entries = [], head } = await server.request(request);
    if (head < knownHead) {
      // The cluster was restored from a backup.
      this.#window = [];
      await history.forget(this.chat);
    }
    events.background(history.add(this.chat, entries));
    return entries;
  }

  #append(entry) {
    const hasSpace = this.isFollowing || this.#window.length < WINDOW_ENTRIES_MAXIMUM;
    if (hasSpace && entry.seq === this.#lastSeq + 1) this.#extend([entry]);
    this.#changed();
  }

  #extend(entries) {
    this.#window = (joinEntries(this.#window, entries) ?? entries).slice(-WINDOW_ENTRIES_MAXIMUM);
  }

  #changed() {
    this.#accepted = this.#accepted.filter((message) => message.seq > this.#lastSeq);
    this.#changes.emit("change");
  }
}

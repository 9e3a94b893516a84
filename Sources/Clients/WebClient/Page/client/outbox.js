import { isHandshake } from "./changes.js";
import { RookeryError } from "./errors.js";
import { createClientID, randomHex, timeOfClientID } from "./identifiers.js";
import { StableLists } from "./stable-lists.js";
import { afterPaint, pause } from "./timing.js";
import { UnsentFiles } from "./unsent-files.js";

/** Messages of one chat that are sent without waiting for answers. */
const BATCH_MESSAGES = 10;
/** How far the time in a client id may lie ahead of its entry. */
const CLIENT_ID_LEAD_MILLISECONDS = 60_000;
/** An id of this age may have expired, and `follows` does not wait for an expired one. */
const CLIENT_ID_OLD_MILLISECONDS = 86_400_000;
const FAILURE_PAUSE_MILLISECONDS = 2000;
/** A rate limit that asks for a longer wait is worth showing. */
const HOLD_MILLISECONDS_MINIMUM = 1000;

/** The message of each snapshot. */
const snapshotOriginals = new WeakMap();

/** The unsent messages that are not among these entries yet. */
export function withoutArrived(messages, entries, user) {
  const own = entries.filter((entry) => entry.from === user);
  const arrived = new Set(own.map((entry) => entry.client_id).filter(Boolean));
  return messages.filter((message) => !arrived.has(message.client_id));
}

/**
 * `client.outbox`: messages that the cluster has not stored yet. All tabs show them, and the tab
 * that holds the connection sends them.
 *
 * A message is `{key, chat, time, content, client_id, error}`. `content` has the fields of the
 * `send` frame. `client_id` is stored before the first attempt, so a repeat adds nothing. A
 * message with an `error` was refused, and waits for `retry` or `discard`. One with `heldUntil`
 * is sent again at that time, as slow mode or another rate limit asks. One with `uploads`
 * waits until these are done, and has a `progress` from 0 to 1.
 *
 * The outbox changes its messages in place. `list` returns snapshots of them, which never change.
 */
export class Outbox {
  #context;
  #files;
  #messages = new Map();
  /** The same messages, in a set for each chat. */
  #byChat = new Map();
  #latestTime = 0;
  /** By message, until it changes. */
  #snapshots = new WeakMap();
  #lists = new StableLists();
  #busyChats = new Set();
  /** Those in which the app encrypts a message again. Only its commits and proposals pass. */
  #staleChats = new Set();
  #isClosed = false;
  /** Whether messages of an ended log-in may wait. None is sent before `#reviewKept`. */
  #hasKept = false;

  constructor(context, attachments) {
    this.#files = new UnsentFiles(context, attachments);
    const { events } = (this.#context = context);
    events.onSession(() => events.background(this.restore()));
    events.on("closing", () => (this.#isClosed = true));
    events.on("outbox changed", (message) => this.#take(message));
  }

  /** Catches up with the store, in which other tabs may have added and removed messages. */
  async restore() {
    const unmatched = new Map(this.#messages);
    const { store } = this.#context;
    const [kept, messages] = await Promise.all([store.get("kept"), store.list("outbox/")]);
    this.#hasKept = Boolean(kept);
    for (const message of messages) {
      const isKnown = unmatched.delete(message.key) || this.#messages.has(message.key);
      if (!isKnown) this.#insert(message);
    }
    for (const { key, chat } of unmatched.values()) this.#take({ key, chat, isGone: true });
    for (const chat of new Set(this.#queue().map((message) => message.chat))) this.#changed(chat);
  }

  /** The unsent messages of one chat or of all, the oldest first. */
  list(chat) {
    const snapshots = this.#queue(chat).map((message) => this.#snapshot(message));
    return this.#lists.of(chat, snapshots);
  }

  /** For an item of `list`, the object that `send` has returned. It follows all later changes. */
  live(message) {
    return snapshotOriginals.get(message) ?? message;
  }

  /** See `client.send`. Throws if the store cannot keep the message. */
  async add(chat, content, client_id, files = []) {
    if (this.#isClosed) throw RookeryError.offline("the client is closed");
    // Times order the messages, so they rise even if the clock goes back.
    const time = Math.max(Date.now(), this.#latestTime + 1);
    const message = { key: `outbox/${randomHex(16)}`, chat, time, content };
    if (client_id) Object.assign(message, { client_id, isAnswer: true });
    if (files.length > 0) Object.assign(message, this.#files.describe(content, files));
    const stored = this.#context.store.put(message.key, message);
    const filesStored = this.#files.keep(message, files);
    this.#take(message);
    try {
      await stored;
      await filesStored;
    } catch (error) {
      this.#files.delete(message);
      this.#take({ ...message, isGone: true });
      throw error;
    }
    this.#context.link.broadcast("outbox changed", message);
    return message;
  }

  /** Resolves to a file of `sendFiles`, in the form that `attachments.prepare` gives it. */
  file(message, index) {
    return this.#files.read(message.uploads?.[index] ?? {});
  }

  /** Sends a refused message again. */
  retry(message) {
    return this.#update(this.live(message), () => ({ error: undefined, heldUntil: undefined }));
  }

  /** Deletes an unsent message. One that is already on its way may still arrive. */
  async discard(given) {
    const message = this.live(given);
    this.#files.delete(message);
    await this.#context.store.delete(message.key);
    this.#publish({ ...message, isGone: true });
  }

  #queue(chat) {
    const messages = chat === undefined ? this.#messages.values() : this.#byChat.get(chat);
    return [...(messages ?? [])].sort((left, right) => left.time - right.time);
  }

  #insert(message) {
    this.#messages.set(message.key, message);
    this.#byChat.set(message.chat, (this.#byChat.get(message.chat) ?? new Set()).add(message));
    this.#latestTime = Math.max(this.#latestTime, message.time);
  }

  #remove(message) {
    this.#messages.delete(message.key);
    this.#byChat.get(message.chat)?.delete(message);
    if (this.#byChat.get(message.chat)?.size === 0) this.#byChat.delete(message.chat);
    if (this.#messages.size === 0) this.#latestTime = 0;
    this.#files.forget(message);
  }

  #snapshot(message) {
    const snapshot = this.#snapshots.get(message) ?? { ...message };
    this.#snapshots.set(message, snapshot);
    snapshotOriginals.set(snapshot, message);
    return snapshot;
  }

  /** Changes the stored message, unless another tab has sent or discarded it. */
  async #update(message, changesOf) {
    const change = (stored) => stored && { ...stored, ...changesOf(stored) };
    const updated = await this.#context.store.update(message.key, change);
    this.#publish(updated ?? { ...message, isGone: true });
  }

  #publish(message) {
    this.#context.link.broadcast("outbox changed", message);
    this.#take(message);
  }

  #take(update) {
    const message = Object.assign(this.#messages.get(update.key) ?? update, update);
    this.#snapshots.delete(message);
    if (message.isGone) this.#remove(message);
    else this.#insert(message);
    if (message.seq) this.#context.events.emit("sent", message);
    this.#changed(message.chat);
  }

  #changed(chat) {
    this.#context.events.emit("outbox", chat);
    if (!this.#busyChats.has(chat)) this.#context.events.background(this.#drain(chat));
  }

  async #drain(chat) {
    const { link, events } = this.#context;
    this.#busyChats.add(chat);
    try {
      await afterPaint();
      while (link.isHolder && link.isOnline) {
        if (this.#hasKept) {
          await this.#reviewKept();
          continue;
        }
        const waiting = this.#queue(chat).filter(({ error, content }) => {
          return !error && (!this.#staleChats.has(chat) || isHandshake(content));
        });
        if (waiting.length === 0) return;
        const batch = waiting.slice(0, BATCH_MESSAGES);
        const end = batch.findIndex(({ uploads }) => uploads?.some(({ isDone }) => !isDone));
        if (end === 0) await this.#upload(batch[0]);
        else await this.#sendBatch(end < 0 ? batch : batch.slice(0, end), link.session);
      }
    } catch (error) {
      // The store failed, and the messages still wait.
      events.background(pause(FAILURE_PAUSE_MILLISECONDS).then(() => this.#changed(chat)));
      throw error;
    } finally {
      this.#busyChats.delete(chat);
    }
  }

  /**
   * A log-in may have ended because the cluster has lost data, or is another one. Its messages
   * could then reach the wrong chat, so they wait for `retry` if its cursor gets `reset`.
   */
  async #reviewKept() {
    const { server, store } = this.#context;
    const kept = await store.get("kept");
    const sync = { op: "sync", cursor: kept?.cursor, limit: 1 };
    if (kept && (!kept.cursor || (await server.request(sync)).reset)) {
      const message = "the cluster has lost data since the message was written";
      const error = new RookeryError({ code: "version_conflict", retry: "no", message });
      const held = this.#queue().filter((one) => kept.keys.includes(one.key) && !one.error);
      await Promise.all(held.map((one) => this.#fail(one, error)));
    }
    await store.delete("kept");
    this.#hasKept = false;
  }

  /** Ends with the session, since the next one may be on another node or in another tab. */
  async #upload(message) {
    const { events } = this.#context;
    const lifetime = new AbortController();
    const subscriptions = [
      events.on("status", () => lifetime.abort()),
      events.on("outbox", () => message.isGone && lifetime.abort()),
    ];
    const { signal } = lifetime;
    const save = async (changes) => signal.aborted || this.#update(message, () => changes);
    try {
      await this.#files.uploadNext(message, signal, save);
    } catch (error) {
      // Low disks refuse files for days, to keep room for the messages that would wait here.
      // They refuse only chunks, so the call that begins an upload is repeated.
      const isBegun = message.uploads[error.file]?.id;
      if (error.code === "overloaded" && isBegun) await this.#fail(message, error);
      else await this.#handleRefusal(message, error);
    } finally {
      for (const stop of subscriptions) stop();
    }
  }

  async #sendBatch(messages, { clockOffset, limits }) {
    const now = Date.now() + clockOffset;
    const identify = (stored) => ({ client_id: stored.client_id ?? createClientID(now) });
    await Promise.all(messages.map((message) => this.#update(message, identify)));
    const batch = messages.filter((message) => !message.isGone);
    const isOld = ({ client_id }) => now - timeOfClientID(client_id) > CLIENT_ID_OLD_MILLISECONDS;
    if (batch.some(isOld)) batch.length = 1;
    await Promise.all(batch.map((message, index) => this.#send(message, batch[index - 1], limits)));
  }

  async #send(message, previous, limits) {
    const { chat, client_id, content } = message;
    const frame = { ...content, op: "send", chat, client_id, follows: previous?.client_id };
    // A node that knows no sealed chats then refuses the message, and stores no empty one.
    if (frame.sealed !== undefined && !frame.text) delete frame.text;
    try {
      // The server would close the connection instead of answering, at every attempt.
      if (new Blob([JSON.stringify(frame)]).size + 64 > limits.message_bytes) {
        throw new RookeryError({ code: "too_large", retry: "no" });
      }
      const { seq } = await this.#context.link.request(frame);
      await this.discard({ ...message, seq });
    } catch (error) {
      await this.#handleRefusal(message, error);
    }
  }

  async #handleRefusal(message, error) {
    if (!(error instanceof RookeryError)) throw error;
    // An earlier run of the program has answered with another text.
    const isAnswered = message.isAnswer && error.code === "client_id_conflict";
    if (isAnswered || error.code === "client_id_early" || error.code === "client_id_expired") {
      await this.#renewID(message, error).catch((failure) => this.#handleRefusal(message, failure));
    } else if (error.code === "version_conflict" && !isHandshake(message.content)) {
      this.#context.events.background(this.#encryptAgain(message, error));
    } else if (!error.isTemporary) {
      await this.#fail(message, error);
      // The profile of the other user says whether the account was deleted.
      if (error.code === "not_allowed") this.#context.events.emit("refused", message);
    } else if (error.code === "rate_limited" && error.after_ms >= HOLD_MILLISECONDS_MINIMUM) {
      await this.#hold(message, error.after_ms);
    } else if (error.retry === "same") {
      await pause(error.after_ms ?? 200);
    }
  }

  #fail(message, error) {
    return this.#update(message, () => ({ error: { ...error, message: error.message } }));
  }

  /** The chat's loop must not wait for this, because the app may send a commit first. */
  async #encryptAgain(message, error) {
    this.#staleChats.add(message.chat);
    let content;
    try {
      content = await this.#context.encryptAgain?.(message, error.version);
    } finally {
      await (content ? this.#update(message, () => ({ content })) : this.#fail(message, error))
        .finally(() => this.#staleChats.delete(message.chat));
      this.#changed(message.chat);
    }
  }

  /** Holds up the message's chat only, and no longer than its rules and the session last. */
  async #hold(message, milliseconds) {
    const { events } = this.#context;
    let release;
    const released = new Promise((resolve) => (release = resolve));
    const timer = setTimeout(release, milliseconds);
    const changesRules = ({ chat, kind }) =>
      chat === message.chat && (kind === "settings" || kind === "role");
    const subscriptions = [
      events.on("status", release),
      events.on("outbox", () => this.#messages.has(message.key) || release()),
      events.on("removed", (chat) => chat === message.chat && release()),
      events.onFrame("gap", ({ chat }) => chat === message.chat && release()),
      events.onFrame("entry", (entry) => changesRules(entry) && release()),
    ];
    try {
      await this.#update(message, () => ({ heldUntil: Date.now() + milliseconds }));
      await released;
    } finally {
      clearTimeout(timer);
      for (const stop of subscriptions) stop();
    }
  }

  async #renewID(message, { code, time = Date.now() }) {
    const refused = message.client_id;
    const entry = code !== "client_id_early" && (await this.#findEntry(message));
    if (entry) return this.discard({ ...message, seq: entry.seq });
    // A tab with its own connection may have renewed the id already.
    const renew = ({ client_id }) => client_id === refused && { client_id: createClientID(time) };
    return this.#update(message, renew);
  }

  /** The server forgets ids after seven days, so only the log says if a message arrived. */
  async #findEntry({ chat, client_id }) {
    const { server, user } = this.#context;
    const earliest = timeOfClientID(client_id) - CLIENT_ID_LEAD_MILLISECONDS;
    let before;
    for (;;) {
      const { entries = [] } = await server.request({ op: "get", chat, before, limit: 200 });
      const found = entries.find((entry) => entry.client_id === client_id && entry.from === user);
      if (found || entries.length === 0 || entries[0].time < earliest) return found;
      before = entries[0].seq;
    }
  }
}

import { StableLists } from "./stable-lists.js";
import { afterPaint } from "./timing.js";

const TYPING_REPEAT_MILLISECONDS = 3000;
const TYPING_EXPIRY_MILLISECONDS = 6000;
/** A message can overtake a `typing` frame that was sent less than this long before it. */
const OVERTAKING_MILLISECONDS = 500;

/** `client.typing`: typing indicators in both directions. */
export class Typing {
  #context;
  /** `{chat, user, timer, answer}` for each other user who is typing. */
  #typists = new Map();
  #announcedAt = new Map();
  #lists = new StableLists();

  constructor(context) {
    const { events } = (this.#context = context);
    const update = (frame) => (frame.on ? this.#add(frame) : this.#remove(frame));
    events.onFrame("typing", update);
    events.on("bot typing", update);
    events.onFrame("entry", ({ chat, from }) => this.#remove({ chat, user: from }));
    events.on("sending", (chat) => this.#endByMessage(chat));
    events.on("status", () => this.#typists.forEach((typist) => this.#remove(typist)));
  }

  /** The ids of the other users who are typing in the chat. */
  users(chat) {
    const typists = [...this.#typists.values()].filter((typist) => typist.chat === chat);
    return this.#lists.of(chat, typists.map((typist) => typist.user));
  }

  /** For each bot that is typing in the chat, its streamed answer that has no text yet. */
  answers(chat) {
    const answers = [...this.#typists.values()].map((typist) => typist.answer);
    return this.#lists.of(`${chat} answers`, answers.filter((answer) => answer?.chat === chat));
  }

  /** Call it for every key. It sends at most one frame in three seconds. */
  start(chat) {
    if (performance.now() - this.#announcedAt.get(chat) < TYPING_REPEAT_MILLISECONDS) return;
    this.#announcedAt.set(chat, performance.now());
    this.#announce(chat);
  }

  /** Call it when the input is emptied. Sending a message needs no such call. */
  stop(chat) {
    if (this.#announcedAt.delete(chat)) this.#announce(chat);
  }

  /** A message ends typing without a frame, unless it may arrive before the last `on: true`. */
  #endByMessage(chat) {
    if (performance.now() - this.#announcedAt.get(chat) < OVERTAKING_MILLISECONDS) this.stop(chat);
    else this.#announcedAt.delete(chat);
  }

  async #announce(chat) {
    await afterPaint();
    this.#context.link.notify({ op: "typing", chat, on: this.#announcedAt.has(chat) });
  }

  #add({ chat, user, answer }) {
    if (user === this.#context.user) return;
    const key = `${chat}/${user}`;
    clearTimeout(this.#typists.get(key)?.timer);
    const timer = setTimeout(() => this.#remove({ chat, user }), TYPING_EXPIRY_MILLISECONDS);
    answer ??= this.#typists.get(key)?.answer;
    this.#typists.set(key, { chat, user, timer, answer });
    this.#context.events.emit("typing", chat);
  }

  #remove({ chat, user }) {
    const key = `${chat}/${user}`;
    clearTimeout(this.#typists.get(key)?.timer);
    if (this.#typists.delete(key)) this.#context.events.emit("typing", chat);
  }
}

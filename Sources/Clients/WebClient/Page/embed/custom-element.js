import { element, skeleton } from "../page/elements.js";
import { button, problem } from "../page/forms.js";
import { explain } from "../page/refusals.js";
import { fullAddress } from "../page/routes.js";
import { t } from "../page/texts.js";
import { removeCards } from "./app-cards.js";
import { warnOnce } from "./attributes.js";
import { ElementSurface, fire, surfaceRoot } from "./element-surface.js";
import { loadResources } from "./resources.js";
import { endLogIn, identify, storageName } from "./shared-log-ins.js";

/**
 * @typedef {import("../client.js").RookeryClient} Client
 * @typedef {import("./shared-log-ins.js").AssertionSource} AssertionSource
 */

const START_RETRY_MILLISECONDS = 10_000;
/** The pauses before the further calls of an assertion function that fails. */
const ASSERTION_RETRY_MILLISECONDS = [1000, 3000, 10_000];

/** @type {Set<RookeryElement>} */
const connectedElements = new Set();

/** What both elements share: their properties, and the decision whose chats they may show. */
export class RookeryElement extends HTMLElement {
  static observedAttributes = ["assertion", "chat", "hide", "pictures", "url"];
  #shadow = this.attachShadow({ mode: "open" });
  #Pane;
  #logIns;
  /** @type {AssertionSource | undefined} */
  #assertion;
  #assertionSerial = 0;
  #failedCalls = 0;
  /** @type {Client | undefined} */
  #givenClient;
  /** @type {{surface: ElementSurface, client: Client, subject?: string} | undefined} */
  #shown;
  /** @type {import("./app-cards.js").CardRenderer | undefined} */
  #render;
  /** @type {(() => void) | undefined} Draws the reason that stands in place of the chat. */
  #drawProblem;
  /** Aborts when the element is cleared. */
  #lifetime = new AbortController();
  /** A start gives up when this has changed while it waited. */
  #startCount = 0;

  /**
   * @param {import("./element-surface.js").PaneClass} Pane
   * @param {import("./shared-log-ins.js").SharedLogIns} logIns
   */
  constructor(Pane, logIns) {
    super();
    this.#Pane = Pane;
    this.#logIns = logIns;
  }

  static redrawAll() {
    for (const one of [...connectedElements]) {
      one.#shown?.surface.drawPane(one.chat);
      one.#drawProblem?.();
    }
  }

  get chat() {
    return this.getAttribute("chat") || undefined;
  }

  set chat(chat) {
    this.setAttribute("chat", chat ?? "");
  }

  get assertion() {
    return this.#assertion;
  }

  set assertion(source) {
    if (source === this.#assertion) return;
    this.#assertion = source;
    this.#failedCalls = 0;
    this.#assertionSerial = this.#logIns.nextSerial();
    if (!this.#givenClient) this.#start();
  }

  get client() {
    return this.#givenClient ?? this.#shown?.client;
  }

  set client(client) {
    if ((client ?? undefined) === this.#givenClient) return;
    this.#givenClient = client ?? undefined;
    this.#restart();
  }

  get render() {
    return this.#render;
  }

  set render(render) {
    if (render === this.#render) return;
    this.#render = typeof render === "function" ? render : undefined;
    if (render && !this.#render) warnOnce('"render" must be a function');
    this.#shown?.surface.cards.redraw();
  }

  /** Clears all elements of this user at once. Resolves when the local data is deleted. */
  async logOut() {
    const [client, urls, owner] = [this.#givenClient, this.#urls, this.#owner];
    const sharing = [...connectedElements].filter((other) => other.#owner === owner);
    const sources = [this, ...sharing].map((other) => other.#assertion);
    for (const other of new Set([this, ...sharing])) other.#forgetUser();
    await (client ? endLogIn(client) : this.#logIns.logOut(urls, sources));
  }

  connectedCallback() {
    // A property that the page set before this script had loaded hides the setter.
    for (const name of ["assertion", "chat", "client", "render"]) {
      if (!Object.hasOwn(this, name)) continue;
      const value = Reflect.get(this, name);
      Reflect.deleteProperty(this, name);
      Reflect.set(this, name, value);
    }
    connectedElements.add(this);
    this.#start();
  }

  disconnectedCallback() {
    connectedElements.delete(this);
    this.#restart();
  }

  /** @type {(name: string, old: ?string, value: ?string) => void} */
  attributeChangedCallback(name, old, value) {
    if (name === "assertion") {
      if (!Object.hasOwn(this, name)) this.assertion = value ?? undefined;
    } else if (old !== value) {
      if (name === "url") this.#restart();
      else if (name === "chat") this.#shown?.surface.pane?.show(this.chat);
      else this.#shown?.surface.drawPane(this.chat);
    }
  }

  get #urls() {
    const urls = this.getAttribute("url")?.match(/[^\s,]+/g) ?? [fullAddress(".")];
    return urls.map((url) => url.replace(/\/$/, ""));
  }

  /** The same for all elements that share a log-in. */
  get #owner() {
    return this.#givenClient ?? storageName(this.#urls);
  }

  #clear() {
    const surface = this.#shown?.surface;
    this.#lifetime.abort();
    this.#lifetime = new AbortController();
    this.#shown = this.#drawProblem = undefined;
    this.#shadow.replaceChildren();
    removeCards(this);
    if (connectedElements.has(this)) surface?.resetUnread();
  }

  #restart() {
    this.#clear();
    this.#start();
  }

  /** Without its credentials, the element cannot undo the log-out when it is inserted again. */
  #forgetUser() {
    this.#assertion = this.#givenClient = undefined;
    this.removeAttribute("assertion");
    this.#restart();
  }

  async #start() {
    const count = ++this.#startCount;
    const isCurrent = () => count === this.#startCount;
    if (!this.#shown || !(this.#givenClient || this.#assertion)) this.#clear();
    this.#shown?.surface.conceal();
    // A page often sets several properties in a row.
    await Promise.resolve();
    if (!isCurrent() || !this.isConnected) return;
    try {
      await Promise.all([loadResources(this.#shadow), this.#logIn(isCurrent)]);
    } catch (error) {
      if (isCurrent()) this.#fail(error);
    }
  }

  /** @param {() => boolean} isCurrent */
  async #logIn(isCurrent) {
    if (this.#givenClient) return this.#show(this.#givenClient, isCurrent);
    if (!this.#assertion) return;
    const isFunction = typeof this.#assertion === "function";
    // A function answers for the user at the time of its call.
    if (isFunction) this.#assertionSerial = this.#logIns.nextSerial();
    const identity = await identify(this.#assertion).catch((error) => {
      if (!isFunction || !isCurrent()) throw error;
      this.#fail(error, ASSERTION_RETRY_MILLISECONDS[this.#failedCalls++]);
    });
    if (!identity || !isCurrent()) return;
    if (!this.#logIns.admit(this.#urls, identity, this.#assertionSerial)) {
      this.#clear();
      return this.#loseUser("erased");
    }
    this.#failedCalls = 0;
    if (identity.subject === this.#shown?.subject && !this.#shown.client.isClosed) {
      return this.#shown.surface.reveal();
    }
    this.#clear();
    this.#shadow.append(surfaceRoot(skeleton(t("One moment …"))));
    const holder = { signal: this.#lifetime.signal, onReplaced: () => this.#loseUser("erased") };
    const client = await this.#logIns.hold(this.#urls, identity, holder);
    await this.#show(client, isCurrent, identity.subject);
  }

  /** @type {(client: Client, isCurrent: () => boolean, subject?: string) => Promise<void>} */
  async #show(client, isCurrent, subject) {
    if (!isCurrent()) return;
    if (!client.chats) throw new TypeError('"client" must be what connect() resolves to');
    const { signal } = this.#lifetime;
    signal.addEventListener("abort", client.on("logout", this.#loseUser.bind(this)));
    await loadResources(this.#shadow);
    if (!isCurrent()) return;
    // A client keeps its list of chats in memory after its log-out.
    if (client.isClosed) return this.#loseUser("erased");
    const surface = new ElementSurface(this.#shadow, client, this.#Pane, signal);
    this.#shown = { surface, client, subject };
    surface.drawPane(this.chat);
  }

  /** @param {string} reason As in the client's event `logout`. */
  #loseUser(reason) {
    // The element already waits for its next assertion, which it must not forget.
    if (this.#shown?.surface.isConcealed) return this.#clear();
    this.#forgetUser();
    if (reason === "logout") return;
    this.#report(Object.assign(new Error(`The log-in has ended: ${reason}`), { code: reason }));
  }

  /** @type {(thrown: unknown, retryMilliseconds?: number) => void} */
  #fail(thrown, retryMilliseconds) {
    /** @type {Error & {code?: string, isTemporary?: boolean}} */
    const error = thrown instanceof Error ? thrown : new Error(`${thrown}`);
    this.#startCount += 1;
    this.#clear();
    if (retryMilliseconds || error.isTemporary || error.code === "offline") {
      const timer = setTimeout(() => this.#start(), retryMilliseconds ?? START_RETRY_MILLISECONDS);
      this.#lifetime.signal.addEventListener("abort", () => clearTimeout(timer));
    }
    this.#report(error, () => this.#start());
  }

  /** @type {(error: Error, retry?: () => void) => void} */
  #report(error, retry) {
    this.#drawProblem = () => {
      const refused = t("The chat could not log you in. Reload the page.");
      const words = { wrong_credentials: refused, invalid_field: refused, erased: refused };
      const parts = [problem(explain(error, words)), retry && button(t("Try again"), retry)];
      this.#shadow.replaceChildren(surfaceRoot(element("div.empty", parts)));
    };
    this.#drawProblem();
    if (fire(this, "error", error)) console.warn(`<${this.localName}>: ${error.message}`);
  }
}

import { wholeText } from "./actions.js";
import { isWatched } from "./attention.js";
import { positionIn, shownCounts } from "./counts.js";
import { showFailure } from "./dialogs.js";
import { beforeNextFrame, element, fillIfChanged, listen, skeleton } from "./elements.js";
import { EntryRows } from "./entries.js";
import { isTurnover, shownKind } from "./folding.js";
import { button } from "./forms.js";
import { icon, iconButton } from "./icons.js";
import { withScreens } from "./loader.js";
import { firstName, partnerOf } from "./names.js";
import { PinnedLine } from "./pins.js";
import { watchReading } from "./reading.js";
import { explain } from "./refusals.js";
import { forgetLinkedMessage } from "./routes.js";
import { writingLimit } from "./rules.js";
import { Scroller } from "./scroller.js";
import { isFeatureHidden, isFromCard, perClient, surfaceOf } from "./surface.js";
import { t } from "./texts.js";
import { calendarDate, shownTime } from "./times.js";
import { unlessConfined } from "./ways.js";

/** The newest page of a timeline has at least so many entries. */
const NEWEST_ENTRIES = 40;
/** After so many pages of only replies, expired messages, joins and leaves, the user must ask. */
const BARE_PAGES_MAXIMUM = 5;
const BARE_PAGES_PER_CLICK = 25;
/** `{seq, offset}` of the top row, for each chat that the user has left above its end. */
const keptPlaces = perClient(() => new Map());

/** The place of a chat's first unread entry, if there is one. */
function unreadPlace({ unread, read, hidden_through: hidden = 0 }) {
  return unread > 0 ? { seq: Math.max(read, hidden) + 1 } : undefined;
}

/** The entry around which a timeline must load for a place. None means the newest ones. */
function anchorOf(place, { head }) {
  return place?.seq <= head - NEWEST_ENTRIES ? Math.max(1, place.seq - 1) : undefined;
}

/** The messages of the open chat or of a thread. It loads pages as they come near the view. */
export class MessageLog {
  #client;
  #timeline;
  #rows;
  #scroller;
  #reading;
  #subscriptions;
  #start = element("div.edge");
  #end = element("div");
  #newest = iconButton("down", t("To the newest message"), {
    class: "icon newest",
    hidden: true,
    onclick: () => this.reveal(),
  });
  #mention = iconButton("at", t("To the next mention"), {
    class: "icon newest next-mention",
    hidden: true,
    onclick: () => showFailure(() => this.#revealMention()),
  });
  #redraw = beforeNextFrame(() => this.#draw());
  /** The message to scroll to when it has loaded. */
  #wantedSeq;
  /** Or the place at which the view is to begin. */
  #wantedPlace;
  /** Whether messages arrive before the user's eyes. Only they push unread ones out of view. */
  #isWatched = false;
  /** On a narrow screen, a thread or the details cover the log. A page can also hide it. */
  #isCovered = false;
  #drawnHead;
  /** Whether the rows reach the end. The timeline has a page one frame before they show it. */
  #isEndDrawn = false;
  #isPaging = false;
  #barePagesLeft = { loadOlder: BARE_PAGES_MAXIMUM, loadNewer: BARE_PAGES_MAXIMUM };
  #openThread;

  /**
   * `actions` has `reply(entry)`, `edit(entry)` and `rewrite(text, files)`. The main log also has
   * `openThread(first, seq)`, and that of a thread has the library's `thread`.
   */
  constructor(client, chat, seq, { thread, ...actions }) {
    this.#openThread = actions.openThread;
    this.#client = client;
    this.#wantedSeq = seq;
    const row = client.chats.get(chat);
    this.#drawnHead = row.head;
    if (!seq && !thread) this.#wantedPlace = keptPlaces(client).get(chat) ?? unreadPlace(row);
    if (!seq && thread) this.#wantedPlace = unreadPlace(positionIn(client, thread));
    this.#timeline = thread ?? client.open(chat, seq ?? anchorOf(this.#wantedPlace, row));
    const hides = (feature) => isFeatureHidden(this.node, feature);
    const drawCard = (text, item) => surfaceOf(this.node)?.cards?.draw(text, item, this.#timeline);
    this.#rows = new EntryRows({ client, timeline: this.#timeline, hides, drawCard, ...actions });
    if (!thread) this.pinned = new PinnedLine(client, this.#timeline);
    const content = element("div.content", this.#start, this.#rows.node, this.#end);
    this.#scroller = new Scroller(content, this.#rows.node, () => this.#viewMoved());
    const seenSeq = () => (this.#wantedPlace || !isWatched(this.node) ? 0 : this.lastVisibleSeq);
    this.#reading = watchReading(client, this.#timeline, seenSeq);
    this.node = element("div.log", this.#scroller.node, this.#mention, this.#newest);
    this.node.oncopy = (event) => isFromCard(event) || this.#rows.copySelection(event);
    // The first rows do not wait for the next frame to begin.
    this.#timeline.onChange(() => (this.#rows.node.firstChild ? this.#redraw() : this.#draw()));
    const names = ["chats", "people", "receipts", "status", "properties", "threads"];
    const redrawAll = () => {
      this.#rows.invalidate();
      this.#redraw();
    };
    this.#subscriptions = [
      listen(client, names, redrawAll),
      client.on("draft", (place) => !thread && place !== chat && redrawAll()),
      client.on("status", () => {
        this.#isWatched = false;
        if (this.#timeline.hasNewer && !this.#wantedPlace) this.#drawnHead = 0;
      }),
      client.on("message", (entry) => {
        if (entry.chat === chat) this.#isWatched = isWatched(this.node);
      }),
    ];
    this.#drawEnd();
  }

  get lastVisibleSeq() {
    return this.#rows.lastSeqAmong(this.#scroller.visibleRows);
  }

  /** The user's newest message, if it is in the window and can be edited. */
  get lastOwnMessage() {
    const { entries, unsent, hasNewer } = this.#timeline;
    if (hasNewer || unsent.length > 0) return undefined;
    const isOwn = ({ kind, from }) => kind === "message" && from === this.#client.user;
    const hasBubble = (entry) => shownKind(this.#timeline, entry) === "message";
    return entries.findLast((entry) => isOwn(entry) && !entry.deleted && hasBubble(entry));
  }

  wholeText(entry) {
    return wholeText(this.#timeline, entry);
  }

  focus() {
    this.#rows.focusLast();
  }

  /** Scrolls to the message at `seq`, or to the newest one. */
  reveal(seq) {
    const timeline = this.#timeline;
    this.#wantedSeq = seq;
    this.#wantedPlace = undefined;
    this.#isWatched = true;
    if (seq ? !this.#rows.find(seq) : timeline.hasNewer) {
      this.#barePagesLeft.loadOlder = this.#barePagesLeft.loadNewer = BARE_PAGES_MAXIMUM;
      timeline.jump(seq);
    }
    if (!seq) {
      timeline.isFollowing = true;
      this.#scroller.scrollToEnd();
      if (!timeline.thread) forgetLinkedMessage(timeline.chat);
    }
    this.#redraw();
  }

  close() {
    for (const stop of this.#subscriptions) stop();
    this.#reading.stop();
    this.#scroller.close();
    this.#timeline.close();
  }

  #draw() {
    if (!this.node.isConnected) return;
    if (!this.#timeline.thread) this.#noticeMissedMessages();
    const change = () => {
      this.pinned?.draw();
      this.#rows.draw();
      this.#isEndDrawn = !this.#timeline.hasNewer;
      this.#drawStart();
      this.#drawEnd();
    };
    this.#scroller.keepingPlace(change, { mayFollow: this.#timeline.isFollowing });
    if (this.#wantedSeq) this.#showWanted();
    if (this.#wantedPlace && this.#scroller.hasArea) this.#takePlace();
    this.#viewMoved();
  }

  #showWanted() {
    const [timeline, seq] = [this.#timeline, this.#wantedSeq];
    const entry = timeline.entries.find((other) => other.seq === seq);
    const kind = entry && shownKind(timeline, entry);
    const isFolded = kind === "reply" || kind === "expired";
    const row = isFolded ? this.#rows.findFrom(seq) : this.#rows.find(seq);
    if (!row && !isFolded) return;
    this.#wantedSeq = undefined;
    if (row) this.#scroller.scrollToRow(row.node);
    else this.#scroller.scrollToEnd();
    if (kind === "reply") this.#openThread(entry.thread, seq);
    else row?.highlight();
  }

  #noticeMissedMessages() {
    const timeline = this.#timeline;
    const row = this.#client.chats.get(timeline.chat);
    const isSeen = this.#isWatched && !this.#isCovered;
    const isMissed = row.head > this.#drawnHead && !isSeen && row.unread > 0;
    this.#drawnHead = row.head;
    if (!isMissed || !timeline.isFollowing || timeline.unsent.length > 0) return;
    this.#wantedPlace = unreadPlace(row);
    this.#rows.markUnread();
    const anchor = anchorOf(this.#wantedPlace, row);
    if (anchor) timeline.jump(anchor);
  }

  /** The place stays wanted until the entries above and below it have loaded. */
  #takePlace() {
    const { entries, isLoaded, hasOlder, hasNewer, error } = this.#timeline;
    const { seq, offset } = this.#wantedPlace;
    const row = this.#rows.findFrom(seq);
    if (row) this.#scroller.placeRow(row.node, offset);
    else this.#scroller.scrollToEnd();
    const isPartial = (hasOlder && entries[0]?.seq > seq) || (hasNewer && this.#scroller.isAtEnd);
    const isStuck = error && !(error.code === "offline" && this.#client.isOnline);
    const rests = Object.values(this.#barePagesLeft).includes(0);
    if (isLoaded && (!isPartial || isStuck || rests)) this.#wantedPlace = undefined;
  }

  #keepPlace() {
    const { chat, isFollowing } = this.#timeline;
    if (isFollowing) return keptPlaces(this.#client).delete(chat);
    const [top] = this.#scroller.visibleRows;
    const seq = this.#rows.seqOf(top);
    if (seq) keptPlaces(this.#client).set(chat, { seq, offset: this.#scroller.offsetOf(top) });
  }

  async #revealMention() {
    const { read } = this.#client.chats.get(this.#timeline.chat);
    const seq = await this.#timeline.nextMention(Math.max(read, this.lastVisibleSeq));
    if (seq && this.node.isConnected) this.reveal(seq);
  }

  #drawStart() {
    const { entries, hasOlder, error, thread } = this.#timeline;
    const { isOnline } = this.#client;
    const rests = this.#barePagesLeft.loadOlder <= 0;
    fillIfChanged(this.#start, [hasOlder, entries[0]?.time, error?.code, isOnline, rests], () => {
      const date = !hasOlder && entries[0] && calendarDate(shownTime(entries[0]));
      if (!hasOlder) return date && (thread ? date : t("The beginning, {date}", { date }));
      if (rests) return this.#pagingButton("loadOlder", t("Look for earlier messages"));
      if (!error) return t("Loading earlier messages …");
      const retry = () => this.#timeline.loadOlder();
      return this.#failure(t("Earlier messages need a connection"), retry);
    });
  }

  #drawEnd() {
    const { chat, entries, unsent, isLoaded, hasOlder, hasNewer, error } = this.#timeline;
    const hasComing = unsent.length + this.#timeline.partial.length > 0;
    const hasMessages = hasComing || entries.some((entry) => entry.kind === "message");
    const isEmpty = !hasMessages && !hasOlder && !hasNewer && !this.#timeline.thread;
    const rests = hasNewer && this.#barePagesLeft.loadNewer <= 0;
    const isStuck = error && (hasNewer || !isLoaded);
    const row = this.#client.chats.get(chat);
    const [partner, isAlone] = [partnerOf(row), row.members_count === 1];
    const name = partner && firstName(this.#client, partner);
    const { isReader } = writingLimit(this.#client, chat);
    fillIfChanged(this.#end, [isLoaded, isEmpty, isStuck, name, isAlone, rests, isReader], () => {
      const offline = isLoaded
        ? t("Newer messages need a connection")
        : t("These messages need a connection");
      if (isStuck) return element("div.edge", this.#failure(offline, () => this.reveal()));
      if (!isLoaded) return skeleton(t("Loading messages"));
      const later = t("Look for later messages");
      if (rests) return element("div.edge", this.#pagingButton("loadNewer", later));
      if (isEmpty && isAlone && !partner) return this.#invitation();
      const greeting = name ? t("Say hello to {name}", { name }) : t("Say hello to everybody");
      return isEmpty && !isReader && element("p.empty", greeting);
    });
  }

  #pagingButton(load, label) {
    const goOn = () => {
      this.#barePagesLeft[load] = BARE_PAGES_PER_CLICK;
      this.#redraw();
    };
    return button(label, goOn, "link");
  }

  #invitation() {
    const share = (screens) => screens.shareInvite(this.#client, this.#timeline.chat);
    const invite = button(t("Invite people"), () => withScreens(share), "plain.invite");
    const words = element("p", t("Nobody else is in this chat."));
    return element("div.empty", words, unlessConfined(this.#client, invite));
  }

  #failure(offline, retry) {
    if (!this.#client.isOnline) return offline;
    return [explain(this.#timeline.error), button(t("Try again"), retry, "link")];
  }

  #viewMoved() {
    const timeline = this.#timeline;
    const { isAtEnd } = this.#scroller;
    // The store may have the newest messages, if the wanted ones cannot load.
    if (timeline.error) this.#newest.toggleAttribute("hidden", timeline.isFollowing);
    if (!timeline.isLoaded || !this.node.isConnected) return;
    const wasCovered = this.#isCovered;
    this.#isCovered = !this.#scroller.hasArea;
    if (wasCovered && !this.#isCovered) this.#redraw();
    const wantedSeq = this.#wantedSeq ?? this.#wantedPlace?.seq;
    const isJumping = wantedSeq < timeline.entries[0]?.seq && timeline.hasOlder;
    if (!isAtEnd) timeline.isFollowing = false;
    else if (this.#isEndDrawn && !timeline.hasNewer && !isJumping) timeline.isFollowing = true;
    const { unread, mentions, unread_more } = positionIn(this.#client, timeline);
    const { count } = shownCounts({ unread, unread_more });
    fillIfChanged(this.#newest, count, () => [icon("down"), count && element("span.count", count)]);
    this.#newest.toggleAttribute("hidden", timeline.isFollowing);
    const leadsToMention = !timeline.isFollowing && !timeline.thread && mentions > 0;
    this.#mention.toggleAttribute("hidden", !leadsToMention);
    if (!this.#wantedPlace && !timeline.thread) this.#keepPlace();
    this.#reading.check();
    if (!this.#isPaging) this.#loadNearbyPage();
  }

  async #loadNearbyPage() {
    const timeline = this.#timeline;
    const { isNearStart, isNearEnd } = this.#scroller;
    const left = this.#barePagesLeft;
    const needsNewer = isNearEnd && timeline.hasNewer && !timeline.isFollowing && left.loadNewer;
    if (!needsNewer && !(isNearStart && timeline.hasOlder && left.loadOlder)) return;
    this.#isPaging = true;
    const load = needsNewer ? "loadNewer" : "loadOlder";
    const known = new Set(timeline.entries.map(({ seq }) => seq));
    await timeline[load]();
    const added = timeline.entries.filter(({ seq }) => !known.has(seq));
    if (added.some((entry) => shownKind(timeline, entry) === "message")) {
      left[load] = BARE_PAGES_MAXIMUM;
    } else if (added.some((one) => one.kind === "message" || isTurnover(one, this.#client.user))) {
      left[load] -= 1;
    }
    // The next page waits until this one is drawn, and for a second after a failure.
    if (timeline.error) await new Promise((resolve) => setTimeout(resolve, 1000));
    requestAnimationFrame(() => {
      this.#isPaging = false;
      this.#viewMoved();
    });
  }
}

import { wholeText } from "./actions.js";
import { beforeNextFrame, element, fillIfChanged, listen, skeleton } from "./elements.js";
import { EntryRows } from "./entries.js";
import { button } from "./forms.js";
import { icon, iconButton } from "./icons.js";
import { firstName, partnerOf } from "./names.js";
import { PinnedLine } from "./pins.js";
import { watchReading } from "./reading.js";
import { explain } from "./refusals.js";
import { addressOf } from "./routes.js";
import { Scroller } from "./scroller.js";
import { calendarDate } from "./times.js";

/** The messages of the open chat. It loads pages as they come near the view. */
export class MessageLog {
  #client;
  #timeline;
  #rows;
  #scroller;
  #reading;
  #stopListening;
  #start = element("div.edge");
  #end = element("div");
  #newest = iconButton("down", "To the newest message", {
    class: "icon newest",
    hidden: true,
    onclick: () => this.reveal(),
  });
  #redraw = beforeNextFrame(() => this.#draw());
  /** The message to scroll to when it has loaded. */
  #wantedSeq;
  #isPaging = false;

  /** `actions` has `reply(entry)`, `edit(entry)` and `rewrite(text, files)`. */
  constructor(client, chat, seq, actions) {
    this.#client = client;
    this.#wantedSeq = seq;
    this.#timeline = client.open(chat, seq);
    this.#rows = new EntryRows({ client, timeline: this.#timeline, ...actions });
    this.pinned = new PinnedLine(client, this.#timeline);
    const content = element("div.content", this.#start, this.#rows.node, this.#end);
    this.#scroller = new Scroller(content, this.#rows.node, () => this.#viewMoved());
    this.#reading = watchReading(client, chat, () => this.lastVisibleSeq);
    this.node = element("div.log", this.#scroller.node, this.#newest);
    // The first rows do not wait for the next frame to begin.
    this.#timeline.onChange(() => (this.#rows.node.firstChild ? this.#redraw() : this.#draw()));
    const names = ["chats", "people", "receipts", "status", "properties", "features"];
    this.#stopListening = listen(client, names, () => {
      this.#rows.invalidate();
      this.#redraw();
    });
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
    return entries.findLast((entry) => isOwn(entry) && !entry.deleted);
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
    if (seq ? !this.#rows.find(seq) : timeline.hasNewer) timeline.jump(seq);
    if (!seq) {
      timeline.isFollowing = true;
      this.#scroller.scrollToEnd();
      const address = addressOf(timeline.chat);
      if (location.hash !== address) history.replaceState(null, "", address);
    }
    this.#redraw();
  }

  close() {
    this.#stopListening();
    this.#reading.stop();
    this.#scroller.close();
    this.#timeline.close();
  }

  #draw() {
    if (!this.node.isConnected) return;
    const change = () => {
      this.pinned.draw();
      this.#rows.draw();
      this.#drawStart();
      this.#drawEnd();
    };
    this.#scroller.keepingPlace(change, { mayFollow: this.#timeline.isFollowing });
    const wanted = this.#wantedSeq && this.#rows.find(this.#wantedSeq);
    if (wanted) {
      this.#wantedSeq = undefined;
      this.#scroller.scrollToRow(wanted.node);
      wanted.highlight();
    }
    this.#viewMoved();
  }

  #drawStart() {
    const { entries, hasOlder, error } = this.#timeline;
    const { isOnline } = this.#client;
    fillIfChanged(this.#start, [hasOlder, entries[0]?.time, error?.code, isOnline], () => {
      if (!hasOlder) return entries[0] && `The beginning, ${calendarDate(entries[0].time)}`;
      if (!error) return "Loading earlier messages …";
      return this.#failure("Earlier messages", () => this.#timeline.loadOlder());
    });
  }

  #drawEnd() {
    const { chat, entries, unsent, isLoaded, hasOlder, hasNewer, error } = this.#timeline;
    const hasMessages = unsent.length > 0 || entries.some((entry) => entry.kind === "message");
    const isEmpty = !hasMessages && !hasOlder && !hasNewer;
    const isStuck = error && (hasNewer || !isLoaded);
    const partner = partnerOf(this.#client.chats.get(chat));
    const name = partner ? firstName(this.#client, partner) : "everybody";
    fillIfChanged(this.#end, [isLoaded, isEmpty, isStuck, name], () => {
      const subject = isLoaded ? "Newer messages" : "These messages";
      if (isStuck) return element("div.edge", this.#failure(subject, () => this.reveal()));
      if (!isLoaded) return skeleton("Loading messages");
      return isEmpty && element("p.empty", `Say hello to ${name}`);
    });
  }

  #failure(subject, retry) {
    if (!this.#client.isOnline) return `${subject} need a connection`;
    return [explain(this.#timeline.error), button("Try again", retry, "link")];
  }

  #viewMoved() {
    const timeline = this.#timeline;
    const { isAtEnd } = this.#scroller;
    if (!timeline.isLoaded || !this.node.isConnected) return;
    const isJumping = this.#wantedSeq < timeline.entries[0]?.seq && timeline.hasOlder;
    if (!isAtEnd) timeline.isFollowing = false;
    else if (!timeline.hasNewer && !isJumping) timeline.isFollowing = true;
    const { unread } = this.#client.chats.get(timeline.chat);
    const badge = () => unread > 0 && element("span.count", `${unread}`);
    fillIfChanged(this.#newest, unread, () => [icon("down"), badge()]);
    this.#newest.toggleAttribute("hidden", timeline.isFollowing);
    this.#reading.check();
    if (!this.#isPaging) this.#loadNearbyPage();
  }

  async #loadNearbyPage() {
    const timeline = this.#timeline;
    const { isNearStart, isNearEnd } = this.#scroller;
    const needsNewer = isNearEnd && timeline.hasNewer && !timeline.isFollowing;
    if (!needsNewer && !(isNearStart && timeline.hasOlder)) return;
    this.#isPaging = true;
    await (needsNewer ? timeline.loadNewer() : timeline.loadOlder());
    // The next page waits until this one is drawn, and for a second after a failure.
    if (timeline.error) await new Promise((resolve) => setTimeout(resolve, 1000));
    requestAnimationFrame(() => {
      this.#isPaging = false;
      this.#viewMoved();
    });
  }
}

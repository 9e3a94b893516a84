import Base
import ClusterRequests
import MessageWire
import Settings

/// Sends the entries of one message group's chats to one hook, which is a webhook at the operator's
/// server.
///
/// It finds the chats with new entries, reads the entries, posts them, and moves the hook's
/// position past them. The position says how far the hook has got in each chat, and the group
/// stores it. If the hook fails, the position moves only past the accepted entries, and the chat is
/// tried again after a pause. The position passes no other entry, unless no node wants it.
struct EntryReader: HookReader {
    /// Entries of one chat that are on their way to the hook.
    private struct Posting: Sendable {
        var span: ChatSpan
        /// The events whose outcome is not known yet.
        var eventsCount: Int
        var retryAt: Instant?
    }

    /// The least time between two searches for new entries.
    private static let interval: Duration = .milliseconds(20)
    /// The time after which a chat that waits for the nodes to agree is read again.
    private static let disagreementDelay: Duration = .seconds(2)

    /// The kinds of event that the hook wants.
    private let kinds: [String]
    /// Finds the chats with entries after the hook's position, and moves that position.
    private var chats: HookBacklog
    private var isReading = false
    /// The chats whose events `HookDispatcher` is sending.
    private var posting: [ChatID: Posting] = [:]
    /// The chats that wait for a retry, because the hook or the read of their entries has failed,
    /// or because another node may want their next entry.
    private var held = HeldChats()
    /// For chats in `held`, the entries that the hook has accepted. The position moves past them
    /// when the wait is over.
    private var heldSpans: [ChatID: ChatSpan] = [:]

    init(for hook: HookSettings, in group: ReplicaGroupID) {
        kinds = hook.events
        chats = HookBacklog(name: hook.name + "/entries", in: group, interval: Self.interval)
    }

    var backlog: HookBacklog? { chats }

    mutating func record(_ changes: [AppliedEffect<AppliedChange>], at now: Instant) -> Instant? {
        chats.recordChange()
    }

    mutating func advance(
        to now: Moment, hasRoom: Bool, present: PresenceProbe, into output: inout HookOutput
    ) -> Instant? {
        for chat in held.takeDue(at: now.monotonic) {
            if let span = heldSpans.removeValue(forKey: chat) {
                chats.finish(span)
            } else {
                chats.release(chat)
            }
        }
        let wantsMore = hasRoom && !isReading && held.count < HeldChats.countMaximum
        return .earliest(
            chats.advance(to: now.monotonic, wantsMore: wantsMore, into: &output), held.nextDue)
    }

    mutating func take(
        _ answer: ClusterResponse, to question: HookQuestion, at now: Moment,
        into output: inout HookOutput
    ) {
        switch question {
        case .backlog:
            let spans = chats.found(answer, at: now.monotonic, into: &output)
            isReading = !spans.isEmpty
            guard isReading else { return }
            output.ask(.groupQuery(.entries(spans), chats.group), for: .contents(spans))
        case .move: chats.moved(answer, at: now.monotonic)
        case .contents(let spans):
            isReading = false
            guard case .page(.entries(let found)) = answer, !found.isEmpty else {
                let time = now.monotonic + HookOutput.retryDelay
                return spans.forEach { held.hold($0.chat, until: time) }
            }
            post(found[...], of: spans, at: now.monotonic, into: &output)
        case .batch: unreachable("entries have no batches")
        }
    }

    /// Makes events of the entries. The group's answer has a size limit, so `found` may end before
    /// the spans do. The next search for new entries then continues from there.
    private mutating func post(
        _ found: ArraySlice<FoundEntry>, of spans: [ChatSpan], at now: Instant,
        into output: inout HookOutput
    ) {
        var rest = found
        if let last = found.last { chats.continueSearch(after: last.chat) }
        for var span in spans {
            var entries: ArraySlice<FoundEntry> = rest.prefix { $0.chat == span.chat }
            guard !rest.isEmpty else {
                chats.release(span.chat)
                continue
            }
            rest = rest.dropFirst(entries.count)
            if rest.isEmpty, let last = entries.last { span.through = last.entry.seq }
            if !output.doNodesAgree, let end = entries.firstIndex(where: { isLeftOut($0) }) {
                entries = entries[..<end]
                guard let last = entries.last else {
                    held.hold(span.chat, until: now + Self.disagreementDelay)
                    continue
                }
                span.through = last.entry.seq
            }
            // History that was imported from another messenger causes no events.
            let wanted = entries.filter { kinds.contains($0.kindName) && !$0.entry.isImported }
            guard !wanted.isEmpty else {
                chats.finish(span)
                continue
            }
            posting[span.chat] = Posting(span: span, eventsCount: wanted.count)
            output.events += wanted.map(HookEvent.init)
        }
    }

    /// Whether this node does not list the entry's kind, though another node could.
    private func isLeftOut(_ found: FoundEntry) -> Bool {
        let kind = found.kindName
        return !kinds.contains(kind) && HookSettings.entryKinds.contains(kind)
            && !found.entry.isImported
    }

    /// Records the outcome of one event. `.again` means that it must be retried, so the position
    /// may move only up to the entry before it.
    mutating func settle(_ event: HookEvent, as fate: HookEvent.Fate, at now: Instant) {
        guard var open = posting.removeValue(forKey: event.chat) else {
            unreachable("\(event.chat) has no events under way")
        }
        var fate = fate
        if isPlanted(.failedEntrySkipped) { fate = .done }
        if case .again(let time) = fate {
            open.span.through = min(open.span.through, SequenceNumber(event.seq.rawValue - 1))
            open.retryAt = max(time, open.retryAt ?? time)
        }
        open.eventsCount -= 1
        guard open.eventsCount == 0 else { return posting[event.chat] = open }
        guard let time = open.retryAt else { return chats.finish(open.span) }
        held.hold(event.chat, until: time)
        if open.span.through > open.span.after { heldSpans[event.chat] = open.span }
    }
}

import Base
import FaultTesting

/// The rule of what is unread, applied to the whole log.
extension CountedChat {
    /// One reader's request, as far as it affects the counts.
    struct View {
        let reader: Int
        /// Whether this reader has blocked each of the others.
        let blocks: [Certainty]
        /// The true times of the request and of its answer.
        let times: ClosedRange<WallTime>
    }

    /// What is unread for a member in the main conversation, in one thread, or in several of these.
    struct Tally {
        var unread = CountBounds()
        var mentions = CountBounds()
        /// The part of `unread` that comes after the member's position in the main conversation.
        var afterRead = CountBounds()
        /// Whether some of it may have left the recent list.
        var hasOlder = false

        static func + (left: Tally, right: Tally) -> Tally {
            Tally(
                unread: left.unread + right.unread, mentions: left.mentions + right.mentions,
                afterRead: left.afterRead + right.afterRead,
                hasOlder: left.hasOlder || right.hasOlder)
        }
    }

    /// Even correct clocks are up to 20 ms off.
    private static let toleranceMilliseconds: Int64 = 50
    private static let previewMessagesMaximum = 64

    func hasExpired(_ message: Message, during times: ClosedRange<WallTime>) -> Certainty {
        guard let end = message.end,
            end
                <= times.upperBound.adding(
                    milliseconds: Self.toleranceMilliseconds + leadMilliseconds)
        else { return .no }
        return end.adding(milliseconds: Self.toleranceMilliseconds) <= times.lowerBound
            ? .yes : .maybe
    }

    /// Whether the reader sees the message: it is not deleted, expired, cleared, from before the
    /// reader's join, or by a blocked author. It need not be relevant to the reader.
    private func isPresent(_ message: Message, to member: Member, in view: View) -> Certainty {
        guard !message.isDeleted, message.seq > max(member.joined, member.cleared) else {
            return .no
        }
        return max(view.blocks[message.draft.author], hasExpired(message, during: view.times))
            .opposite
    }

    func isUnread(_ message: Message, in view: View) -> Certainty {
        guard let member = members[view.reader],
            message.seq > position(of: member, in: message.readScope).read
        else { return .no }
        let despiteBlocks = max(
            message.concernsWithoutFirstMention[view.reader],
            message.readScope.map { hearsAuthor(of: $0, in: view) } ?? .yes)
        let counts = min(
            message.concerns[view.reader], despiteBlocks, isPresent(message, to: member, in: view))
        let mayBeRead = message.readScope.map(unsettled[view.reader].contains) == true
        return min(counts, mayBeRead || isCrowded(view.reader, message) ? .maybe : .yes)
    }

    func hearsAuthor(of seq: SequenceNumber, in view: View) -> Certainty {
        view.blocks[messages[index(of: seq)].draft.author].opposite
    }

    /// Whether a late copy of the reader's call may make the chat drop the position of the
    /// message's thread.
    private func isCrowded(_ reader: Int, _ message: Message) -> Bool {
        message.readScope != nil && !unsettled[reader].isEmpty
            && members[reader]?.threads.count ?? 0 > Readers.threadPositionsMaximum
    }

    func tally(in view: View, hasMore: Bool) -> Tally {
        let threads = members[view.reader]?.threads.keys ?? []
        return threads.reduce(tally(of: nil, in: view, hasMore: hasMore)) {
            $0 + tally(of: $1, in: view, hasMore: hasMore)
        }
    }

    /// Counts what is unread in one read scope.
    ///
    /// - Parameter readScope: a thread, or nil for the main conversation.
    /// - Parameter hasMore: whether the answer may count all older messages as one.
    func tally(of readScope: SequenceNumber?, in view: View, hasMore: Bool) -> Tally {
        guard let member = members[view.reader] else { return Tally() }
        let (position, newestOlder) = (position(of: member, in: readScope), newestOlder)
        let later = messages[index(of: position.read.next)...]
        var (tally, older) = (Tally(), CountBounds())
        for message in later where message.readScope == readScope {
            let counts = isUnread(message, in: view)
            tally.mentions.add(min(counts, message.mentions[view.reader]))
            guard message.seq > newestOlder else {
                older.add(counts)
                continue
            }
            tally.unread.add(counts)
            if message.seq > member.main.read { tally.afterRead.add(counts) }
        }
        let left = later.prefix { $0.seq <= newestOlder }
        older.highest = UInt64(olderMaximum(among: left, of: readScope, after: position, in: view))
        if hasMore { older.lowest = min(older.lowest, 1) }
        tally.unread = tally.unread + older
        tally.afterRead.lowest += readScope == nil ? older.lowest : 0
        tally.afterRead.highest += older.highest
        tally.hasOlder = older.highest > 0
        return tally
    }

    /// The highest count that the real chat may report for messages that have left the recent list.
    /// Of these it knows only how many were unread, when the last one expires, and their author if
    /// all have the same.
    private func olderMaximum(
        among left: ArraySlice<Message>, of readScope: SequenceNumber?, after position: Position,
        in view: View
    ) -> Int {
        guard let member = members[view.reader] else { return 0 }
        let passed = max(position.read, member.cleared)
        // After a mark or a clearing among these messages, all that follow it may count. In a
        // thread all later entries may, because its position does not know which are messages.
        let following =
            readScope == nil
            ? left.count { $0.seq > passed }
            : Int(max(newestOlder, passed).rawValue - passed.rawValue)
        func isRecorded(_ message: Message) -> Bool {
            message.readScope == readScope && message.concerns[view.reader] != .no
        }
        if position.isRough { return min(following, messages.count(where: isRecorded)) }
        let recorded = left.filter(isRecorded)
        let authors = Set(recorded.lazy.map(\.draft.author))
        if authors.count == 1, authors.allSatisfy({ view.blocks[$0] == .yes }) { return 0 }
        if recorded.allSatisfy({ hasExpired($0, during: view.times) == .yes }) { return 0 }
        // The deletion of an expired message lowers no sum, since it may never have been added.
        let summed = recorded.count { !$0.isDeleted || hasExpired($0, during: view.times) != .no }
        return min(following, summed)
    }

    /// The messages that the reader's row in the chat list may show as its preview; nil stands for
    /// none.
    func previews(in view: View) -> [SequenceNumber?] {
        guard let member = members[view.reader] else { return [] }
        var allowed: [SequenceNumber?] = []
        for (age, message) in messages.reversed().enumerated() {
            if age == Self.previewMessagesMaximum { allowed.append(nil) }
            guard !message.draft.isCommit else { continue }
            let fits = min(isPresent(message, to: member, in: view), isMeant(message, in: view))
            if fits != .no { allowed.append(message.seq) }
            if fits == .yes { return allowed }
        }
        return allowed + [nil]
    }

    /// Whether the message is in the main conversation, is in a thread that the reader follows, or
    /// mentions the reader. The reader may have begun or ceased to follow since it came.
    private func isMeant(_ message: Message, in view: View) -> Certainty {
        guard let first = message.draft.thread else { return .yes }
        let reader = view.reader
        let thread = members[reader]?.threads[first]
        guard thread?.mayBeDropped != true, thread?.wasUnfollowed != true,
            !isCrowded(reader, message)
        else { return .maybe }
        let then = message.draft.author == reader ? .yes : message.concerns[reader]
        let isNamed = message.draft.mentionsAll || message.draft.named.contains(reader)
        let byMention = followsByFirstMention(first, reader)
        if byMention != .no, hearsAuthor(of: first, in: view) != .yes { return .maybe }
        return then.blurred(with: max(follows(first, reader), byMention, isNamed ? .maybe : .no))
    }

    /// The times by which the chat may be sorted in the reader's list; nil if the reader is no
    /// member.
    func activity(in view: View) -> ClosedRange<WallTime>? {
        guard let member = members[view.reader], let older = latest.last else { return nil }
        let blocked = latest[0].author.map { view.blocks[$0] } ?? .no
        let lowest = blocked == .no ? latest[0].time : older.time
        let reply = messages.last { message in
            message.seq > member.joined
                && message.draft.thread.map { member.threads[$0] != nil } == true
        }
        let unread = messages.last {
            $0.readScope != nil && isUnread($0, in: view) == .yes
        }
        let highest = blocked == .yes ? older.time : latest[0].time
        return max(lowest, unread?.time ?? lowest)...max(highest, reply?.time ?? highest)
    }
}

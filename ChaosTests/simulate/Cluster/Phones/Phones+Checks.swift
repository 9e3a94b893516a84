import Base
import ChatTypes
import ChatWire
import FaultTesting
import HTTPWire

/// Compares notifications, badges, and delivery and read receipts with the model. A message "rings"
/// if it causes a notification.
extension Phones {
    /// Pushes that arrive within this time may have overtaken each other, or a message.
    private static let overtakingTime = 200 * Nanoseconds.millisecond
    /// The longest time between two checks of whether a member, whose notification was postponed,
    /// is still present: a minute, plus the time to read.
    private static let checkInterval = 62 * Nanoseconds.second
    /// How long a due push may take. It is shorter than `checkInterval`, so that a push that is
    /// postponed once too often fails the run.
    private static let pushTimeout = 40 * Nanoseconds.second
    /// How long after the answer to a ping a node may take the user for present.
    private static let probeLifetime = 5 * Nanoseconds.second

    func unread(in chat: Int, for user: Int) -> [PhoneChat.Message] {
        chats[chat].messages.filter {
            chats[chat].isUnread($0, for: user, blocks: users[user].blocks)
        }
    }

    private func pushes(for user: Int) -> [PhoneLedger.Push] {
        cluster.phones.pushes[users[user].id] ?? []
    }

    /// Checks all rules while nobody acts.
    ///
    /// - Parameter isFinal: whether to wait for the notifications that presence has postponed.
    mutating func checkAtRest(isFinal: Bool) throws(Violation) {
        idle(milliseconds: 1_300)
        var counted: [[Int]] = []
        for user in users.indices { counted.append(try checkTotal(of: user)) }
        let began = world.now
        var isWaiting = true
        while isWaiting {
            isWaiting = false
            for user in users.indices {
                let missing = missingRing(for: user, isFinal: isFinal)
                guard let violation = missing ?? wrongBadge(of: user, counting: counted[user])
                else { continue }
                let due = isFinal ? max(began, lastCheck(of: user)) : began
                guard world.now < due.advanced(by: Self.pushTimeout), step() else {
                    throw violation
                }
                isWaiting = true
            }
            if isWaiting { idle(milliseconds: 400) }
        }
        for user in users.indices {
            try checkNewPushes(for: user)
            guard let bounds = badgeBounds(of: user, counting: counted[user]) else { continue }
            cluster.tally.count("BadgesAreTrue")
            cluster.count(bounds.isExact ? .exactBadges : .boundedBadges)
        }
        try checkReceipts(of: random.below(chats.count))
        try checkReceipts(of: random.below(2))
    }

    // MARK: Notifications

    /// Drops the duty to ring for each message that should not ring now, such as a read or muted
    /// one. The duty does not return if that changes again.
    mutating func excuseRings() {
        for (index, chat) in chats.enumerated() {
            for (place, message) in chat.messages.enumerated() {
                for user in users.indices where message.duties[user] != .never {
                    if chat.shouldRing(message, for: user, blocks: users[user].blocks) { continue }
                    chats[index].messages[place].duties[user] = .never
                }
            }
        }
    }

    /// Marks the messages whose recipient may be present. Presence only postpones a notification:
    /// the message must still ring afterwards.
    mutating func recordPresence() {
        for user in users.indices {
            if users[user].tab?.isInFront == true {
                users[user].presentUntil = world.now.advanced(by: Self.probeLifetime)
            }
            for chat in chats.indices {
                for (place, message) in chats[chat].messages.enumerated()
                where message.duties[user] == .atOnce
                    && message.times.lowerBound < users[user].presentUntil
                {
                    chats[chat].messages[place].duties[user] = .afterPresence
                }
            }
        }
    }

    /// The time by which the nodes have found the user absent, in each chat with a postponed
    /// notification.
    private func lastCheck(of user: Int) -> WorldTime {
        users[user].presentUntil.advanced(by: Self.checkInterval)
    }

    private func missingRing(for user: Int, isFinal: Bool) -> Violation? {
        for chat in chats {
            let due = chat.messages.last {
                isFinal ? $0.duties[user] != .never : $0.duties[user] == .atOnce
            }
            let id = chat.id.digits
            guard let due,
                !pushes(for: user).contains(where: {
                    !$0.isSilent && $0.seq >= due.seq && $0.chat == id
                })
            else { continue }
            return Violation(
                "PhonesRing",
                "\(chat.id):\(due.seq) of \(due.times.lowerBound) is unread for user \(users[user].id), but has not rung"
            )
        }
        return nil
    }

    /// Checks that only messages that are relevant to the user have rung, and that no silent update
    /// has removed the notification of an unread message.
    private mutating func checkNewPushes(for user: Int) throws(Violation) {
        for push in pushes(for: user).dropFirst(users[user].checkedPushesCount) {
            users[user].checkedPushesCount += 1
            // An unanswered attempt may have created a further group chat, which the model does not
            // know.
            guard let chat = chats.first(where: { $0.id.digits == push.chat }) else { continue }
            if push.isSilent {
                guard push.seq <= chat.members[user].map({ max($0.read, $0.joined) }) ?? chat.head
                else {
                    throw Violation("BadgesAreTrue", "\(push.id) passes the user's position")
                }
                continue
            }
            cluster.tally.count("PhonesRing")
            guard let message = chat.messages.first(where: { $0.seq == push.seq }),
                message.concerns[user] != .never
            else { throw Violation("PhonesRing", "\(push.id) does not concern its user") }
            let isLate = push.time > message.times.upperBound.advanced(by: 60 * Nanoseconds.second)
            cluster.count(isLate ? .ringsAfterPresence : .rings)
        }
    }

    // MARK: Badges

    /// Checks the user's `unread_total`, and returns the chats that count towards it.
    private mutating func checkTotal(of user: Int) throws(Violation) -> [Int] {
        let request = Request(.chats(cursor: nil, limit: 100))
        var page: ConversationPage = try ask(request, by: user)
        // There is no total if a group has not answered.
        for _ in 0..<40 where page.unreadTotal == nil {
            idle(milliseconds: 500)
            page = try ask(request, by: user)
        }
        let counted = chats.indices.filter { chat in
            guard let member = chats[chat].members[user], !member.isMuted else { return false }
            guard case .untilMessage(let seq) = member.archiving else {
                return member.archiving == .off
            }
            if unread(in: chat, for: user).contains(where: { $0.seq > seq }) { return true }
            // Some other entries, such as a join, end the archiving too. The model takes the answer
            // from the chat's row.
            let row = page.chats.first { $0.chat == chats[chat].id }
            return chats[chat].head > seq && row?.settings.isArchived == false
        }
        let counts = counted.map { unread(in: $0, for: user).count }
        cluster.tally.count("BadgesAreTrue")
        guard page.unreadTotal == UInt64(counts.reduce(0, +)) else {
            let rows = page.chats.map { "\($0.chat): \($0.counts)" }
            throw Violation(
                "BadgesAreTrue",
                "user \(users[user].id) should count \(counts) in \(counted.map { chats[$0].id }), but has"
                    + " the total \(page.unreadTotal?.description ?? "none") and the rows \(rows)")
        }
        cluster.count(.totals)
        return counted
    }

    /// How long before a push its total may have been counted. A near message group counts at once,
    /// but the push waits for the farthest one. That takes a round trip to the group's leader, and
    /// another in which a quorum confirms the read.
    private var totalAgeMaximum: Int64 {
        Self.overtakingTime + 2 * cluster.network.longestRoundTrip
    }

    /// The bounds of the user's badge. It is the unread total, but may lack what has come since the
    /// total of the last push was counted. Nil if a fault since then may have lost a silent update.
    private func badgeBounds(of user: Int, counting counted: [Int]) -> CountBounds? {
        guard let last = pushes(for: user).last, last.badge != nil else { return nil }
        let countedAt = last.time.advanced(by: -totalAgeMaximum)
        guard countedAt > disturbedAt else { return nil }
        var bounds = CountBounds()
        for chat in counted {
            let mayHaveReturned =
                chats[chat].members[user]?.archiving != .off && chats[chat].activeAt > countedAt
            for message in unread(in: chat, for: user) {
                bounds.add(mayHaveReturned || message.times.upperBound > countedAt ? .maybe : .yes)
            }
        }
        return bounds
    }

    private func wrongBadge(of user: Int, counting counted: [Int]) -> Violation? {
        guard let bounds = badgeBounds(of: user, counting: counted),
            let last = pushes(for: user).last
        else { return nil }
        let latest = pushes(for: user).filter {
            $0.time.advanced(by: Self.overtakingTime) > last.time
        }
        guard !latest.compactMap(\.badge).contains(where: bounds.contains) else { return nil }
        return Violation(
            "BadgesAreTrue",
            "the phone of user \(users[user].id) should show \(bounds), but has shown"
                + " \(last.badge ?? 0) since \(last.id) at \(last.time)")
    }

    // MARK: Receipts

    /// Checks that each delivery and read receipt is the position of the member's own last mark.
    /// Without a mark, a receipt must cover no message.
    private mutating func checkReceipts(of index: Int) throws(Violation) {
        let chat = chats[index]
        let viewer = chat.users[0]
        let thread = random.chance(0.5) ? chat.messages.last { $0.thread != nil }?.thread : nil
        let target = chat.path + "/receipts" + (thread.map { "?thread=\($0.rawValue)" } ?? "")
        let answer: ReceiptsAnswer = try ask(Request("GET", target), by: viewer)
        cluster.tally.count("ReceiptsAreTrue", answer.receipts.count)
        for receipt in answer.receipts {
            guard let user = users.firstIndex(where: { $0.phone.user == receipt.user }),
                let member = chat.members[user], let read = receipt.read
            else { throw Violation("ReceiptsAreTrue", "\(target) has \(receipt)") }
            for (shown, marked) in [
                (read, member.position(in: thread)), (receipt.delivered, member.read),
            ] {
                guard marked > member.joined ? shown == marked : shown.rawValue <= 1 else {
                    throw Violation(
                        "ReceiptsAreTrue", "\(target) has \(receipt), who has marked \(marked)")
                }
            }
            cluster.count(.receipts)
        }
    }
}

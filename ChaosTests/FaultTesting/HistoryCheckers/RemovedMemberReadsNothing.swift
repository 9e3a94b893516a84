import Base
import ChatWire

/// A chat's members at each position decide who may send and read there. After a removal is
/// acknowledged, the removed user has no access to the chat.
enum RemovedMemberReadsNothing {
    /// The additions and removals of one user in one chat.
    private struct Membership {
        /// The positions of the removals, by when they were acknowledged.
        let removals: RunningMaximum<WorldTime, SequenceNumber>
        /// The positions of the additions, by when they were requested. An addition whose position
        /// is unknown counts as the latest.
        let additions: RunningMaximum<WorldTime, SequenceNumber>

        init(_ changes: [History.Change]) {
            removals = RunningMaximum(
                changes.compactMap { change in
                    guard case .remove = change.kind, let seq = change.seq else { return nil }
                    return change.completed.map { ($0, seq) }
                })
            additions = RunningMaximum(
                changes.compactMap { change in
                    guard case .add = change.kind else { return nil }
                    return (change.invoked, change.seq ?? SequenceNumber(.max))
                })
        }
    }

    /// - Returns: the number of entries, pages and sends that it compared with a chat's members.
    static func check(
        _ history: History, logs: SortedMap<ChatID, ChatLog>, into violations: inout [Violation]
    ) -> Int {
        var count: Int = 0
        for log in logs.values {
            count += log.entries.values.count { $0.clientID != nil }
            checkSenders(log, into: &violations)
        }
        for showing in history.showings {
            guard let log = logs[showing.entry.chat] else { continue }
            count += 1
            checkShowing(showing, log, into: &violations)
        }
        // Only for lookups: its order is random.
        let memberships = Dictionary(grouping: history.changes, by: \.membership)
            .mapValues(Membership.init)
        for reading in history.readings + history.finalReadings where logs[reading.chat] != nil {
            guard let membership = memberships[UserInChat(reading.user, in: reading.chat)] else {
                continue
            }
            count += 1
            checkReading(reading, membership, into: &violations)
        }
        for send in history.sends {
            guard let membership = memberships[UserInChat(send.user, in: send.chat)] else {
                continue
            }
            count += 1
            checkSend(send, membership, logs[send.chat], into: &violations)
        }
        return count
    }

    private static func checkSenders(_ log: ChatLog, into violations: inout [Violation]) {
        for (seq, entry) in log.entries where entry.clientID != nil {
            if !log.hasMember(entry.from, at: seq) {
                violations.append(
                    Violation(
                        "RemovedMemberReadsNothing",
                        "\(log.chat):\(seq) is from \(entry.from), who is not a member"))
            }
        }
    }

    /// An entry may be shown to members, to users who join again later, and to those whom it
    /// removes.
    private static func checkShowing(
        _ showing: History.Showing, _ log: ChatLog, into violations: inout [Violation]
    ) {
        let (user, seq) = (showing.user, showing.entry.seq)
        let mayRead =
            log.hasMember(user, at: seq) || showing.entry.users.contains(user)
            || log.nextJoin(of: user, after: seq) != nil
        if !mayRead {
            violations.append(
                Violation(
                    "RemovedMemberReadsNothing",
                    "\(user) was shown \(log.chat):\(seq) and is not a member"))
        }
    }

    /// Finds pages that a removed user received although the request began after the removal was
    /// acknowledged, and no client had requested to add the user again.
    private static func checkReading(
        _ reading: History.Reading, _ membership: Membership, into violations: inout [Violation]
    ) {
        guard reading.entries != nil, let seq = membership.removals[before: reading.invoked],
            membership.additions[before: reading.completed] ?? .zero <= seq
        else { return }
        violations.append(
            Violation(
                "RemovedMemberReadsNothing",
                "\(reading.user) read \(reading.chat) at \(reading.invoked) after the removal"
                    + " at \(seq) was acknowledged", showing: [Evidence(reading)]))
    }

    /// Finds accepted messages that a user sent after the acknowledgement of the removal.
    private static func checkSend(
        _ send: History.Send, _ membership: Membership, _ log: ChatLog?,
        into violations: inout [Violation]
    ) {
        guard let accepted = send.acceptedAt, let seq = membership.removals[before: send.invoked],
            log?.nextJoin(of: send.user, after: seq).map({ $0 > accepted }) ?? true
        else { return }
        violations.append(
            Violation(
                "RemovedMemberReadsNothing",
                "\(send.user) sent \(send.chat):\(accepted) after the removal at \(seq)",
                showing: [Evidence(send)]))
    }
}

extension History.Change {
    /// The user and the chat that the change affects. Nil for the creation of a chat.
    fileprivate var membership: UserInChat? {
        switch kind {
        case .create: nil
        case .add(let user), .remove(let user): chat.map { UserInChat(user, in: $0) }
        }
    }
}

import Base
import ChatWire

/// Once a block is answered, the blocked user cannot start a direct chat with the blocking user, or
/// write into the one that they have.
enum BlockedUsersAreSilent {
    private struct Pair: Hashable {
        let blocker: UserID
        let blocked: UserID
    }

    /// An action that a block forbids: an accepted message, or the start of a direct chat.
    private struct Approach {
        let chat: ChatID
        let isStart: Bool
        let invoked: WorldTime
        let completed: WorldTime
    }

    /// - Returns: the number of answered blocks that it searched for a forbidden approach.
    static func check(_ history: History, into violations: inout [Violation]) -> Int {
        var count: Int = 0
        guard !history.blocks.isEmpty else { return 0 }
        let approaches = approaches(in: history)
        // Only for lookups: its order is random.
        var ends: [Pair: WorldTime] = [:]
        var spans: [(block: History.Block, ended: WorldTime?)] = []
        for block in history.blocks.reversed() {
            let pair = Pair(blocker: block.by, blocked: block.user)
            if !block.isBlocked { ends[pair] = block.invoked }
            spans.append((block, ends[pair]))
        }
        // Pairs whose blocks prove nothing, because a delayed unblock may still take effect.
        var uncertain: Set<Pair> = []
        for (block, ended) in spans.reversed() {
            let pair = Pair(blocker: block.by, blocked: block.user)
            if !block.isBlocked, block.isUncertain { uncertain.insert(pair) }
            guard block.isBlocked, let began = block.completed, !uncertain.contains(pair)
            else { continue }
            count += 1
            guard let all = approaches[pair] else { continue }
            for approach in all[all.indices.lowerBound(where: { all[$0].invoked <= began })...] {
                if let ended, approach.invoked >= ended { break }
                if let ended, approach.completed >= ended { continue }
                let verb = approach.isStart ? "started" : "wrote into"
                report("\(block.user) \(verb) \(approach.chat)", block, &violations)
            }
        }
        return count
    }

    /// For each pair, the actions that its block would forbid, in the order in which they began.
    private static func approaches(in history: History) -> [Pair: [Approach]] {
        var approaches: [Pair: [Approach]] = [:]
        var chats: [ChatID: [UserID]] = [:]
        for direct in history.directs {
            chats[direct.chat] = [direct.by, direct.with]
            guard direct.isNew else { continue }
            approaches[Pair(blocker: direct.with, blocked: direct.by), default: []].append(
                Approach(
                    chat: direct.chat, isStart: true, invoked: direct.times.lowerBound,
                    completed: direct.times.upperBound))
        }
        for send in history.sends where send.acceptedAt != nil {
            guard let completed = send.completed else { continue }
            for member in chats[send.chat] ?? [] {
                approaches[Pair(blocker: member, blocked: send.user), default: []].append(
                    Approach(
                        chat: send.chat, isStart: false, invoked: send.invoked, completed: completed
                    ))
            }
        }
        return approaches.mapValues { $0.sorted { $0.invoked < $1.invoked } }
    }

    private static func report(
        _ what: String, _ block: History.Block, _ violations: inout [Violation]
    ) {
        violations.append(
            Violation("BlockedUsersAreSilent", "\(what) after \(block.by) had blocked the user"))
    }
}

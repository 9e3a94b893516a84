public import Base

/// A group chat as one object: its log and its members.
///
/// A removal that returned `seq` 7 is in force from entry 7 on, for reads and for sends. A retried
/// send returns the `seq` of the first one.
public struct ChatModel: SequentialModel {
    public enum Entry: Hashable, Sendable {
        case message(ClientMessageID, from: UserID)
        case join([UserID])
        case leave(UserID)
        /// A new role, title or setting.
        case other
    }

    public enum Input: Hashable, Sendable, CustomStringConvertible {
        case send(ClientMessageID, by: UserID)
        case add(UserID)
        case remove(UserID)
        /// Adds an entry that is not a message and keeps the members.
        case changeOtherwise
        /// The entries after `after`.
        case read(by: UserID, after: SequenceNumber)

        public var description: String {
            switch self {
            case .send(let id, let user): "the message \(id) of \(user)"
            case .add(let user): "the addition of \(user)"
            case .remove(let user): "the removal of \(user)"
            case .changeOtherwise: "a change of the chat"
            case .read(let user, let after): "a read of \(user) after \(after)"
            }
        }
    }

    public enum Output: Hashable, Sendable, CustomStringConvertible {
        /// The `seq` of a sent message, an addition or a removal.
        case appended(SequenceNumber)
        /// The result of a read: consecutive entries after the requested position, and the head of
        /// the log.
        case page([Entry], head: SequenceNumber)
        /// The user is not a member and gets status 404.
        case notFound

        public var description: String {
            switch self {
            case .appended(let seq): "the position \(seq)"
            case .page(_, let head): "the head \(head)"
            case .notFound: "not_found"
            }
        }
    }

    public struct State: Hashable, Sendable {
        /// The entry with `seq` n has the index n - 1.
        public fileprivate(set) var log = ChunkedArray<Entry>()
        /// The `seq` of each member's latest join.
        fileprivate var joined: [UserID: Int]
        /// The `seq` of each former member's latest removal.
        fileprivate var left: [UserID: Int] = [:]

        public static func == (one: State, other: State) -> Bool {
            guard one.log.count == other.log.count, one.joined == other.joined,
                one.left == other.left
            else { return false }
            return (0..<one.log.count).reversed().allSatisfy { one.log[$0] == other.log[$0] }
        }

        /// The search hashes very many states, and the end of the log distinguishes most of them.
        public func hash(into hasher: inout Hasher) {
            hasher.combine(log.count)
            hasher.combine(log.last)
        }
    }

    public let initial: State
    /// New members may read the whole history. Otherwise they read from their latest join on.
    public let sharesHistory: Bool
    /// The messages that only one operation sends. They cannot be duplicates, so the model need not
    /// search the log for them.
    private var sentOnce: Set<ClientMessageID> = []

    /// Creates a chat. The entry with `seq` 1 adds its first members.
    public init(members: [UserID], sharesHistory: Bool = true) {
        self.sharesHistory = sharesHistory
        var joined: [UserID: Int] = [:]
        for member in members { joined[member] = 1 }
        var initial = State(joined: joined)
        initial.log.append(.join(members))
        self.initial = initial
    }

    /// Finds the messages that are sent only once, which speeds up the search in a long chat.
    ///
    /// - Parameter inputs: the inputs of all operations of the history.
    mutating func recordMessages(_ inputs: [Input]) {
        var repeated: Set<ClientMessageID> = []
        for case .send(let id, _) in inputs where !sentOnce.insert(id).inserted {
            repeated.insert(id)
        }
        sentOnce.subtract(repeated)
    }

    public func state(after input: Input, answered output: Output?, in state: State) -> State? {
        switch input {
        case .send(let id, let sender): after(id, by: sender, output, state)
        case .add(let user): afterAdding(user, output, state)
        case .remove(let user): afterRemoving(user, output, state)
        case .changeOtherwise: append(.other, output, state)
        case .read(let user, let after): isTrue(user, after, output, state) ? state : nil
        }
    }

    private func after(
        _ id: ClientMessageID, by sender: UserID, _ output: Output?, _ state: State
    ) -> State? {
        guard state.joined[sender] != nil else { return unchanged(state, if: .notFound, output) }
        // The search tries each send at many places, so avoid the walk through the log there.
        if case .appended(let seq) = output, seq.rawValue > state.log.count + 1 { return nil }
        let entry = Entry.message(id, from: sender)
        if sentOnce.contains(id) { return append(entry, output, state) }
        let places = (0..<state.log.count).reversed()
        if let first = places.first(where: { state.log[$0] == entry }) {
            return unchanged(state, if: .appended(SequenceNumber(UInt64(first) + 1)), output)
        }
        return append(entry, output, state)
    }

    private func afterAdding(_ user: UserID, _ output: Output?, _ state: State) -> State? {
        if let joined = state.joined[user] {
            return unchanged(state, if: .appended(SequenceNumber(UInt64(joined))), output)
        }
        var next = append(.join([user]), output, state)
        next?.joined[user] = state.log.count + 1
        next?.left[user] = nil
        return next
    }

    private func afterRemoving(_ user: UserID, _ output: Output?, _ state: State) -> State? {
        guard state.joined[user] != nil else {
            guard let left = state.left[user] else { return unchanged(state, if: nil, output) }
            return unchanged(state, if: .appended(SequenceNumber(UInt64(left))), output)
        }
        var next = append(.leave(user), output, state)
        next?.joined[user] = nil
        next?.left[user] = state.log.count + 1
        return next
    }

    private func append(_ entry: Entry, _ output: Output?, _ state: State) -> State? {
        let seq = SequenceNumber(UInt64(state.log.count) + 1)
        guard output == nil || output == .appended(seq) else { return nil }
        var next = state
        next.log.append(entry)
        return next
    }

    private func unchanged(_ state: State, if answer: Output?, _ output: Output?) -> State? {
        output == nil || output == answer ? state : nil
    }

    private func isTrue(
        _ user: UserID, _ after: SequenceNumber, _ output: Output?, _ state: State
    ) -> Bool {
        switch output {
        case nil: return true
        case .appended: return false
        case .notFound: return state.joined[user] == nil
        case .page(let entries, let head):
            guard let joined = state.joined[user], head.rawValue == UInt64(state.log.count) else {
                return false
            }
            let lowest = sharesHistory ? 0 : joined - 1
            let start = max(Int(min(after.rawValue, head.rawValue)), lowest)
            let left = state.log.count - start
            // A page may end early, but it is empty only at the head.
            guard entries.count <= left, left == 0 || !entries.isEmpty else { return false }
            return entries.indices.allSatisfy { state.log[start + $0] == entries[$0] }
        }
    }
}

import Base
import ChatWire
import ClusterRequests
import Gateway
import MembershipWire
import MessageWire
import Testing

/// Three gateways and one message group, whose leader streams to all nodes what is relevant to the
/// users that it knows to be there. The client is connected to node 1.
///
/// All that a node tells another arrives in order or is lost with the link, as over the bulk
/// connection.
struct StreamWorld {
    static let user = Rig.user(0)
    static let chat = ChatID(4)

    enum Parcel {
        case users(ConnectedUsersMessage)
        case subscribe(cursor: UInt64)
        /// Entries `from + 1 ... through`, and whether the leader knew the user.
        case batch(from: UInt64, through: UInt64, hasUser: Bool)
        /// The leader has forgotten what the subscriber lacks.
        case restart(through: UInt64)
    }

    struct Way: Hashable, Comparable {
        var from: Int
        var to: Int

        static func < (left: Way, right: Way) -> Bool {
            (left.from, left.to) < (right.from, right.to)
        }
    }

    var rigs = (1...3).map { Rig(node: $0) }
    private var mail: [Way: [Parcel]] = [:]
    private(set) var links: Set<Way> = []
    private(set) var leader = 1
    private(set) var posted: UInt64 = 1
    /// How far the leader has streamed to each node that subscribed.
    private var sent: [Int: UInt64] = [:]
    /// The leader remembers the entries after this one.
    private var start: UInt64 = 0
    private var cursors: [UInt64] = [1, 1, 1]
    private(set) var client = ConnectionID(0)
    private(set) var frames: [ServerFrame] = []
    /// Messages that were posted before the welcome.
    private(set) var postedBefore: UInt64?

    init() {
        for one in 0..<3 { for other in (one + 1)..<3 { link(one, other) } }
    }

    // MARK: What happens

    mutating func connect() throws {
        client = try rigs[0].session(Self.user)
        try collect()
    }

    mutating func post() throws {
        posted += 1
        try stream()
    }

    mutating func lead(_ node: Int, remembers: Bool) throws {
        guard node != leader else { return }
        leader = node
        sent = [:]
        start = remembers ? 0 : posted
        for other in 0..<3 { subscribe(other) }
        try collect()
    }

    mutating func link(_ one: Int, _ other: Int) {
        guard links.insert(Way(from: one, to: other)).inserted else { return }
        links.insert(Way(from: other, to: one))
        for (node, peer) in [(one, other), (other, one)] {
            rigs[node].act { $0.peerLinked(NodeID(UInt16(peer + 1)), at: $1, into: &$2) }
            take(from: node)
            if peer == leader { subscribe(node) }
        }
    }

    mutating func cut(_ one: Int, _ other: Int) {
        guard links.remove(Way(from: one, to: other)) != nil else { return }
        links.remove(Way(from: other, to: one))
        for (node, peer) in [(one, other), (other, one)] {
            mail[Way(from: node, to: peer)] = nil
            if node == leader { sent[peer] = nil }
            rigs[node].act { $0.peerLost(NodeID(UInt16(peer + 1)), at: $1, into: &$2) }
            take(from: node)
        }
    }

    /// Carries the oldest parcel of a way.
    mutating func carry(_ way: Way) throws {
        guard let parcel = mail[way]?.first else { return }
        mail[way]?.removeFirst()
        switch parcel {
        case .users(let message):
            let read = try ConnectedUsersMessage(decoding: message.encoded())
            rigs[way.to].act {
                $0.receive(read, from: NodeID(UInt16(way.from + 1)), at: $1, into: &$2)
            }
        case .subscribe(let cursor): if way.to == leader { begin(way.from, from: cursor) }
        case .restart(let through): if way.from == leader { restart(way.to, through: through) }
        case .batch(let from, let through, let hasUser):
            guard way.from == leader else { break }
            guard cursors[way.to] == from else {
                // Of an earlier stream.
                subscribe(way.to)
                break
            }
            deliver(from: from, through: through, hasUser: hasUser, to: way.to)
        }
        try collect()
        try stream()
    }

    mutating func pass(_ duration: Duration) throws {
        for node in rigs.indices { rigs[node].pass(duration) }
        try collect()
    }

    /// Answers a question of the client's node, as of now.
    mutating func answer() throws {
        rigs[0].answerArchive(of: Self.user)
        if rigs[0].asked.first?.question == .lookUp(.settings(of: Self.user, Self.chat)) {
            return rigs[0].answer(.found(.settings(ChatSettings())))
        }
        guard case .groupQuery(.updates(_, let since, _), _)? = rigs[0].asked.first?.question else {
            return
        }
        let update = ChatUpdate.changed(Self.chat, head: SequenceNumber(posted), read: nil)
        rigs[0].answer(
            .page(.updates(posted > since.rawValue ? [update] : [], isDone: true)))
        try collect()
    }

    /// Carries and answers everything until there is nothing left.
    mutating func carryAll() throws {
        while let way = ways.first { try carry(way) }
        while !rigs[0].asked.isEmpty { try answer() }
    }

    /// Those on which something waits.
    var ways: [Way] { mail.filter { !$0.value.isEmpty }.map(\.key).sorted() }

    // MARK: Streams

    private mutating func subscribe(_ node: Int) {
        if node == leader {
            begin(node, from: cursors[node])
        } else if links.contains(Way(from: node, to: leader)) {
            mail[Way(from: node, to: leader), default: []].append(.subscribe(cursor: cursors[node]))
        }
    }

    private mutating func begin(_ node: Int, from cursor: UInt64) {
        sent[node] = max(cursor, start)
        guard cursor < start else { return }
        if node == leader {
            restart(node, through: start)
        } else {
            mail[Way(from: leader, to: node), default: []].append(.restart(through: start))
        }
    }

    private mutating func restart(_ node: Int, through index: UInt64) {
        rigs[node].interrupt(since: cursors[node])
        cursors[node] = index
        rigs[node].stream(through: index)
    }

    private mutating func stream() throws {
        for node in 0..<3 {
            guard let from = sent[node], from < posted else { continue }
            sent[node] = posted
            let users = rigs[leader].gateway.connected.users(on: NodeID(UInt16(node + 1)))
            let hasUser = users[Self.user] != nil
            if node == leader {
                deliver(from: from, through: posted, hasUser: hasUser, to: node)
            } else {
                mail[Way(from: leader, to: node), default: []].append(
                    .batch(from: from, through: posted, hasUser: hasUser))
            }
        }
        try collect()
    }

    private mutating func deliver(from: UInt64, through: UInt64, hasUser: Bool, to node: Int) {
        cursors[node] = through
        for seq in from..<through where hasUser {
            rigs[node].deliver(
                .appended(
                    chat: Self.chat, entry: entry(seq + 1, from: Self.user, "x"),
                    readers: [Self.user], removed: nil))
        }
        rigs[node].stream(through: through)
    }

    private mutating func take(from node: Int) {
        for (peer, message) in rigs[node].told {
            let way = Way(from: node, to: Int(peer.rawValue) - 1)
            if links.contains(way) { mail[way, default: []].append(.users(message)) }
        }
        rigs[node].told = []
    }

    private mutating func collect() throws {
        for node in rigs.indices { take(from: node) }
        guard client != ConnectionID(0) else { return }
        frames += try rigs[0].frames(on: client)
        if postedBefore == nil, !frames.isEmpty { postedBefore = posted }
    }

    // MARK: What holds

    /// What the client knows of the chat; nil after an entry that followed an untold gap. After
    /// `welcome`, the client has asked for the present state.
    var known: UInt64? {
        var known = postedBefore ?? 0
        for frame in frames {
            switch frame {
            case .entry(_, let entry):
                guard entry.seq.rawValue <= known + 1 else { return nil }
                known = max(known, entry.seq.rawValue)
            case .gap(_, _, let head): known = max(known, head.rawValue)
            case .welcome, .ok, .error, .receipt, .change, .goaway, .pong, .unknown: continue
            case .presence, .typing, .signal, .account: continue
            }
        }
        return known
    }
}

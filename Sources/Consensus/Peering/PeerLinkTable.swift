import Base

/// A node's links, in the order of their peers. Each peer has two links, or connections: one for
/// the `consensus` channel and one for the `bulk` channel.
///
/// Each frame needs its link looked up, and each iteration of the event loop asks for the earliest
/// deadline. Links are large and a node may have hundreds, so the table answers both from small
/// copies of their fields.
struct PeerLinkTable: RandomAccessCollection, Sendable {
    private struct Summary: Sendable {
        let peer: NodeID
        let connection: ConnectionID?
        /// The link's channel; nil unless the link is open.
        let openChannel: PeerChannel?
        let deadline: Instant?
        /// The incarnation of the peer; nil unless the link is open.
        let process: Incarnation?
        /// Nil unless this is an open bulk link with unsent bytes.
        let backlogBytes: Int?

        init(_ link: PeerLink) {
            (peer, connection) = (link.peer, link.connection)
            openChannel = link.isOpen ? link.channel : nil
            deadline = link.nextDeadline
            process = if case .open(_, let process) = link.state { process } else { nil }
            let hasBacklog = link.isOpen && link.channel == .bulk && link.backlogBytes > 0
            backlogBytes = hasBacklog ? link.backlogBytes : nil
        }
    }

    private var links: [PeerLink]
    private var summaries: [Summary]
    private var indexByConnection = SortedMap<ConnectionID, Int>()
    /// The unsent bytes of each open bulk link that has some.
    private(set) var bulkBacklogs = SortedMap<NodeID, Int>()
    private(set) var nextDeadline: Instant?

    /// - Precondition: the links are idle, and sorted by peer.
    init(_ links: [PeerLink]) {
        self.links = links
        summaries = links.map(Summary.init)
        nextDeadline = summaries.compactMap(\.deadline).min()
    }

    var startIndex: Int { 0 }
    var endIndex: Int { links.count }

    subscript(index: Int) -> PeerLink {
        @inline(__always) get { links[index] }
        @inline(__always) _modify {
            defer { summarize(index) }
            yield &links[index]
        }
    }

    /// Takes bytes that have arrived, which changes nothing in the summary.
    mutating func received(_ bytes: Bytes, on index: Int, at now: Instant) {
        links[index].decoder.append(bytes)
        links[index].heardAt = now
        links[index].watch.silentChecks = 0
    }

    /// The next whole frame that has arrived on `connection`. Nil if there is none, or if the link
    /// no longer uses that connection.
    mutating func nextFrame(
        on index: Int, _ connection: ConnectionID
    ) throws(PeerFrameFailure) -> PeerFrame? {
        guard summaries[index].connection == connection else { return nil }
        return try links[index].decoder.next()
    }

    func index(with connection: ConnectionID) -> Int? { indexByConnection[connection] }

    /// The links to this peer, one for each channel.
    func range(of peer: NodeID) -> Range<Int> {
        let start = summaries.indices.lowerBound { summaries[$0].peer < peer }
        var end = start
        while end < summaries.count, summaries[end].peer == peer { end += 1 }
        return start..<end
    }

    func openIndex(to peer: NodeID, _ channel: PeerChannel) -> Int? {
        range(of: peer).first { summaries[$0].openChannel == channel }
    }

    func process(on index: Int) -> Incarnation? { summaries[index].process }
    func deadline(of index: Int) -> Instant? { summaries[index].deadline }

    /// Updates the summary and the caches after the link at `index` has changed.
    private mutating func summarize(_ index: Int) {
        let (old, new) = (summaries[index], Summary(links[index]))
        summaries[index] = new
        if new.connection != old.connection {
            if let connection = old.connection { indexByConnection[connection] = nil }
            if let connection = new.connection { indexByConnection[connection] = index }
        }
        if new.backlogBytes != old.backlogBytes { bulkBacklogs[new.peer] = new.backlogBytes }
        let (before, deadline) = (old.deadline, new.deadline)
        guard deadline != before else { return }
        // The periodic checks of all open links are due at the same time, and run in order. So the
        // next link usually still has the old deadline. That saves the search for the earliest one.
        let isShared = index + 1 < summaries.count && summaries[index + 1].deadline == before
        nextDeadline =
            before == nextDeadline && !isShared
            ? summaries.reduce(nil) { Instant.earliest($0, $1.deadline) }
            : Instant.earliest(nextDeadline, deadline)
    }
}

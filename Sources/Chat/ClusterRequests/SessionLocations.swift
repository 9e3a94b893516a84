import Base

/// The nodes on which each user has a session. The sessions of a lost node are kept for a while, so
/// that their users do not appear offline while they reconnect.
///
/// A link is this node's connection to another node, and is numbered by its index in `links`. Each
/// session is stored as a pair of its user and a 16-bit tag. The tag has the number of the link to
/// the session's node, and a bit that says whether the socket is open. A session outlives its
/// socket for a while, so that its client can resume it.
///
/// Losing a link only marks its number as lost, so it is quick even if all nodes of a zone fail at
/// once. The link's sessions stay until a sweep removes them. Each step of the sweep handles one
/// segment of `UserTags`, which is a range of 65,536 user ids. Only after the sweep is the number
/// used again.
struct SessionLocations: Sendable {
    private enum Link: Equatable, Sendable {
        case unused
        case open(NodeID)
        case lost
    }

    /// How long the sessions of a lost link are kept. The coordination group takes 6 s to declare a
    /// node dead, and the node's clients have 30 s more to reconnect.
    private static let lostLinkDelay: Duration = .seconds(36)
    /// The most lost links that wait for their sweep. The number in a tag has room for these and
    /// for all open links.
    private static let unsweptLinksMaximum = 16_384

    private var tags = UserTags()
    private var links: [Link] = []
    private var openLinks = HashTable<NodeID, Int>()
    /// The oldest first. A link leaves this list when its sweep ends.
    private var lostLinks: [(link: Int, at: Moment)] = []
    /// If more links than this break within `lostLinkDelay`, the oldest are swept early. The limit
    /// grows with the number of open links, so that the loss of a whole zone stays below it.
    private var lostLinksMaximum = 32
    /// The running sweep covers the first `linksCount` lost links.
    private var sweep: (linksCount: Int, nextSegment: Int)?

    var allocatedBytes: Int { tags.allocatedBytes }

    private static func tag(link: Int, hasSocket: Bool) -> UserTags.Tag {
        UserTags.Tag(link + 1) << 1 | (hasSocket ? 1 : 0)
    }

    private static func link(in tag: UserTags.Tag) -> Int { Int(tag >> 1) - 1 }
    private static func hasSocket(_ tag: UserTags.Tag) -> Bool { tag & 1 == 1 }

    private func node(in tag: UserTags.Tag) -> NodeID? {
        if case .open(let node) = links[Self.link(in: tag)] { node } else { nil }
    }

    mutating func prefetch(_ users: [UserID]) { tags.prefetch(users) }

    /// Nil if the user has no session on the node.
    func hasSocket(_ user: UserID, on node: NodeID) -> Bool? {
        tags.first(of: user) { self.node(in: $0) == node }.map(Self.hasSocket)
    }

    func hasSocket(_ user: UserID, countingLostNodes: Bool) -> Bool {
        tags.first(of: user) { Self.hasSocket($0) && (countingLostNodes || node(in: $0) != nil) }
            != nil
    }

    /// Ascending.
    func nodes(of user: UserID) -> [NodeID] {
        var nodes: [NodeID] = []
        _ = tags.first(of: user) { tag in
            if let node = node(in: tag) { nodes.append(node) }
            return false
        }
        nodes.sort()
        return nodes
    }

    /// Changes whether the user's session on the node has a socket, and returns the old value. Nil
    /// stands for no session.
    @inline(__always)
    mutating func update(_ user: UserID, on node: NodeID, _ change: (Bool?) -> Bool?) -> Bool? {
        let link = openLinks[node] ?? openLink(to: node)
        let old = tags.update(
            user, where: { Self.link(in: $0) == link },
            { tag in change(tag.map(Self.hasSocket)).map { Self.tag(link: link, hasSocket: $0) } })
        return old.map(Self.hasSocket)
    }

    private mutating func openLink(to node: NodeID) -> Int {
        let link = links.firstIndex(of: .unused) ?? links.count
        if link == links.count { links.append(.unused) }
        links[link] = .open(node)
        openLinks[node] = link
        return link
    }

    /// Removes the node's sessions at once. That reads all segments, unless the node has reported
    /// no session since its link opened.
    mutating func removeAll(on node: NodeID) {
        guard let link = openLinks.removeValue(forKey: node) else { return }
        for segment in 0..<tags.segmentsCount {
            _ = tags.removeAll(inSegment: segment) { Self.link(in: $0) == link }
        }
        links[link] = .unused
    }

    // MARK: - Lost nodes

    mutating func lost(_ node: NodeID, at now: Moment) {
        guard lostLinks.count < Self.unsweptLinksMaximum else { return removeAll(on: node) }
        lostLinksMaximum = max(lostLinksMaximum, openLinks.count)
        guard let link = openLinks.removeValue(forKey: node) else { return }
        links[link] = .lost
        lostLinks.append((link, now))
    }

    var nextSweep: Instant? { lostLinks.isEmpty ? nil : sweepTime(ofLost: 0) }

    private func sweepTime(ofLost place: Int) -> Instant {
        let time = lostLinks[place].at.monotonic
        return lostLinks.count - place > lostLinksMaximum ? time : time + Self.lostLinkDelay
    }

    /// Sweeps one segment if that is due. Returns its users who had a socket on a swept link, with
    /// the time of their last such loss.
    mutating func sweepSegment(at now: Instant) -> HashTable<UserID, WallTime> {
        var users = HashTable<UserID, WallTime>()
        guard let due = nextSweep, due <= now else { return users }
        let (count, segment) =
            sweep ?? (lostLinks.indices.prefix { sweepTime(ofLost: $0) <= now }.count, 0)
        var times = [WallTime?](repeating: nil, count: links.count)
        for (link, lost) in lostLinks.prefix(count) { times[link] = lost.wall }
        let removed = tags.removeAll(inSegment: segment) { times[Self.link(in: $0)] != nil }
        for (user, tag) in removed where Self.hasSocket(tag) {
            guard let time = times[Self.link(in: tag)] else { continue }
            users[user] = max(users[user] ?? time, time)
        }
        sweep = (count, segment + 1)
        if segment + 1 == tags.segmentsCount {
            for (link, _) in lostLinks.prefix(count) { links[link] = .unused }
            lostLinks.removeFirst(count)
            sweep = nil
        }
        return users
    }
}

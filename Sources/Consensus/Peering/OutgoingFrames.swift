public import Base

/// The sections that wait for the next frame to each peer and channel.
///
/// A frame costs a system call at both ends and wakes the peer, whatever it holds. So deferrable
/// sections wait for another section if the last frame left less than `deferralMaximum` ago, but
/// only until that time is over. Sections keep their order, and an idle link delays nothing.
public struct OutgoingFrames: Sendable {
    private struct Route: Hashable, Comparable, Sendable {
        var node: NodeID
        var channel: PeerChannel

        static func < (left: Route, right: Route) -> Bool {
            (left.node, left.channel.rawValue) < (right.node, right.channel.rawValue)
        }
    }

    private struct Waiting: Sendable {
        /// Keeps its capacity when a frame leaves.
        var sections: [PeerSection] = []
        /// Whether one of them is not deferrable.
        var isUrgent = false
        var deferralEnd = Instant(nanoseconds: .min)

        mutating func add(_ section: PeerSection) {
            isUrgent = isUrgent || !section.isDeferrable
            sections.append(section)
        }
    }

    private let frameBytesMaximum: Int
    public var deferralMaximum: Duration
    private var routes: SortedMap<Route, Waiting> = SortedMap()
    /// Whether a section was added since the last `flush`.
    private var hasNewSections = false
    /// When `flush` must be called for the deferred sections.
    public private(set) var nextDeadline: Instant?

    public init(frameBytesMaximum: Int, deferralMaximum: Duration) {
        self.frameBytesMaximum = min(frameBytesMaximum, PeerSection.encodedBytesMaximum)
        self.deferralMaximum = deferralMaximum
    }

    public mutating func add(_ section: PeerSection, to node: NodeID, over channel: PeerChannel) {
        routes[Route(node: node, channel: channel), default: Waiting()].add(section)
        hasNewSections = true
    }

    public mutating func discard(to node: NodeID, over channel: PeerChannel) {
        routes.removeValue(forKey: Route(node: node, channel: channel))
    }

    /// Discards the sections for all other nodes.
    public mutating func keepOnly(_ nodes: [NodeID]) {
        for route in routes.keys where !nodes.contains(route.node) { routes[route] = nil }
    }

    /// Sends the frames that are due.
    public mutating func flush(
        through links: inout PeeringInstance, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        let now = moment.monotonic
        guard hasNewSections || nextDeadline.map({ $0 <= now }) == true else { return }
        let deferralEnd = now + deferralMaximum
        var earliest: Instant?
        routes.updateEach { [frameBytesMaximum] route, waiting in
            guard !waiting.sections.isEmpty else { return }
            guard waiting.isUrgent || waiting.deferralEnd <= now else {
                earliest = Instant.earliest(earliest, waiting.deferralEnd)
                return
            }
            Self.send(
                waiting.sections, over: route, frameBytesMaximum: frameBytesMaximum,
                through: &links, at: moment, into: &directives)
            waiting.sections.removeAll(keepingCapacity: true)
            (waiting.isUrgent, waiting.deferralEnd) = (false, deferralEnd)
        }
        (hasNewSections, nextDeadline) = (false, earliest)
    }

    private static func send(
        _ sections: [PeerSection], over route: Route, frameBytesMaximum: Int,
        through links: inout PeeringInstance, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        var start = 0
        while start < sections.count {
            var end = start
            var bytes = 0
            repeat {
                bytes += sections[end].encodedBytes
                end += 1
            } while end < sections.count && bytes + sections[end].encodedBytes <= frameBytesMaximum
            let isWhole = start == 0 && end == sections.count
            let isSent = links.send(
                isWhole ? sections : Array(sections[start..<end]), to: route.node,
                over: route.channel, at: moment, into: &directives)
            guard isSent else { return }
            start = end
        }
    }
}

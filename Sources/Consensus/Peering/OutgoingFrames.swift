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

        /// Returns when the frame is due, or nil if the section does not change that.
        mutating func add(_ section: PeerSection) -> Instant? {
            sections.append(section)
            if isUrgent { return nil }
            isUrgent = !section.isDeferrable
            return isUrgent ? Instant(nanoseconds: .min) : sections.count == 1 ? deferralEnd : nil
        }
    }

    private let frameBytesMaximum: Int
    public var deferralMaximum: Duration
    private var routes: SortedMap<Route, Waiting> = SortedMap()
    /// The routes with sections, ascending, so that `flush` looks up only those that are due.
    private var occupied: [(route: Route, due: Instant)] = []
    /// Whether a section was added since the last `flush`.
    private var hasNewSections = false
    /// When `flush` must be called for the deferred sections.
    public private(set) var nextDeadline: Instant?

    public init(frameBytesMaximum: Int, deferralMaximum: Duration) {
        self.frameBytesMaximum = min(frameBytesMaximum, PeerSection.encodedBytesMaximum)
        self.deferralMaximum = deferralMaximum
    }

    public mutating func add(_ section: PeerSection, to node: NodeID, over channel: PeerChannel) {
        let route = Route(node: node, channel: channel)
        hasNewSections = true
        guard let due = routes[route, default: Waiting()].add(section) else { return }
        let place = occupied.indices.lowerBound { occupied[$0].route < route }
        if place < occupied.count, occupied[place].route == route {
            occupied[place].due = due
        } else {
            occupied.insert((route, due), at: place)
        }
    }

    public mutating func discard(to node: NodeID, over channel: PeerChannel) {
        let route = Route(node: node, channel: channel)
        routes.removeValue(forKey: route)
        occupied.removeAll { $0.route == route }
    }

    /// Discards the sections for all other nodes.
    public mutating func keepOnly(_ nodes: [NodeID]) {
        for route in routes.keys where !nodes.contains(route.node) {
            discard(to: route.node, over: route.channel)
        }
    }

    /// Sends the frames that are due.
    public mutating func flush(
        through links: inout PeeringInstance, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        let now = moment.monotonic
        guard hasNewSections || nextDeadline.map({ $0 <= now }) == true else { return }
        sendDue(through: &links, at: moment, into: &directives)
    }

    /// Not inlined, so that a `flush` without work needs no large stack frame.
    @inline(never) private mutating func sendDue(
        through links: inout PeeringInstance, at moment: Moment,
        into directives: inout [PeeringDirective]
    ) {
        let now = moment.monotonic
        let deferralEnd = now + deferralMaximum
        for (route, due) in occupied where due <= now {
            routes.update(route) { [frameBytesMaximum] waiting in
                Self.send(
                    waiting.sections, over: route, frameBytesMaximum: frameBytesMaximum,
                    through: &links, at: moment, into: &directives)
                waiting.sections.removeAll(keepingCapacity: true)
                (waiting.isUrgent, waiting.deferralEnd) = (false, deferralEnd)
            }
        }
        var (keptCount, earliest) = (0, Int64.max)
        occupied.withUnsafeMutableBufferPointer { occupied in
            for waiting in occupied where now < waiting.due {
                earliest = min(earliest, waiting.due.nanoseconds)
                occupied[keptCount] = waiting
                keptCount += 1
            }
        }
        occupied.removeLast(occupied.count - keptCount)
        hasNewSections = false
        nextDeadline = keptCount == 0 ? nil : Instant(nanoseconds: earliest)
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

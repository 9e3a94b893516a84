public import Base

/// Collects the messages (sections) for each of the two connections (channels) to each peer, so
/// that they share one frame.
///
/// A frame costs a system call at both ends and wakes the peer, whatever it holds. So a section
/// that is marked as deferrable may wait, in order to share a frame with later ones. It leaves with
/// the next section that is not deferrable, and at the latest `deferralMaximum` after the previous
/// frame. So it does not wait at all if the previous frame is older than that. Sections keep their
/// order.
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
        /// Whether one of the sections is not deferrable.
        var isUrgent = false
        /// Deferrable sections may wait until this time.
        var deferralEnd = Instant(nanoseconds: .min)

        /// Adds the section, and returns the time at which the frame is now due; nil if that time
        /// has not changed.
        mutating func add(_ section: PeerSection) -> Instant? {
            sections.append(section)
            if isUrgent { return nil }
            isUrgent = !section.isDeferrable
            return isUrgent ? OutgoingFrames.atOnce : sections.count == 1 ? deferralEnd : nil
        }
    }

    /// A due time that has always passed.
    private static var atOnce: Instant { Instant(nanoseconds: .min) }

    private let frameBytesMaximum: Int
    public var deferralMaximum: Duration
    private var routes: SortedMap<Route, Waiting> = SortedMap()
    /// The routes whose sections leave with the next `flush`, ascending.
    private var ready: [Route] = []
    /// The other routes with sections, ascending.
    private var deferred: [(route: Route, due: Instant)] = []
    /// When `flush` must next look through `deferred`: its earliest due time, or `atOnce` if that
    /// time must be computed again.
    private var scanAt = Instant(nanoseconds: .max)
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
        let place = deferred.indices.lowerBound { deferred[$0].route < route }
        guard due == Self.atOnce else {
            scanAt = min(scanAt, due)
            return deferred.insert((route, due), at: place)
        }
        if place < deferred.count, deferred[place].route == route {
            if deferred.remove(at: place).due == scanAt { scanAt = Self.atOnce }
        }
        markReady(route)
    }

    private mutating func markReady(_ route: Route) {
        let place = ready.indices.lowerBound { ready[$0] < route }
        if place == ready.count {
            ready.append(route)
        } else if ready[place] != route {
            ready.insert(route, at: place)
        }
    }

    public mutating func discard(to node: NodeID, over channel: PeerChannel) {
        let route = Route(node: node, channel: channel)
        routes.removeValue(forKey: route)
        ready.removeAll { $0 == route }
        deferred.removeAll { $0.route == route }
        scanAt = Self.atOnce
    }

    /// Discards the sections for all nodes but `nodes`.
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
        if scanAt <= now { endDeferrals(at: now) }
        for route in ready {
            routes.update(route) { [frameBytesMaximum] waiting in
                Self.send(
                    waiting.sections, over: route, frameBytesMaximum: frameBytesMaximum,
                    through: &links, at: moment, into: &directives)
                waiting.sections.removeAll(keepingCapacity: true)
                (waiting.isUrgent, waiting.deferralEnd) = (false, deferralEnd)
            }
        }
        ready.removeAll(keepingCapacity: true)
        (hasNewSections, nextDeadline) = (false, deferred.isEmpty ? nil : scanAt)
    }

    private mutating func endDeferrals(at now: Instant) {
        var (keptCount, earliest) = (0, Instant(nanoseconds: .max))
        for place in deferred.indices {
            let waiting = deferred[place]
            guard now < waiting.due else {
                markReady(waiting.route)
                continue
            }
            earliest = min(earliest, waiting.due)
            if keptCount < place { deferred[keptCount] = waiting }
            keptCount += 1
        }
        deferred.removeLast(deferred.count - keptCount)
        scanAt = earliest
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

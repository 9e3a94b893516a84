import AdminWire
import Base
import ClusterRequests
internal import NodeRoster
import Peering
import Replication

/// This node's connections to its peers, the messages that wait for the next frame, and the
/// peers' clocks.
///
/// Each peer has two connections, called channels: `consensus` for Raft's messages, and `bulk` for
/// requests, deliveries and snapshots. Messages travel as the *sections* of a frame. An iteration
/// of the event loop sends at most one frame to each peer and channel, unless the frame would grow
/// too large.
///
/// Work that may be a little late is deferred (`NodeInstance.mayDefer`). A deferrable request, its
/// result and its events travel with the next frame to their node (`OutgoingFrames`), and a command
/// joins the next append of its group.
///
/// A delivery receipt passes six such steps, so each must be short. But a node with more peers has
/// more links, and each link less traffic to share. So all steps use one **deferral**, which grows
/// with the nodes (`PeerLinks.deferral`). A step waits only if its link or group was used within
/// the deferral, and only until that is over. For example, among six nodes a mark that arrives 1 ms
/// after an append waits 3.5 ms for the next one. Each node defers only its own output, so nodes
/// with different values work together.
///
/// A round of heartbeats takes two frames or more. So after a query that needed one, deferrable
/// queries also wait for the group's next round. That round begins with the next urgent query, or
/// at a multiple of the deferral, where it shares frames with the node's other groups. The round
/// still begins after the query has arrived, so the read is linearizable.
///
/// The queries of chat lists and badges are deferrable too, because each asks every group with a
/// chat of the user. The time-outs of lists and totals grow by the waits for two frames and a round
/// (`PeerLinks.queryDeferral`). Deferral must not limit throughput, so a request that fills its
/// router's window and a full batch of notifications or receipts are urgent.
///
/// Beyond 16 nodes, the periodic acknowledgements of revocation lists are deferrable too. A new
/// revocation and its acknowledgements never wait.
package struct PeerLinks: Sendable {
    private let own: NodeID
    /// All nodes of the cluster.
    private(set) var nodes: [NodeID]
    private var instance: PeeringInstance
    private var clocks = Boxed(PeerClocks())
    private var watch: Boxed<DelayWatch>
    private var outgoing: OutgoingFrames
    /// The memory for the bodies of requests and results.
    private var arena = ByteArena(blockBytes: 16 << 10)
    private var dropped = Boxed(DroppedMessageCounters())
    private var directives = DirectiveQueue<PeeringDirective>()

    package init(
        _ instance: PeeringInstance, own: NodeID, nodes: [NodeID], frameBytesMaximum: Int
    ) {
        self.instance = instance
        self.own = own
        watch = Boxed(DelayWatch(own: own))
        self.nodes = nodes
        outgoing = OutgoingFrames(
            frameBytesMaximum: frameBytesMaximum, deferralMaximum: Self.linkDeferral(among: nodes))
    }

    /// How long a deferrable message, such as a typing indicator, may wait to share the next frame:
    /// 0.75 ms times the number of nodes. So such messages cause at most 1,333 frames a second with
    /// up to 200 nodes. The wait stops growing there, at 150 ms, because a node that subscribes to
    /// a group's entries waits only 300 ms for the leader's answer.
    ///
    /// A small cluster defers nothing. It has few links, so waiting would save few frames, and a
    /// delivery receipt would wait six times.
    private static func linkDeferral(among nodes: [NodeID]) -> Duration {
        guard nodes.count >= Limits.batchingNodesMinimum else { return .zero }
        return .microseconds(750 * min(nodes.count, 200))
    }

    /// How long deferrable work waits at most for other work to join it: appends, the
    /// confirmations of linearizable reads, and queries about delivery and read receipts. These do
    /// not multiply with the nodes as frames do, so their deferral stops growing at 25 ms.
    var deferral: Duration { min(outgoing.deferralMaximum, .milliseconds(25)) }

    /// The total time for which a query of a chat list or a notification can be deferred: for its
    /// frame, its read confirmation and the frame of its answer. Zero in a small cluster, which
    /// does not defer them.
    var queryDeferral: Duration { outgoing.deferralMaximum * 2 + deferral }

    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [PeeringDirective] { directives.take() }
    package mutating func reuse(_ taken: consuming [PeeringDirective]) { directives.reuse(taken) }

    // MARK: Connections

    package func isOpen(_ node: NodeID, _ channel: PeerChannel) -> Bool {
        instance.isOpen(node, channel)
    }

    /// How long the peer has been silent: zero if it is not connected, and nil if it is connected
    /// and has sent something recently. The connections to a process that hangs stay open, but a
    /// healthy node sends something every second.
    func silence(of node: NodeID, at now: Instant) -> Duration? {
        guard isOpen(node, .consensus), isOpen(node, .bulk) else { return .zero }
        let silence = now - (clocks.read { $0.lastReceived(from: node) } ?? now)
        return silence > .seconds(2) ? silence : nil
    }

    /// How the links to each peer are doing.
    package var statuses: [PeerLinkStatus] { instance.statuses }

    /// The peers with an open connection, ascending.
    var linkedNodes: [NodeID] { nodes.filter { instance.format(of: $0) != nil }.sorted() }

    var clusterID: ClusterID { instance.clusterID }

    /// Takes those halves of the cluster id (the nonce, and the hash of a restored backup) that
    /// this node does not know yet. The directive `identified` follows if it has learned one.
    mutating func adopt(_ id: ClusterID, at moment: Moment) {
        instance.adopt(id, at: moment, into: &directives.waiting)
    }

    mutating func setNodes(_ nodes: [NodeID], at now: Instant) {
        guard nodes != self.nodes else { return }
        self.nodes = nodes
        outgoing.keepOnly(nodes)
        outgoing.deferralMaximum = Self.linkDeferral(among: nodes)
        instance.setPeers(nodes, at: now, into: &directives.waiting)
    }

    /// In a large cluster, names the peers whose delays matter to this node: the voters of its
    /// groups and of the coordination group.
    mutating func setPartners(_ nodes: Set<NodeID>) { instance.partners = nodes }

    // MARK: Calls, with which a node asks to join or finds a peer

    /// Begins a call: a connection of its own for one question and its answer. Returns the
    /// directive that opens the connection. A seed is an address at which this node looks for the
    /// cluster.
    mutating func call(
        _ target: RosterKeeper.Target, asking question: Bytes, at now: Instant
    ) -> NodeDirective {
        switch target {
        case .seed(let address, let index):
            .dialSeed(instance.beginCall(asking: question, at: now), address: address, index: index)
        case .node(let node):
            .dial(instance.beginCall(to: node, asking: question, at: now), node, .bulk)
        }
    }

    mutating func answer(_ connection: ConnectionID, with bytes: Bytes, at moment: Moment) {
        instance.answer(connection, with: bytes, at: moment, into: &directives.waiting)
    }

    // MARK: Processes

    func process(of node: NodeID) -> Incarnation? { instance.process(of: node) }

    func runningProcesses(at moment: Moment) -> SortedMap<NodeID, Incarnation> {
        instance.runningProcesses(at: moment.monotonic)
    }

    /// Records that the peer's current process has voted or stored entries. No other process with
    /// its id may take its place while it lives.
    mutating func confirm(_ node: NodeID, at moment: Moment) {
        instance.confirm(node, at: moment, into: &directives.waiting)
    }

    /// Takes a peer's word on which process of each node is running. Other processes of those nodes
    /// are refused.
    mutating func trust(
        _ running: SortedMap<NodeID, Incarnation>, at moment: Moment
    ) {
        instance.trust(running, at: moment, into: &directives.waiting)
    }

    // MARK: Events

    /// The bytes that wait to be sent on each peer's bulk connection.
    @inline(never) var bulkBacklogs: SortedMap<NodeID, Int> { instance.bulkBacklogs }

    package mutating func handle(_ event: NodeEvent, at moment: Moment) {
        switch event {
        case .peerAccepted(let connection): instance.accepted(connection, at: moment)
        case .peerDialled(let connection):
            instance.dialled(connection, at: moment, into: &directives.waiting)
        case .peerDialFailed(let connection, let wasRefused):
            instance.dialFailed(
                connection, wasRefused: wasRefused, at: moment, into: &directives.waiting)
        case .peerFailedTLS(let connection, let reason):
            instance.failedTLS(connection, reason: reason, at: moment, into: &directives.waiting)
        case .peerRefusedKey(let connection):
            instance.refusedKey(connection, at: moment, into: &directives.waiting)
        case .peerReceived(let connection, let bytes):
            instance.received(connection, bytes, at: moment, into: &directives.waiting)
        case .peerBacklog(let connection, let bytes):
            instance.backlogChanged(connection, to: bytes, into: &directives.waiting)
        case .peerClosed(let connection):
            instance.closed(connection, at: moment, into: &directives.waiting)
        case .clientConnected, .coordinationClientConnected, .clientReceived, .clientBacklog,
            .clientHalfClosed, .clientClosed, .storageCompleted, .storageOutOfSpace, .diskMeasured,
            .settingsReloaded, .vitalsMeasured, .sampleRequested, .clientDistrusted,
            .diskProgressed, .storageFailed, .overdueClientReceived, .overloadChanged,
            .workCompleted, .shutdownRequested, .seedResolved:
            break
        }
    }

    package var nextDeadline: Instant? {
        Instant.earliest(instance.nextDeadline, outgoing.nextDeadline)
    }

    package mutating func timeDidAdvance(to moment: Moment) {
        instance.timeDidAdvance(to: moment, into: &directives.waiting)
    }

    /// Closes connections to peers that cannot read `format`, which is in force.
    package mutating func require(_ format: ClusterFormat, at moment: Moment) {
        instance.require(format, at: moment, into: &directives.waiting)
    }

    // MARK: Messages

    /// Adds a section to the next frame. Without a connection the section is lost, and so is one
    /// that no frame can hold. The code that makes a section must limit its size. If such a limit
    /// is missing, a request fails, but the node does not crash.
    package mutating func send(
        _ section: PeerSection, to node: NodeID, over channel: PeerChannel
    ) {
        guard instance.isOpen(node, channel) else { return }
        guard section.encodedBytes <= PeerSection.encodedBytesMaximum else {
            return drop(.tooLarge)
        }
        outgoing.add(section, to: node, over: channel)
    }

    mutating func send(_ request: RoutedRequest, to node: NodeID) {
        sendBulk(
            .request, arena.make(request.encode), of: request.group, to: node,
            isDeferrable: request.isDeferrable)
    }

    mutating func send(_ result: RequestResult, to requester: Requester, of group: ReplicaGroupID) {
        let body = arena.make { result.encode(for: requester.request, into: &$0) }
        // A refusal is never deferred. After it, the peer's router sends the group nothing until
        // all its requests are answered, so that its retries keep their order.
        let isDeferrable = if case .done = result { requester.isDeferrable } else { false }
        sendBulk(.reply, body, of: group, to: requester.node, isDeferrable: isDeferrable)
    }

    mutating func sendBulk(
        _ kind: PeerSection.Kind, _ body: Bytes, of group: ReplicaGroupID, to node: NodeID,
        isDeferrable: Bool = false
    ) {
        let section = PeerSection(kind: kind, group: group, body: body, isDeferrable: isDeferrable)
        send(section, to: node, over: .bulk)
    }

    /// The bulk connection broke: its messages are lost.
    mutating func discardBulk(to node: NodeID) {
        outgoing.discard(to: node, over: .bulk)
    }

    /// Sends the frames that are due.
    ///
    /// - Parameter durableFrame: how far this node's write-ahead log is durable. Each frame tells
    ///   the peer, so that it can notice a later rollback of this disk.
    package mutating func flush(durableFrame: UInt64, at moment: Moment) {
        instance.durableFrame = durableFrame
        outgoing.flush(through: &instance, at: moment, into: &directives.waiting)
    }

    func peer(over connection: ConnectionID) -> NodeID? { instance.peer(over: connection) }

    // MARK: Delays

    var delays: DelayWatch { watch.value }

    /// Brings `delays` up to date.
    ///
    /// - Parameters:
    ///   - sync: how long a sync of this node's write-ahead log takes.
    ///   - isCorrection: this is an extra update, which replaces the last regular one.
    mutating func updateDelays(sync: Duration, isCorrection: Bool) {
        instance.updateDelays(sync: sync)
        var measured = SortedMap<NodeID, NodeDelays?>()
        for peer in instance.responsivePeers { measured[peer.node] = .some(peer.reported) }
        measured[own] = .some(instance.ownDelays)
        watch.value.update(DelayTable(own: own, nodes: measured), isCorrection: isCorrection)
    }

    /// The round trip to each peer that has been measured. Unlike `delays`, it includes very short
    /// ones.
    var roundTrips: [(node: NodeID, time: Duration)] {
        instance.responsivePeers.compactMap { peer in peer.roundTrip.map { (peer.node, $0) } }
    }

    // MARK: Clocks

    /// Records the wall time in a peer's frame. Returns whether the agreed time, which is the
    /// median of the nodes' clocks, may have jumped.
    mutating func reported(_ wall: WallTime, by node: NodeID, at moment: Moment) -> Bool {
        clocks.value.received(wall, from: node, at: moment)
    }

    /// Recomputes the time on which the nodes' clocks agree: see `PeerClocks.follow`.
    mutating func followClocks(logTime: WallTime?, at moment: Moment) {
        clocks.value.follow(nodes, own: own, logTime: logTime, at: moment)
    }

    /// Whether this node's wall clock has jumped: see `PeerClocks.wasOwnClockSet`.
    func wasOwnClockSet(at moment: Moment) -> Bool {
        clocks.read { $0.wasOwnClockSet(at: moment) }
    }

    /// See `PeerClocks.peerRestarted`.
    mutating func peerRestarted() { clocks.value.peerRestarted() }

    /// The only peer whose clock is known; nil if there are more, or none.
    func onlyOtherClock(at moment: Moment) -> NodeID? {
        clocks.read { $0.onlyKnownPeer(among: nodes, at: moment) }
    }

    /// What the clocks say about the log time of a group with these voters.
    mutating func clock(for voters: [NodeID], at moment: Moment) -> GroupClock {
        let times = clocks.value.times(for: voters, among: nodes, own: own, at: moment)
        return GroupClock(time: times.stamp, majority: times.majority)
    }

    /// The time up to which a purge may destroy expired messages: the clocks of most nodes have
    /// reached it.
    func reachedTime(at moment: Moment) -> WallTime? {
        clocks.read { $0.reachedTime(of: nodes, own: own, at: moment) }
    }

    /// How many milliseconds the time that all nodes agree on is ahead of this node's clock.
    func agreedOffset(at moment: Moment) -> Int64 {
        clocks.read { $0.agreedOffset(of: nodes, own: own, at: moment) }
    }

    /// Whether this node's clock is too far off to stamp the entries of a log.
    func isClockOff(at moment: Moment) -> Bool {
        clocks.read { $0.isOff(from: nodes, own: own, at: moment) }
    }

    /// How many milliseconds this node's clock is ahead of the median of all clocks. Nil unless it
    /// is far off, and that was not reported within the last minute.
    mutating func clockDeviation(at moment: Moment) -> Int64? {
        clocks.value.deviation(from: nodes, own: own, at: moment)
    }

    // MARK: Dropped messages

    /// Why a peer's message was dropped here.
    enum DropReason { case unknownGroup, otherReplica, malformed, tooLarge, diskFull }

    mutating func drop(_ reason: DropReason) {
        switch reason {
        case .unknownGroup: dropped.value.unknownGroup += 1
        case .otherReplica: dropped.value.otherReplica += 1
        case .malformed: dropped.value.malformed += 1
        case .tooLarge: dropped.value.tooLarge += 1
        case .diskFull: dropped.value.diskFull += 1
        }
    }

    /// Messages of peers, and of connections without authentication, that were dropped, by reason.
    var droppedCounts: [DroppedCount] {
        let dropped = dropped.value
        return PeerDrop.allCases.map {
            DroppedCount(reason: $0.rawValue, count: instance.dropped[$0])
        } + [
            DroppedCount(reason: "unknown_group", count: dropped.unknownGroup),
            DroppedCount(reason: "other_copy", count: dropped.otherReplica),
            DroppedCount(reason: "malformed_section", count: dropped.malformed),
            DroppedCount(reason: "too_large_section", count: dropped.tooLarge),
            DroppedCount(reason: "disk_full", count: dropped.diskFull),
        ]
    }
}

/// Messages of peers that this node could not use.
private struct DroppedMessageCounters: Sendable {
    var unknownGroup: UInt64 = 0
    var otherReplica: UInt64 = 0
    var malformed: UInt64 = 0
    var tooLarge: UInt64 = 0
    var diskFull: UInt64 = 0
}

public import Base
public import ZooKeeperWire

/// What the controller noticed, for operators.
public enum ControllerObservation: Hashable, Sendable {
    /// A znode that cannot be decoded. It is left alone; everything else goes on.
    case undecodable(ZnodePath, DecodeFailure)
    /// A znode that was `undecodable` can be decoded again.
    case readable(ZnodePath)
    /// The coordination group has rejected a change. `Reason` says why the controller proposed it.
    case refused(ControllerChange.Reason, ZooKeeperError)
    /// The node connected and disconnected too often. It gets no more arcs of the ring and no more
    /// replicas until it has stayed connected for `flapDelay`.
    case flapping(NodeID)
    /// The group has lost so many voters that it cannot replace them.
    case withoutQuorum(ReplicaGroupID)
}

extension ControllerObservation: Loggable {
    public var logLine: LogLine {
        switch self {
        case .undecodable(let path, let failure):
            .error(
                "controller.failed_decoding",
                "cannot decode \(LogLine.foreign(path)): \(failure)",
                .znode(LogLine.foreign(path)), .reason("\(failure)"))
        case .readable(let path):
            .info(
                "controller.recovered_decoding",
                "can decode \(LogLine.foreign(path)) again",
                .znode(LogLine.foreign(path)))
        case .refused(let reason, let error):
            .info(
                "controller.failed_change",
                "change was rejected (\(error)), will plan again: \(reason)",
                .reason("\(error)")
            ).oncePerMinute
        case .flapping(let node):
            .warn(
                "controller.detected_flapping",
                "\(node) disconnects too often, assigning nothing to it for a while",
                .peer(node))
        case .withoutQuorum(let group):
            .error(
                "controller.detected_lost_quorum",
                "\(group) has lost its quorum, start its nodes again", .group(group))
        }
    }
}

/// Printed when the change is proposed; a rejection gets a line of its own.
extension ControllerChange.Reason: Loggable {
    public var logLine: LogLine {
        switch self {
        case .bootstrap(let count):
            .info(
                "controller.proposed_bootstrap", "creating \(count) missing znodes",
                .count(count))
        case .ring(let epoch, let forced, let voluntary, let remaining):
            .info(
                "controller.proposed_ring",
                "ring epoch \(epoch.digits) moves \(forced) arcs of lost nodes and"
                    + " \(voluntary) others, \(remaining) remain to be moved",
                .epoch(epoch), .count(forced + voluntary))
        case .replica(let group, let lost, let substitute):
            .info(
                "controller.proposed_replica",
                "\(substitute) replaces \(lost) in \(group)", .group(group),
                .peer(substitute))
        case .leader(let group, let leader):
            .info(
                "controller.proposed_leader", "\(leader) should lead \(group)",
                .group(group), .peer(leader))
        case .format(let format):
            .info(
                "controller.proposed_format",
                "all nodes read format \(format.digits): the cluster writes it from now on",
                .format(format))
        case .clusterID(let id):
            .info("controller.proposed_cluster_id", "the cluster gets the id \(id)")
        case .record(let node):
            .info("controller.proposed_record", "writing \(node) into the roster", .peer(node))
        case .gone(let node):
            .info(
                "controller.proposed_removal", "\(node) has nothing left and leaves the cluster",
                .peer(node))
        case .voterAdded(let group, let node):
            .info(
                "controller.proposed_voter", "\(node) should vote in \(group)", .group(group),
                .peer(node))
        case .voterRemoved(let group, let node):
            .info(
                "controller.proposed_fewer_voters", "\(node) should no longer vote in \(group)",
                .group(group), .peer(node))
        case .move(let group, let from, let to):
            .info(
                "controller.proposed_move", "a replica of \(group) moves from \(from) to \(to)",
                .group(group), .peer(to))
        case .wayBack(let group, let node, let obstacle):
            .warn(
                "controller.proposed_way_back",
                "\(group) keeps its present voters, because \(node) \(obstacle.rawValue)",
                .group(group), .peer(node))
        case .orderExpired(let group):
            .info(
                "controller.proposed_release",
                "the voters of \(group) were chosen long ago: they may move to any node again",
                .group(group))
        case .partitions(let epoch, let count):
            .info(
                "controller.proposed_partitions",
                "partition map \(epoch) has \(count) message groups", .count(count))
        case .accounts(let epoch, let count):
            .info(
                "controller.proposed_accounts",
                "map \(epoch) of accounts has \(count) membership groups", .count(count))
        case .split(let group):
            .info(
                "controller.proposed_split", "\(group) has outgrown its limit: splitting it",
                .group(group))
        case .retirement(let group):
            .info(
                "controller.proposed_retirement",
                "all voters have begun the successors of \(group): retiring it", .group(group))
        }
    }
}

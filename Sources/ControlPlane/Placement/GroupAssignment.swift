public import Base

/// The assigned voters and leader of a replica group, as stored in `/rookery/groups/<id>`.
///
/// This is the desired state. The group's own log says which nodes vote now, and its replicas know
/// the present leader.
public struct GroupAssignment: Hashable, Sendable {
    /// Increases with each change.
    public let epoch: UInt64
    /// In ascending order, 1 ... `Limits.votersMaximum` of them.
    public let voters: [NodeID]
    /// One of `voters`.
    public let preferredLeader: NodeID
    /// The group's partitions, which never change. For `g1`, which has all partitions, this is nil
    /// until it splits.
    public var partitions: PartitionRange?
    /// The group whose split created this group. It is cleared when all voters have started their
    /// replicas of this group, and so no longer need the parent's log.
    public var parent: ReplicaGroupID?
    /// The groups that replace this group in a split, in the order of their partitions. Once they
    /// are set, this group ends and its voters no longer move.
    public var successors: [ReplicaGroupID] = []
    /// The epoch of the assignment in which an operator last chose the voters. While it is set, the
    /// controller does not balance the group or change its number of voters.
    public var orderedEpoch: UInt64?
    /// The target nodes of moves that were cancelled, ascending. For a while, such a node gets a
    /// replica of this group only if the group needs a voter and no other node can take it.
    public var avoided: [NodeID] = []
    /// The nodes that earlier assignments named and this one does not, ascending. They may still
    /// vote, whatever `/rookery/groups/<id>/voters` reports, because a leader can die between a
    /// change and its report. Only the group's leader empties the list.
    ///
    /// If a dropped target has become a learner, the leader removes that learner before it takes
    /// the node out of this list. Otherwise the next leader would take it for a learner that an
    /// operator has added, and keep it. So the node stays here until the group can commit. A
    /// learner that an operator adds on that node just then may be removed too, and must be added
    /// again. A voter that an operator has demoted is in this list too, and must stay a learner. So
    /// while `orderedEpoch` is set, a leader removes only the targets that it has seen itself or
    /// that are in `avoided`.
    public var formerVoters: [NodeID] = []

    /// All nodes that may be voters at present. No other node can be a voter.
    public var possibleVoters: [NodeID] { voters + formerVoters }

    public init(epoch: UInt64, voters: [NodeID], preferredLeader: NodeID) {
        let voters = Set(voters).sorted()
        invariant(1...Limits.votersMaximum ~= voters.count, "\(voters.count) voters")
        invariant(voters.contains(preferredLeader), "\(preferredLeader) is not a voter")
        self.epoch = epoch
        self.voters = voters
        self.preferredLeader = preferredLeader
    }

    /// Returns the next assignment, in which `substitute` replaces `lost`.
    ///
    /// - Precondition: `lost` is a voter and `substitute` is not.
    public func replacing(_ lost: NodeID, with substitute: NodeID) -> GroupAssignment {
        invariant(voters.contains(lost), "\(lost) is not a voter")
        invariant(!voters.contains(substitute), "\(substitute) is a voter already")
        return next(
            voters: voters.filter { $0 != lost } + [substitute],
            leader: preferredLeader == lost ? substitute : preferredLeader)
    }

    /// Returns the next assignment, with another voter as the leader.
    public func led(by leader: NodeID) -> GroupAssignment { next(voters: voters, leader: leader) }

    /// Returns the next assignment. If `leader` is not among `voters`, the first voter leads.
    public func next(voters: [NodeID], leader: NodeID) -> GroupAssignment {
        var next = GroupAssignment(
            epoch: epoch + 1, voters: voters,
            preferredLeader: voters.contains(leader) ? leader : voters[0])
        (next.partitions, next.parent, next.successors) = (partitions, parent, successors)
        next.orderedEpoch = orderedEpoch
        next.avoided = avoided.filter { !voters.contains($0) }
        next.formerVoters = formerVoters.filter { !voters.contains($0) }
        return next
    }

    /// Returns this assignment as it must be stored in place of `earlier`. The voters that it drops
    /// are added to `formerVoters`.
    public func superseding(_ earlier: GroupAssignment?) -> GroupAssignment {
        guard let earlier else { return self }
        var stored = self
        stored.formerVoters = Set(earlier.possibleVoters).subtracting(voters).sorted()
        return stored
    }

    /// Returns the next assignment, which cancels a change of the voters.
    ///
    /// - Parameters:
    ///   - inForce: the voters that the group has now.
    ///   - failed: the target nodes that made the change fail.
    public func goingBack(to inForce: [NodeID], avoiding failed: [NodeID]) -> GroupAssignment {
        var next = next(voters: inForce, leader: preferredLeader)
        next.avoided = Set(next.avoided + failed).sorted()
        return next
    }
}

/// Encoded as JSON, so that people can read it: `{"epoch":3,"voters":[1,2,3],"leader":2}`.
/// `partitions` has the group's first and last partition.
extension GroupAssignment {
    public func encoded() -> Bytes {
        var json = JSONWriter(reserving: 64)
        json.beginObject()
        json.member("epoch", epoch)
        json.member("voters", numbers: voters.map(\.rawValue))
        json.member("leader", UInt64(preferredLeader.rawValue))
        if let partitions {
            json.member("partitions", numbers: [partitions.lowerBound, partitions.upperBound - 1])
        }
        if let parent { json.member("parent", UInt64(parent.rawValue)) }
        if !successors.isEmpty { json.member("successors", numbers: successors.map(\.rawValue)) }
        if let orderedEpoch { json.member("ordered", orderedEpoch) }
        if !avoided.isEmpty { json.member("avoided", numbers: avoided.map(\.rawValue)) }
        if !formerVoters.isEmpty { json.member("former", numbers: formerVoters.map(\.rawValue)) }
        json.endObject()
        return json.take()
    }

    public init(decoding bytes: Bytes) throws(DecodeFailure) {
        let object = try JSONValue.parsed(bytes)
        guard let epoch = object["epoch"]?.integer, epoch >= 0, epoch < .max else {
            throw .invalid(what: "a group's epoch", offset: 0)
        }
        let voters = (object["voters"]?.array ?? []).compactMap(\.nodeID)
        guard 1...Limits.votersMaximum ~= voters.count, Set(voters).count == voters.count,
            voters.count == object["voters"]?.array?.count
        else { throw .invalid(what: "a group's voters", offset: 0) }
        guard let leader = object["leader"]?.nodeID, voters.contains(leader) else {
            throw .invalid(what: "a group's leader", offset: 0)
        }
        self.init(epoch: UInt64(epoch), voters: voters, preferredLeader: leader)
        partitions = try object["partitions"].map(Self.partitions)
        parent = try object["parent"].map(Self.group)
        successors = try (object["successors"]?.array ?? []).map(Self.group)
        orderedEpoch = object["ordered"]?.integer.flatMap { UInt64(exactly: $0) }
        avoided = (object["avoided"]?.array ?? []).compactMap(\.nodeID)
        formerVoters = (object["former"]?.array ?? []).compactMap(\.nodeID)
    }

    private static func partitions(_ value: JSONValue) throws(DecodeFailure) -> PartitionRange {
        let ends = value.array?.compactMap { $0.integer.flatMap { UInt16(exactly: $0) } } ?? []
        guard ends.count == 2, ends[0] <= ends[1], ends[1] < Limits.partitionsCount else {
            throw .invalid(what: "a group's partitions", offset: 0)
        }
        return ends[0]..<ends[1] + 1
    }

    private static func group(_ value: JSONValue) throws(DecodeFailure) -> ReplicaGroupID {
        guard let number = value.integer.flatMap({ UInt32(exactly: $0) }) else {
            throw .invalid(what: "the number of a group", offset: 0)
        }
        return ReplicaGroupID(number)
    }
}

extension JSONWriter {
    mutating func member(_ name: StaticString, numbers: [some UnsignedInteger]) {
        key(name)
        beginArray()
        for number in numbers { value(UInt64(number)) }
        endArray()
    }
}

extension JSONValue {
    /// Parses an object. Throws the same type of failure as other decoders.
    package static func parsed(_ bytes: Bytes) throws(DecodeFailure) -> JSONObject {
        do throws(JSONFailure) {
            if let object = try parse(bytes).object { return object }
        } catch {
            throw .invalid(what: "JSON: \(error)", offset: 0)
        }
        throw .invalid(what: "JSON that is not an object", offset: 0)
    }

    var nodeID: NodeID? { integer.flatMap { UInt16(exactly: $0) }.map { NodeID($0) } }
}

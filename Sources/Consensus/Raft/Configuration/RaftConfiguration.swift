public import Base

/// The voters and learners of a replica group.
///
/// While the voters change, the configuration is *joint*: decisions then need a majority of
/// `voters` and a majority of `outgoing` (Raft §6). Each list is ascending and has at most one
/// replica per node.
public struct RaftConfiguration: Hashable, Sendable {
    /// The voters; while joint, the incoming ones, which remain after the joint phase.
    public let voters: [RaftMember]
    /// The voters before the change; empty unless joint.
    public let outgoing: [RaftMember]
    /// Learners receive the log but count for no quorum. While joint, a learner may also be an
    /// outgoing voter: it becomes a learner when the joint phase ends. A learner may be on the same
    /// node as a voter, under another replica id, in order to replace it.
    public let learners: [RaftMember]

    /// The most learners that a group can have. The coordination group needs that many, because
    /// every node of the cluster has a replica of it.
    public static let learnersMaximum = Limits.nodesMaximum - 1
    /// The most learners in a cluster format without `Feature.learnersOnAllNodes`.
    public static let legacyLearnersMaximum = 7

    /// The configuration of a replica that has not joined a group yet.
    public static let empty = RaftConfiguration(voters: [])

    /// - Precondition: each list has at most one replica per node, and no incoming voter is a
    ///   learner. There are 1 to `Limits.votersMaximum` voters, unless all lists are empty.
    public init(
        voters: [RaftMember], outgoing: [RaftMember] = [], learners: [RaftMember] = []
    ) {
        self.voters = voters.sorted()
        self.outgoing = outgoing.sorted()
        self.learners = learners.sorted()
        let problem = problem
        invariant(problem == nil, "\(self): \(problem ?? "")")
    }

    public var isJoint: Bool { !outgoing.isEmpty }
    public var isEmpty: Bool { voters.isEmpty }

    public func contains(_ member: RaftMember) -> Bool {
        isVoter(member) || learners.contains(member)
    }

    /// True for outgoing voters as well.
    public func isVoter(_ member: RaftMember) -> Bool {
        voters.contains(member) || outgoing.contains(member)
    }

    /// All voters and learners, ascending and without duplicates.
    public var members: [RaftMember] {
        var all: [RaftMember] = []
        for member in (voters + outgoing + learners).sorted() where member != all.last {
            all.append(member)
        }
        return all
    }

    func voter(on node: NodeID) -> RaftMember? { voters.first { $0.node == node } }
    func learner(on node: NodeID) -> RaftMember? { learners.first { $0.node == node } }

    // MARK: Changes

    /// The joint configuration with which a change of voters begins. Decisions then need a majority
    /// of both the old and the new voters.
    func entering(voters next: [RaftMember], learners: [RaftMember]) -> RaftConfiguration {
        RaftConfiguration(voters: next, outgoing: voters, learners: learners)
    }

    /// Whether the group may get a replica on this node. A release whose newest format is `format`
    /// can read only configurations with a limited number of learners. It is enough to limit the
    /// number of nodes: a node has at most one learner, so no later demotion or replacement exceeds
    /// the limit.
    public func hasRoom(for node: NodeID, in format: ClusterFormat) -> Bool {
        let nodes = Set(members.map(\.node))
        return nodes.contains(node) || nodes.count < Limits.nodesMaximum(in: format)
    }

    /// The configuration after leaving the joint phase: the outgoing voters no longer count.
    var left: RaftConfiguration { RaftConfiguration(voters: voters, learners: learners) }

    /// The configuration before `entering`. Voters that were being added are learners again.
    var reverted: RaftConfiguration {
        let former = learners.filter { !outgoing.contains($0) }
        return RaftConfiguration(
            voters: outgoing, learners: former + voters.filter { !outgoing.contains($0) })
    }

    // MARK: Rules

    /// The rule that this configuration breaks; nil if none.
    private var problem: String? {
        if voters.isEmpty && !(outgoing.isEmpty && learners.isEmpty) { return "no voters" }
        for list in [voters, outgoing, learners] {
            for (one, next) in zip(list, list.dropFirst()) where one.node >= next.node {
                return "\(next) after \(one)"
            }
            if list.contains(where: { $0.replica == .none }) { return "a replica without an id" }
        }
        if max(voters.count, outgoing.count) > Limits.votersMaximum { return "too many voters" }
        if learners.count > Self.learnersMaximum { return "too many learners" }
        if voters.contains(where: learners.contains) { return "a voter that is a learner" }
        return nil
    }

    private init(
        checking voters: [RaftMember], _ outgoing: [RaftMember], _ learners: [RaftMember],
        at offset: Int
    ) throws(DecodeFailure) {
        self.voters = voters
        self.outgoing = outgoing
        self.learners = learners
        if let problem {
            throw .invalid(what: "configuration with \(problem)", offset: offset)
        }
    }
}

// One version byte, then the three lists: a count, then node and replica id of each element. A
// count has one byte in version 1, and two in version 2.
extension RaftConfiguration: ByteCodable {
    /// Whether the counts need two bytes. Only a cluster format with `Feature.twoByteLearnerCount`
    /// admits more than 255 learners.
    private var isWide: Bool { learners.count > UInt8.max }

    public func encode(into writer: inout ByteWriter) {
        writer.write(UInt8(isWide ? 2 : 1))
        for list in [voters, outgoing, learners] {
            if isWide { writer.write(UInt16(list.count)) } else { writer.write(UInt8(list.count)) }
            for member in list { writer.write(member) }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        let version = try reader.read(UInt8.self)
        guard version == 1 || version == 2 else {
            throw reader.unknown("configuration version", tag: version)
        }
        let voters = try Self.members(from: &reader, isWide: version == 2)
        let outgoing = try Self.members(from: &reader, isWide: version == 2)
        let learners = try Self.members(from: &reader, isWide: version == 2)
        try self.init(checking: voters, outgoing, learners, at: reader.offset)
        guard isWide == (version == 2) else {
            throw .invalid(what: "configuration with needless wide counts", offset: reader.offset)
        }
    }

    private static func members(
        from reader: inout ByteReader, isWide: Bool
    ) throws(DecodeFailure) -> [RaftMember] {
        let count = isWide ? Int(try reader.read(UInt16.self)) : Int(try reader.read(UInt8.self))
        var members: [RaftMember] = []
        for _ in 0..<count { members.append(try reader.read()) }
        return members
    }
}

extension RaftConfiguration: CustomStringConvertible {
    /// `n1/y1 n2/y2`. While joint, the incoming voters follow `→`. Learners follow `+`.
    public var description: String {
        func text(_ members: [RaftMember]) -> String {
            members.map(\.description).joined(separator: " ")
        }
        var line = isJoint ? "\(text(outgoing)) → \(text(voters))" : text(voters)
        if !learners.isEmpty { line += " + \(text(learners))" }
        return isEmpty ? "empty" : line
    }
}

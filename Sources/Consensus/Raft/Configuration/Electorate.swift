import Base
import Settings

/// The configuration in force, prepared for counting quorums. Each replica has a position in
/// `members` and each voter a bit in a mask, so counting allocates no memory.
///
/// A *joint* configuration (Raft §6) has two sets of voters, the outgoing and the incoming ones. A
/// quorum then needs a majority of each.
struct Electorate: Sendable {
    /// A set of voters. Learners have no bit, so their number does not matter here.
    typealias Voters = UInt64

    /// All replicas in ascending order. The index in this array is a replica's position.
    let members: [RaftMember]
    /// The positions of the incoming and outgoing voters. A voter's index in this array is the
    /// number of its bit.
    private let counted: [Int]
    /// The voters' bits; while joint, those of the incoming voters.
    let incoming: Voters
    /// The outgoing voters' bits; 0 unless joint.
    let outgoing: Voters
    /// The position of this replica; nil if the configuration does not contain it.
    let ownPosition: Int?

    init(_ configuration: RaftConfiguration, own: RaftMember) {
        let members = configuration.members
        var counted = members.indices.filter {
            configuration.voters.contains(members[$0])
                || configuration.outgoing.contains(members[$0])
        }
        if isPlanted(.learnerCounted) { counted = Array(members.indices) }
        func bits(_ some: [RaftMember]) -> Voters {
            var bits: Voters = 0
            for rank in counted.indices where some.contains(members[counted[rank]]) {
                bits |= 1 << Voters(rank)
            }
            return bits
        }
        self.members = members
        self.counted = counted
        var (voters, former) = (bits(configuration.voters), bits(configuration.outgoing))
        if isPlanted(.learnerCounted) { voters = bits(members) }
        if isPlanted(.jointNeedsOnlyNewMajority) { former = 0 }
        if isPlanted(.jointNeedsOnlyOldMajority), former != 0 { (voters, former) = (former, 0) }
        incoming = voters
        outgoing = former
        ownPosition = members.firstIndex(of: own)
    }

    var voters: Voters { incoming | outgoing }
    var votersCount: Int { voters.nonzeroBitCount }
    /// Whether this replica is a voter.
    var isOwnVoter: Bool { ownPosition.map(isVoter) ?? false }
    /// Whether this replica is the only voter, and so a majority by itself.
    var isOwnOnlyVoter: Bool { isOwnVoter && votersCount == 1 }

    func isVoter(_ position: Int) -> Bool { voters & bit(position) != 0 }

    func position(of member: RaftMember) -> Int? {
        for position in members.indices where members[position] == member { return position }
        return nil
    }

    /// The bit of the replica at this position; 0 for a learner.
    func bit(_ position: Int) -> Voters {
        counted.firstIndex(of: position).map { 1 << Voters($0) } ?? 0
    }

    /// True if `some` contains a majority of the voters and, while joint, of the outgoing voters.
    func hasQuorum(_ some: Voters) -> Bool {
        Self.isMajority(some, of: incoming)
            && (outgoing == 0 || Self.isMajority(some, of: outgoing))
    }

    static func isMajority(_ some: Voters, of voters: Voters) -> Bool {
        (some & voters).nonzeroBitCount > voters.nonzeroBitCount / 2
    }

    /// True if an election is lost: so many voters have refused their votes that no majority is
    /// left. With a `margin`, also true if some voter has refused, and that many further refusals
    /// would lose the election.
    func isLost(refused: Voters, margin: Int = 0) -> Bool {
        Self.isLost(refused, in: incoming, margin)
            || outgoing != 0 && Self.isLost(refused, in: outgoing, margin)
    }

    private static func isLost(_ refused: Voters, in voters: Voters, _ margin: Int) -> Bool {
        let count = (refused & voters).nonzeroBitCount
        let spare = (voters.nonzeroBitCount - 1) / 2
        return count >= 1 && count + margin > spare
    }

    /// The greatest value that a quorum has reached, where `value` gives the value of each
    /// position. If three voters have stored the entries up to 9, 7 and 4, the result is 7.
    func reached(_ value: (Int) -> UInt64) -> UInt64 {
        let reached = reached(in: incoming, value)
        return outgoing == 0 ? reached : min(reached, self.reached(in: outgoing, value))
    }

    private func reached(in voters: Voters, _ value: (Int) -> UInt64) -> UInt64 {
        var tally = QuorumTally()
        var remaining = voters
        while remaining != 0 {
            tally.insert(value(counted[remaining.trailingZeroBitCount]))
            remaining &= remaining - 1
        }
        return tally.value(reachedBy: voters.nonzeroBitCount / 2 + 1)
    }
}

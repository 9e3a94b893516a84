import Base
import Settings

/// The configuration in force as positions and bits, so that counting allocates no memory.
struct Electorate: Sendable {
    /// A set of replicas: the bit at each one's position.
    typealias Positions = UInt128

    /// All replicas in ascending order. The index in this array is a replica's position.
    let members: [RaftMember]
    /// The voters' bits; while joint, those of the incoming voters.
    let incoming: Positions
    /// The outgoing voters' bits; 0 unless joint.
    let outgoing: Positions
    /// The position of this replica; nil if the configuration does not contain it.
    let ownPosition: Int?

    init(_ configuration: RaftConfiguration, own: RaftMember) {
        let members = configuration.members
        func bits(_ some: [RaftMember]) -> Positions {
            var bits: Positions = 0
            for position in members.indices where some.contains(members[position]) {
                bits |= Self.bit(position)
            }
            return bits
        }
        invariant(members.count <= Positions.bitWidth, "\(members.count) replicas")
        self.members = members
        var (voters, former) = (bits(configuration.voters), bits(configuration.outgoing))
        if isPlanted(.learnerCounted) { voters = Self.bit(members.count) &- 1 }
        if isPlanted(.jointNeedsOnlyNewMajority) { former = 0 }
        if isPlanted(.jointNeedsOnlyOldMajority), former != 0 { (voters, former) = (former, 0) }
        incoming = voters
        outgoing = former
        ownPosition = members.firstIndex(of: own)
    }

    var voters: Positions { incoming | outgoing }
    var votersCount: Int { voters.nonzeroBitCount }
    var isOwnVoter: Bool { ownPosition.map(isVoter) ?? false }
    /// This replica alone is the majority.
    var isOwnOnlyVoter: Bool { isOwnVoter && votersCount == 1 }

    func isVoter(_ position: Int) -> Bool { voters & Self.bit(position) != 0 }

    func position(of member: RaftMember) -> Int? {
        for position in members.indices where members[position] == member { return position }
        return nil
    }

    static func bit(_ position: Int) -> Positions { 1 << Positions(position) }

    /// True if `some` contains a majority of the voters and, while joint, of the outgoing voters.
    func hasQuorum(_ some: Positions) -> Bool {
        Self.isMajority(some, of: incoming)
            && (outgoing == 0 || Self.isMajority(some, of: outgoing))
    }

    static func isMajority(_ some: Positions, of voters: Positions) -> Bool {
        (some & voters).nonzeroBitCount > voters.nonzeroBitCount / 2
    }

    /// True if so many voters refused that no majority is left. With a `margin`, true if that many
    /// more refusals would be too many.
    func isLost(refused: Positions, margin: Int = 0) -> Bool {
        Self.isLost(refused, in: incoming, margin)
            || outgoing != 0 && Self.isLost(refused, in: outgoing, margin)
    }

    private static func isLost(_ refused: Positions, in voters: Positions, _ margin: Int) -> Bool {
        let count = (refused & voters).nonzeroBitCount
        let spare = (voters.nonzeroBitCount - 1) / 2
        return count >= 1 && count + margin > spare
    }

    /// The greatest value that a quorum has reached.
    func reached(_ value: (Int) -> UInt64) -> UInt64 {
        let reached = reached(in: incoming, value)
        return outgoing == 0 ? reached : min(reached, self.reached(in: outgoing, value))
    }

    private func reached(in voters: Positions, _ value: (Int) -> UInt64) -> UInt64 {
        var tally = QuorumTally()
        var left = voters
        while left != 0 {
            tally.insert(value(left.trailingZeroBitCount))
            left &= left - 1
        }
        return tally.value(reachedBy: voters.nonzeroBitCount / 2 + 1)
    }
}

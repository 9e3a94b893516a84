import Base

/// The responses in one election or pre-vote, as masks with a bit for each voter.
struct Ballot: Sendable {
    private(set) var granted: Electorate.Voters = 0
    private(set) var refused: Electorate.Voters = 0
    let began: Instant

    init(began: Instant) { self.began = began }

    mutating func record(isGranted: Bool, by bit: Electorate.Voters) {
        if isGranted {
            granted |= bit
            refused &= ~bit
        } else if granted & bit == 0 {
            refused |= bit
        }
    }

    /// Call it when the pre-vote is repeated, because the voters that refused are then asked again.
    mutating func forgetRefusals() { refused = 0 }

    /// The same responses after a change of the configuration, which gives the voters other bits.
    func moved(from old: Electorate, to new: Electorate) -> Ballot {
        var moved = Ballot(began: began)
        for (position, member) in old.members.enumerated() {
            guard let place = new.position(of: member) else { continue }
            let bit = old.bit(position)
            if granted & bit != 0 { moved.record(isGranted: true, by: new.bit(place)) }
            if refused & bit != 0 { moved.record(isGranted: false, by: new.bit(place)) }
        }
        return moved
    }
}

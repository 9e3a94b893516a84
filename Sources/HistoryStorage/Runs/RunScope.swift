public import Base

/// Which runs hold the history of one group: its own, and for earlier seals its ancestors'.
public struct RunScope: Hashable, Sendable {
    public let group: ReplicaGroupID
    /// Nil if the group has made all its seals itself.
    public let descent: Descent?

    public init(of group: ReplicaGroupID, descent: Descent?) {
        self.group = group
        self.descent = descent
    }

    /// The groups whose numbers its runs and parts may have, the oldest first.
    public var groups: [ReplicaGroupID] { (descent?.ancestors.map(\.share.group) ?? []) + [group] }

    /// The group that has made the seal. Its runs have that group's number.
    public func maker(ofSeal seal: UInt64) -> ReplicaGroupID {
        descent?.ancestors.first { seal <= $0.lastSeal.number }?.share.group ?? group
    }

    /// Whether the run has all that the group needs of the run's seals.
    public func includes(_ name: RunName) -> Bool {
        guard maker(ofSeal: name.first) == name.group else { return false }
        guard let descent,
            let end = descent.ancestors.first(where: { $0.share.group == name.group })?.lastSeal
        else { return name.partitions == nil }
        return name.last.lineage == end.lineage
            && (name.last.number < end.number || name.last == end)
            && name.partitions?.covers(descent.share.partitions) != false
    }

    /// Whether the run is an ancestor's, and still has the chats of other groups.
    public func shares(_ name: RunName) -> Bool {
        name.group != group && name.partitions != descent?.share.partitions
    }
}

extension [Run] {
    /// Whether these runs hold the history of a state, from the first seal to `seal`.
    public func cover(through seal: Seal, in scope: RunScope) -> Bool {
        cover(through: seal) && allSatisfy { scope.includes($0.name) }
    }
}

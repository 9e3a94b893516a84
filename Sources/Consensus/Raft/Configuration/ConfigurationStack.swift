import Base

/// The configurations (voters and learners) in a Raft log, beginning with the configuration that
/// was in force before the log's first entry.
///
/// The last configuration is in force as soon as it is appended, even if it is not committed. If
/// its entry is truncated, the one before is in force again (Ongaro's thesis, §4.1).
struct ConfigurationStack: Sendable {
    /// A configuration with its place in the log.
    struct Place: Hashable, Sendable {
        /// The index of the configuration's log entry. For the first element of `places`, it is the
        /// index of the snapshot from which the configuration came.
        let index: LogIndex
        let configuration: RaftConfiguration
    }

    /// In ascending order. The first is the base: the committed configuration with which the log
    /// begins.
    private var places: [Place]
    /// How many elements at the start of `places` are committed.
    private var committedCount = 1

    init(base: RaftConfiguration, at index: LogIndex) {
        places = [Place(index: index, configuration: base)]
    }

    var inForce: Place { places[places.count - 1] }
    var committed: Place { places[committedCount - 1] }
    /// Whether the configuration in force is committed.
    var isCommitted: Bool { committedCount == places.count }

    /// The configuration in force after the entry at `index`.
    func configuration(at index: LogIndex) -> RaftConfiguration {
        var position = places.count - 1
        while position > 0, places[position].index > index { position -= 1 }
        return places[position].configuration
    }

    /// True for a voter of the last committed configuration or of a later one.
    func mayStillVote(_ member: RaftMember) -> Bool {
        places[(committedCount - 1)...].contains { $0.configuration.isVoter(member) }
    }

    /// Whether the last committed configuration or a later one contains the replica.
    func mayContain(_ member: RaftMember) -> Bool {
        places[(committedCount - 1)...].contains { $0.configuration.contains(member) }
    }

    mutating func append(_ configuration: RaftConfiguration, at index: LogIndex) {
        invariant(index > inForce.index, "a configuration at \(index) after \(inForce.index)")
        places.append(Place(index: index, configuration: configuration))
    }

    /// Drops the configurations from `index` on. Returns true if this changes the configuration in
    /// force.
    mutating func truncate(from index: LogIndex) -> Bool {
        let count = places.count
        while places.count > 1, inForce.index >= index { places.removeLast() }
        invariant(committedCount <= places.count, "a committed configuration is truncated")
        return places.count < count
    }

    /// Marks the next configuration up to `index` as committed and returns it; nil if there is
    /// none.
    mutating func commitNext(through index: LogIndex) -> Place? {
        guard committedCount < places.count, places[committedCount].index <= index else {
            return nil
        }
        committedCount += 1
        return committed
    }

    /// Drops configurations that are only needed before `index`, which is committed.
    mutating func forget(before index: LogIndex) {
        while committedCount > 1, places[1].index <= index {
            places.removeFirst()
            committedCount -= 1
        }
    }

    /// A deliberate bug for tests of the simulator: it keeps a truncated configuration in force.
    mutating func forgetToTruncate(from index: LogIndex) {
        let kept = inForce.configuration
        guard truncate(from: index) else { return }
        places[places.count - 1] = Place(index: inForce.index, configuration: kept)
    }

    /// Replaces everything up to `index` with the configuration of a snapshot.
    mutating func rebase(on configuration: RaftConfiguration, at index: LogIndex) {
        let later = places.dropFirst().filter { $0.index > index }
        places = [Place(index: index, configuration: configuration)] + later
        committedCount = 1
    }
}

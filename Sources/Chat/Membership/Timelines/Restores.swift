internal import Base

/// What restores and recoveries have left in a membership group's state: the ids that it skips
/// because lost entries may have used them, the token epoch, and the reconciliations, in which this
/// group and another repair their differences after a loss.
///
/// In a snapshot this is an optional prefix, before the version byte that begins the main state.
struct Restores: Sendable {
    /// Records that this group was reconciled with another group while the two were in these
    /// timelines.
    struct Agreement: Hashable, Sendable {
        let own: TimelineID
        let other: TimelineID
    }

    /// A snapshot that has this prefix begins with one of these two tags, which differ from every
    /// version byte. Format 2 has only `jumpsTag`.
    private static let jumpsTag: UInt8 = 96
    private static let timelineTag: UInt8 = 97

    /// The log index at which the group went on after a restore in format 2, or 0. Lower indexes
    /// may belong to log entries that were lost.
    var index = LogIndex.zero
    /// Maps a user's position in the state's array to the user's id. `chats` does so for chats.
    var users = Numbering()
    var chats = Numbering()

    /// The newest timeline that the state knows of. While it is nil, no field below changes.
    var timeline: Timeline?
    /// Each token's signature covers this number, so a new one invalidates all tokens.
    var tokenEpoch = TokenEpoch.first
    /// New abuse reports get ids above this one.
    var reportsSkipped: UInt64 = 0
    var agreements: SortedMap<ReplicaGroupID, Agreement> = SortedMap()
    /// The log index at which this group learned of the last recovery of a message group.
    var lastRecovery = LogIndex.zero
    /// Whether the rules of format 3 were applied to the earlier state: the direct chats of deleted
    /// accounts are closed, and each push token has one owner.
    var isUpgraded = false

    init() {}

    init(atStartOf reader: inout ByteReader) throws(DecodeFailure) {
        var rest = reader
        let tag = try rest.read(UInt8.self)
        guard tag == Self.jumpsTag || tag == Self.timelineTag else { return }
        (index, users, chats) = (try rest.read(), try rest.read(), try rest.read())
        if tag == Self.jumpsTag {
            try rest.expect(index > .zero, "a restore at index 0")
        } else {
            timeline = try Timeline(from: &rest)
            (tokenEpoch, reportsSkipped, lastRecovery, isUpgraded) = try rest.readFields()
            for _ in 0..<(try rest.read(UInt32.self)) {
                let group = ReplicaGroupID(try rest.read(UInt32.self))
                try rest.expect(agreements.last.map { $0.key < group } ?? true, "order of groups")
                agreements[group] = Agreement(own: try rest.read(), other: try rest.read())
            }
        }
        reader = rest
    }

    /// Wraps the snapshot, so that this prefix comes first. A state that has had no restore and no
    /// timeline gets no prefix.
    func prefixing(_ state: some MachineSnapshot) -> any MachineSnapshot {
        guard index > .zero || timeline != nil else { return state }
        var writer = ByteWriter()
        writer.write(timeline == nil ? Self.jumpsTag : Self.timelineTag, index, users, chats)
        if let timeline {
            writer.write(timeline, tokenEpoch, reportsSkipped, lastRecovery, isUpgraded)
            writer.write(UInt32(agreements.count))
            for (group, both) in agreements { writer.write(group.rawValue, both.own, both.other) }
        }
        return PrefixedSnapshot(prefix: writer.take(), state: state)
    }
}

struct PrefixedSnapshot: MachineSnapshot {
    let prefix: Bytes
    let state: any MachineSnapshot

    func encode(into writer: inout ByteWriter) {
        writer.writeRaw(prefix)
        state.encode(into: &writer)
    }
}

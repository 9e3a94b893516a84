public import Base

/// What restores of backups have left in the state. In a snapshot it stands before the version.
struct Restores: Sendable {
    /// No version of a snapshot has this number.
    private static let tag: UInt8 = 96

    /// The log index of the last restore, or 0. Lower ones may be of a history that was lost.
    var index = LogIndex.zero
    var users = Numbering()
    var chats = Numbering()

    init() {}

    init(atStartOf reader: inout ByteReader) throws(DecodeFailure) {
        var rest = reader
        guard try rest.read(UInt8.self) == Self.tag else { return }
        (index, users, chats) = (try rest.read(), try rest.read(), try rest.read())
        try rest.expect(index > .zero, "a restore at index 0")
        reader = rest
    }

    func prefixing(_ state: some MachineSnapshot) -> any MachineSnapshot {
        guard index > .zero else { return state }
        var writer = ByteWriter()
        writer.write(Self.tag, index, users, chats)
        return PrefixedSnapshot(prefix: writer.take(), state: state)
    }
}

private struct PrefixedSnapshot: MachineSnapshot {
    let prefix: Bytes
    let state: any MachineSnapshot

    func encode() -> Bytes {
        let rest = state.encode()
        var writer = ByteWriter(reserving: prefix.count + rest.count)
        writer.writeRaw(prefix)
        writer.writeRaw(rest)
        return writer.take()
    }
}

extension MembershipMachine {
    /// Shows each chat with the versions that its message group can have at this log index.
    public func forEachChat(_ body: (ChatID, _ versions: ClosedRange<UInt64>) -> Void) {
        for place in 0..<chats.count {
            let delivered = UInt64(chats[place].delivered.count)
            body(chats[place].chat, delivered...min(delivered + 1, chats[place].version))
        }
    }

    /// Goes on from a backup that was made at log index `index`. Returns the new log index.
    ///
    /// The cluster gave out further ids and cursors after the backup, and so did those that were
    /// restored from it before. So ids continue at the time in milliseconds and the log index at
    /// the time in microseconds, which none of them has reached. The least jumps are for a clock
    /// that is behind.
    public mutating func resume(after index: LogIndex, at now: WallTime) -> LogIndex {
        // Clients need numbers below 2^53.
        let milliseconds = min(UInt64(clamping: now.milliseconds), 1 << 43)
        // From 2020 on, so that the ids of chats stay below 2^40 and leave room for threads.
        let recent = milliseconds - min(milliseconds, 1_577_836_800_000)
        func jump(from id: UInt64) -> UInt64 { max(id + 1_000_000, recent) }
        restores.users.jump(to: jump(from: restores.users.id(at: users.count)), at: users.count)
        restores.chats.jump(to: jump(from: restores.chats.id(at: chats.count)), at: chats.count)
        devicesCreated = jump(from: min(devicesCreated, 1 << 62))
        restores.index = LogIndex(max(index.rawValue + 1_000_000_000, milliseconds * 1_000))
        // An empty command is refused, and only moves the log index that new cursors get.
        var effects: [MembershipEffect] = []
        let position = AppliedPosition(index: restores.index, time: applied.time)
        _ = apply(Bytes(), at: position, into: &effects)
        return restores.index
    }
}

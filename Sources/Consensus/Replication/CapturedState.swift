public import Base

/// A copy-on-write view of a replica's state at one log index, for a backup. A worker thread
/// encodes it.
public struct CapturedState: MachineSnapshot {
    public let index: LogIndex
    /// The state's last history flush. The backup needs the history files up to there.
    public let flush: HistoryFlush
    private let time: WallTime
    private let rules: MachineRules
    private let state: any MachineSnapshot

    public init(
        of machine: some ReplicatedMachine, at index: LogIndex, time: WallTime, rules: MachineRules
    ) {
        self.index = index
        self.time = time
        self.rules = rules
        flush = machine.lastFlush
        state = machine.snapshot
    }

    /// Writes the body of a snapshot, then its CRC-32C.
    public func encode(into writer: inout ByteWriter) {
        writer.writeChecked { writer in
            SnapshotBody.begin(time, rules, into: &writer)
            state.encode(into: &writer)
        }
    }
}

/// A group's state outside of any replica, as in a backup. The state machine's bytes stay encoded.
public struct StateImage: Sendable {
    public var time: WallTime
    public var rules: MachineRules
    public var machine: Bytes

    public init(time: WallTime, rules: MachineRules, machine: Bytes) {
        self.time = time
        self.rules = rules
        self.machine = machine
    }

    /// Reads the bytes of a `CapturedState`.
    public init(captured bytes: Bytes) throws(DecodeFailure) {
        let content = bytes.slice(0..<max(0, bytes.count - 4))
        var trailer = ByteReader(bytes.suffix(from: content.count))
        guard try trailer.read(UInt32.self) == CRC32C.checksum(of: content) else {
            throw .invalid(what: "a wrong checksum", offset: content.count)
        }
        let body = try SnapshotBody(content)
        guard let rules = body.rules else {
            throw .invalid(what: "a state without rules", offset: 0)
        }
        self.init(time: body.time, rules: rules, machine: body.machine)
    }

    /// The state as the body of a snapshot file (`SnapshotBody`).
    public var body: [Bytes] {
        var writer = ByteWriter()
        SnapshotBody.begin(time, rules, into: &writer)
        return [writer.take(), machine]
    }
}

extension ReplicaInstance {
    /// The present state for a backup; nil until the log has `MachineRules`.
    public var captured: CapturedState? {
        loggedRules.map { CapturedState(of: machine, at: applied, time: logTime, rules: $0) }
    }
}

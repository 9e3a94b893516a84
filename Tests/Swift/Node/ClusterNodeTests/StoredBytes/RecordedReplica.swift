import Base
import MessageWire
import Messages
import Testing

/// Records all that a message group stores.
struct RecordedReplica {
    private static let group = ReplicaGroupID(1)
    private let rules: MachineRules
    var recording = FormatRecording()
    private var machine = MessageMachine(group: group)
    private var chunks: [EntryChunk] = []
    private var index = 0

    init(rules: MachineRules) { self.rules = rules }

    private var position: AppliedPosition {
        AppliedPosition(
            index: LogIndex(UInt64(index)),
            time: WallTime(milliseconds: FormatValues.time.milliseconds + Int64(index)),
            rules: rules)
    }

    /// Looks up what the command needs first, as a leader does.
    mutating func apply(_ command: MessageCommand) throws {
        let bytes = command.encoded()
        switch machine.lookUp(before: bytes, at: position.time) ?? .now(bytes) {
        case .now(let logged):
            if logged != bytes { recording.add("findings", logged) }
            try apply(logged: logged)
        case .reading(let reading):
            let result = try reading.run { (place) throws(FlushedPlace) in
                let found = chunks.filter { $0.chat == place.chat && $0.contains(place.seq) }
                if found.isEmpty { throw place }
                return found
            }
            let logged = machine.takeCommand(from: result, of: reading)
            recording.add("findings", logged)
            try apply(logged: logged)
        }
    }

    mutating func flush() throws {
        let command = machine.flushCommand(stamp: UInt64(index))
        recording.add("seal", command)
        try apply(logged: command)
        var pendingFlush = try #require(machine.pendingFlush)
        while let chunk = pendingFlush.nextChunk() {
            chunks.append(chunk)
            recording.add("chunk", chunk.bytes)
        }
        _ = machine.adopt(rows: pendingFlush.packRows())
        try recordSnapshot("sealed")
    }

    mutating func recordSnapshot(_ name: String) throws {
        try recording.add(snapshot: name, of: machine, in: Self.group)
    }

    private mutating func apply(logged: Bytes) throws {
        index += 1
        var effects: [AppliedChange] = []
        let reply = machine.apply(logged, at: position, into: &effects).encoded()
        if case .refused(let refusal) = try MessageReply(decoding: reply) {
            Issue.record("command \(index): \(refusal)")
        }
        recording.add("reply", reply)
    }
}

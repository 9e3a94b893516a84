import Base

/// A machine that remembers every command with its place and time.
struct Ledger: ReplicatedMachine {
    struct Line: Hashable, Sendable {
        var index: LogIndex
        var time: WallTime
        var text: String
        /// By the rules in force.
        var textScalarsMaximum: Int
    }

    static let followsTimelines = true

    private(set) var lines: [Line] = []
    private(set) var visitsCount = 0

    init(group: ReplicaGroupID) {}

    mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [String]
    ) -> Bytes {
        let text = command.text ?? "?"
        lines.append(
            Line(
                index: position.index, time: position.time, text: text,
                textScalarsMaximum: position.rules.limits.textScalarsMaximum))
        if text != "quiet" { effects.append(text) }
        if text == "heavy" { visitsCount += 3_000 }
        if text == "thrice" { effects += [text, text] }
        return Bytes("\(lines.count) \(text)")
    }

    func answer(_ query: Bytes) -> Bytes { Bytes("\(lines.count) lines") }

    var snapshot: any MachineSnapshot { LedgerSnapshot(lines: lines) }

    func successor(_ share: GroupShare) -> Ledger { self }

    init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        lines = try reader.readList { reader throws(DecodeFailure) in
            Line(
                index: LogIndex(try reader.read()),
                time: WallTime(milliseconds: try reader.read()),
                text: try reader.readCountedText(),
                textScalarsMaximum: Int(try reader.read(UInt32.self)))
        }
        try reader.expectEnd()
    }

    var digest: UInt64 { XXH64.hash(snapshot.encode()) }
}

private struct LedgerSnapshot: MachineSnapshot {
    let lines: [Ledger.Line]

    func encode(into writer: inout ByteWriter) {
        writer.writeList(lines) { writer, line in
            writer.write(line.index.rawValue)
            writer.write(line.time.milliseconds)
            writer.writeCounted(line.text)
            writer.write(UInt32(line.textScalarsMaximum))
        }
    }
}

public import Base
public import MessageWire

extension MessageMachine {
    /// The command of a log entry, for a tool that shows the log. It leaves out the `Findings` that
    /// the leader has put before the command. Nil for a flush.
    public static func command(inEntry bytes: Bytes) throws(DecodeFailure) -> MessageCommand? {
        let tag: UInt8? = bytes.isEmpty ? nil : bytes[0]
        guard tag != flushTag else { return nil }
        var reader = ByteReader(bytes)
        if tag == Findings.commandTag || tag == Findings.amendmentsTag {
            try reader.skip(1)
            _ = try Findings(from: &reader)
            if tag == Findings.amendmentsTag { _ = try FlushedAmendments(from: &reader) }
        }
        return try MessageCommand(from: &reader)
    }
}

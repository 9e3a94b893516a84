public import Base

/// The payload of a log entry that changes what `apply` follows.
public struct RulesEntry: Hashable, Sendable {
    public var rules: MachineRules
    /// Log time goes on from here, although it was later before.
    public var time: WallTime?

    public init(_ rules: MachineRules, time: WallTime? = nil) {
        self.rules = rules
        self.time = time
    }
}

extension RulesEntry: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(rules)
        writer.write(optional: time)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.read(), time: try reader.readOptional())
    }
}

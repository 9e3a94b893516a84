public import Base

/// The payload of a log entry that changes the rules, which are the version and limits that a state
/// machine follows when it applies commands.
public struct RulesEntry: Hashable, Sendable {
    public var rules: MachineRules
    /// If set, the entry sets log time back to this value, because it had run ahead of the voters'
    /// clocks.
    public var time: WallTime?

    public init(_ rules: MachineRules, time: WallTime? = nil) {
        self.rules = rules
        self.rules.timelines = rules.timelines.withoutOrdinary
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

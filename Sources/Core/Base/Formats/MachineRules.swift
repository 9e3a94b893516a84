/// What a state machine needs to apply a command, besides the command itself: the version of its
/// behaviour, and the limits.
///
/// Replicas would diverge if each took these from its own release or configuration file. Only a log
/// entry changes them, so all replicas of a group switch at the same index.
public struct MachineRules: Hashable, Sendable {
    /// The version of the state machines' behaviour. It is one less than the number of the cluster
    /// format that has introduced it.
    public var version: UInt32
    /// The revision of the cluster's settings from which the limits come. 0 if they come from a
    /// configuration file.
    public var revision: UInt64
    /// How many message groups the cluster began with; 0 if the log does not say it.
    public var shardsCount: UInt16
    public var limits: MachineLimits
    /// The timelines of this group. Rules without `Feature.timelines` have none.
    public var timelines = Timelines()
    /// The groups from whose splits this group comes. Nil for a group with which the cluster began.
    public var descent: Descent?
    /// Set when the group has ended in a split. Nothing changes the rules after that.
    public var end: GroupEnd?

    public init(
        version: UInt32 = 1, revision: UInt64 = 0, shardsCount: UInt16 = 0,
        limits: MachineLimits = MachineLimits()
    ) {
        self.version = version
        self.revision = revision
        self.shardsCount = shardsCount
        self.limits = limits
    }

    /// The newest version that every program which reads `format` knows. Formats 1 and 2 both have
    /// version 1.
    public static func newestVersion(in format: ClusterFormat) -> UInt32 {
        UInt32(min(max(format.rawValue, 2), ClusterFormat.newest.rawValue)) - 1
    }

    /// The oldest format that can express these rules.
    @inlinable
    public var format: ClusterFormat { ClusterFormat(UInt8(clamping: Int64(version) + 1)) }

    /// Whether these rules may follow `present` in a log. A leader that has not heard of the latest
    /// change must not undo it.
    public func supersede(_ present: MachineRules?) -> Bool {
        guard let present else { return true }
        return version >= present.version && revision >= present.revision
            && timelines.count >= present.timelines.count
            && (version, revision, timelines.count)
                != (present.version, present.revision, present.timelines.count)
    }
}

/// The encoding begins with the version, which decides the other fields. A program that does not
/// know the version cannot read them.
extension MachineRules: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(version)
        writer.write(revision)
        writer.write(shardsCount)
        for limit in MachineLimits.all(in: format) { writer.write(limits[limit]) }
        if has(.timelines) { writer.write(timelines, descent, end) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        version = try reader.read()
        try reader.expect(
            (1...Self.newestVersion(in: .newest)).contains(version),
            "rules of version \(version)")
        revision = try reader.read()
        shardsCount = try reader.read()
        limits = MachineLimits()
        for limit in MachineLimits.all(in: format) {
            let value: Int64 = try reader.read()
            try reader.expect(value >= 0, "\(limit.key) of \(value)")
            limits[limit] = value
        }
        if has(.timelines) { (timelines, descent, end) = try reader.readFields() }
    }
}

/// The limits that a state machine checks when it applies a command. They are part of the rules,
/// and so are the same on every replica.
///
/// A new limit is a property here and a line in `all`. That line defines the limit's bounds, its
/// place in the encoded rules, and its key for configuration files, `/rookery/settings` and
/// `clusterctl set`.
public struct MachineLimits: Hashable, Sendable {
    /// Members of one group chat, creator included.
    public var chatMembersMaximum = Limits.chatMembersMaximum
    /// The most Unicode scalars in the text of a message.
    public var textScalarsMaximum = Limits.textScalarsMaximum
    /// Bytes of paths, data and ACLs in the coordination tree.
    public var treeBytesMaximum = Limits.treeBytesMaximum
    public var znodesMaximum = Limits.znodesMaximum

    /// How long messages are kept at most; 0 for ever.
    public var retentionSeconds = 0
    /// How many of a chat's newest messages are always counted exactly in unread counts. The count
    /// of older unread messages can be too high.
    public var recentMessagesCount = 128
    /// The most threads of one chat in which a member can have a read position.
    public var threadPositionsMaximum = 64

    public init() {}

    /// These limits as they apply to a group whose log has no rules yet, as in format 1. That
    /// format does not limit the coordination tree.
    public var withoutLoggedRules: MachineLimits {
        var limits = known(in: .first)
        limits.treeBytesMaximum = .max
        limits.znodesMaximum = .max
        return limits
    }

    /// These limits, with the default for each limit that `format` does not have yet.
    public func known(in format: ClusterFormat) -> MachineLimits {
        var limits = self
        for limit in Self.all where limit.format > format { limits[limit] = MachineLimits()[limit] }
        return limits
    }

    /// All limits. Their order is that of their bytes in a `MachineRules`.
    public static let all: [MachineLimit] = [
        MachineLimit(
            "chats.membersMaximum", \.chatMembersMaximum, 2...10_000, of: "members",
            "Members of a group chat."),
        MachineLimit(
            "chats.textScalarsMaximum", \.textScalarsMaximum,
            1...Int64(Limits.textScalarsMaximum), of: "scalars", "Unicode scalars of a message."),
        MachineLimit(
            "coordination.treeBytesMaximum", \.treeBytesMaximum, 1_000...1_099_511_627_776,
            of: "bytes",
            "Bytes of all paths, data and ACLs of the coordination tree, which each node keeps in"
                + " memory. At the limit, clients can only delete."),
        MachineLimit(
            "coordination.znodesMaximum", \.znodesMaximum, 10...1_000_000_000, of: "znodes",
            "Znodes of the coordination tree."),
        retention,
        MachineLimit(
            "chats.recentMessagesCount", \.recentMessagesCount, 2...1_024, of: "messages",
            since: Feature.threadReadPositions.format,
            "Unread counts are always exact for this many of a chat's newest messages. A higher"
                + " value costs memory, and time in each chat list."),
        MachineLimit(
            "chats.threadPositionsMaximum", \.threadPositionsMaximum, 1...256, of: "threads",
            since: Feature.threadReadPositions.format,
            "In one chat, a member has read positions in this many threads that the member has"
                + " followed, unfollowed or been mentioned in, and in as many others. Beyond that,"
                + " the oldest no longer counts as unread."),
    ]

    public static let retention: MachineLimit = MachineLimit(
        "chats.retentionSeconds", \.retentionSeconds, 0...Int64(Limits.lifetimeSecondsMaximum),
        of: "seconds", since: Feature.expiry.format,
        "All messages and their files expire at this age, including existing ones; 0 keeps them."
            + " The next purge destroys them.")

    /// The limits that a cluster of this format has.
    public static func all(in format: ClusterFormat) -> [MachineLimit] {
        all.filter { $0.format <= format }
    }

    public subscript(limit: MachineLimit) -> Int64 {
        get { Int64(self[keyPath: limit.property]) }
        set { self[keyPath: limit.property] = Int(newValue) }
    }

    /// The limits whose values differ from those in `other`.
    public func differences(from other: MachineLimits) -> [MachineLimit] {
        Self.all.filter { self[$0] != other[$0] }
    }
}

/// How operators name and change one of the `MachineLimits`.
public struct MachineLimit: Sendable {
    /// Section and name, such as `chats.membersMaximum`.
    public let key: StaticString
    public var name: String { "\(key)" }
    let property: any WritableKeyPath<MachineLimits, Int> & Sendable
    /// The valid values.
    public let range: ClosedRange<Int64>
    /// What is counted, such as `members`.
    public let unit: String
    /// The first format in which a cluster has the limit.
    public let format: ClusterFormat
    /// The sentence that tells operators what the limit is for.
    public let effect: String

    init(
        _ key: StaticString, _ property: any WritableKeyPath<MachineLimits, Int> & Sendable,
        _ range: ClosedRange<Int64>, of unit: String, since format: ClusterFormat = .first,
        _ effect: String
    ) {
        self.key = key
        self.property = property
        self.range = range
        self.unit = unit
        self.format = format
        self.effect = effect
    }

    /// Nil if there is no such limit.
    public static func named(_ name: String) -> MachineLimit? {
        MachineLimits.all.first { $0.name == name }
    }
}

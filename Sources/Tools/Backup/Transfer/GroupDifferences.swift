/// Where the states of a backup's replica groups do not fit together.
public struct GroupDifferences {
    private static let examplesMaximum = 10

    /// The chats whose membership group and message group disagree on the members.
    private var chats: [CutCheck.Mismatch] = []
    /// The pairs of membership groups that disagree on the commands that one has sent to the other.
    private(set) var crossPartition: [CutCheck.CrossPartitionMismatch] = []

    init() {}

    public init(_ check: CutCheck) {
        (chats, crossPartition) = (check.mismatches, check.crossPartitionMismatches)
    }

    /// Whether these differences include all those of `other`.
    func include(_ other: GroupDifferences) -> Bool {
        Set(chats).isSuperset(of: other.chats)
            && Set(crossPartition).isSuperset(of: other.crossPartition)
    }

    /// The warnings to print for a backup with these differences. A backup is accepted with them
    /// only if two attempts in a row have found them, which shows that the cluster itself has them.
    public var warnings: [String] {
        var warnings: [String] = []
        if !chats.isEmpty {
            let some = chats.prefix(Self.examplesMaximum).map { "\($0.chat)" }
            warnings.append(
                "membership and message groups disagreed in the cluster itself on the members of"
                    + " \(chats.count) chats, such as \(some.joined(separator: " ")), and do so in"
                    + " the backup")
        }
        if !crossPartition.isEmpty {
            let some = crossPartition.prefix(Self.examplesMaximum).map {
                "\($0.sender) to \($0.receiver)"
            }
            warnings.append(
                "membership groups disagreed in the cluster itself on the commands between"
                    + " them, as after a recovery, and do so in the backup: "
                    + some.joined(separator: ", "))
        }
        return warnings
    }
}

public import Base

/// The groups whose changes stream to every node, and what has become of those that have ended.
public struct StreamingGroups: Sendable {
    /// The membership group, if there is one.
    let accounts: ReplicaGroupID?
    /// Nil until the node has named them.
    private(set) var messageGroups: [ReplicaGroupID]?
    /// Counts only while `messageGroups` is nil.
    private let expectedCount: Int
    /// Of each group that has ended, the groups that stream in its place. Fewer groups can end than
    /// there are partitions.
    private var successors: SortedMap<ReplicaGroupID, [ReplicaGroupID]> = SortedMap()

    /// - Parameter messageGroupsCount: how many the node expects before it has read the tables.
    public init(messageGroupsCount: Int, accounts: ReplicaGroupID? = nil) {
        expectedCount = messageGroupsCount + (accounts == nil ? 0 : 1)
        self.accounts = accounts
    }

    func areAll(among streams: SortedMap<ReplicaGroupID, LogIndex>) -> Bool {
        guard let messageGroups else { return streams.count >= expectedCount }
        return messageGroups.allSatisfy { streams[$0] != nil }
            && accounts.map { streams[$0] != nil } ?? true
    }

    /// The group itself, unless it has ended.
    func serving(for group: ReplicaGroupID) -> [ReplicaGroupID] { successors[group] ?? [group] }

    mutating func name(_ groups: [ReplicaGroupID]) {
        messageGroups = groups
        for group in groups { successors[group] = nil }
    }

    mutating func replace(_ parent: ReplicaGroupID, by groups: [ReplicaGroupID]) {
        func replaced(in list: [ReplicaGroupID]) -> [ReplicaGroupID] {
            guard list.contains(parent) else { return list }
            return list.filter { $0 != parent && !groups.contains($0) } + groups
        }
        for ended in successors.keys { successors.update(ended) { $0 = replaced(in: $0) } }
        successors[parent] = groups
        messageGroups = messageGroups.map(replaced)
    }
}

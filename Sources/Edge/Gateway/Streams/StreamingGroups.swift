public import Base
import Placement

/// The replica groups that stream their changes to every node, and the successors of those that
/// were split.
public struct StreamingGroups: Sendable {
    /// The first membership group, if there is one. In the names of this type, "accounts" stands
    /// for membership groups.
    private let firstAccounts: ReplicaGroupID?
    /// The membership groups that stream; nil while the first one has all accounts.
    private var accounts: PartitionMap?
    /// Nil until the node has read the partition map and called `setMessageGroups`.
    private(set) var messageGroups: [ReplicaGroupID]?
    /// The expected number of message groups. It is used only while `messageGroups` is nil.
    private let expectedCount: Int
    /// For each group that was split, the groups that stream in its place. The size is bounded:
    /// each kind of group has fewer splits than there are partitions.
    private var successors: SortedMap<ReplicaGroupID, [ReplicaGroupID]> = SortedMap()

    /// - Parameter messageGroupsCount: how many the node expects before it has read the tables.
    public init(messageGroupsCount: Int, accounts: ReplicaGroupID? = nil) {
        expectedCount = messageGroupsCount
        firstAccounts = accounts
    }

    func areAllMessageGroups(among streams: SortedMap<ReplicaGroupID, LogIndex>) -> Bool {
        guard let messageGroups else {
            return streams.keys.count { !storesAccounts($0) } >= expectedCount
        }
        return messageGroups.allSatisfy { streams[$0] != nil }
    }

    var messageGroupsCount: Int { messageGroups?.count ?? expectedCount }

    // MARK: - Membership groups

    var areAccountsSplit: Bool { accounts != nil }

    func storesAccounts(_ group: ReplicaGroupID) -> Bool {
        group == firstAccounts || group.rawValue >= GroupNumbers.membershipSuccessorsFirst
    }

    /// The group whose stream has the user's updates.
    func accountsGroup(of user: UserID) -> ReplicaGroupID? {
        accounts?.group(of: PartitionID.inAccounts(user)) ?? firstAccounts
    }

    /// The partitions of accounts that the group stores. Nil unless it is a membership group that
    /// streams.
    func accountPartitions(of group: ReplicaGroupID) -> PartitionRange? {
        guard let accounts else { return group == firstAccounts ? .allPartitions : nil }
        return accounts.shares.first { $0.group == group }?.partitions
    }

    /// Whether the group streams anything for the user.
    func concerns(_ group: ReplicaGroupID, _ user: UserID) -> Bool {
        !storesAccounts(group) || group == accountsGroup(of: user)
    }

    /// A membership group was split. `shares` says which successor has which partitions.
    mutating func divide(_ parent: ReplicaGroupID, among shares: [GroupShare]) {
        let whole = [GroupShare(parent, partitions: .allPartitions)]
        accounts = (accounts ?? PartitionMap(epoch: 1, shares: whole)).succeeded(by: shares)
    }

    // MARK: - Groups that were split

    /// The groups that stream in the place of `group`: its successors, or itself if it was not
    /// split.
    func serving(for group: ReplicaGroupID) -> [ReplicaGroupID] { successors[group] ?? [group] }

    mutating func setMessageGroups(_ groups: [ReplicaGroupID]) {
        messageGroups = groups
        for group in groups { successors[group] = nil }
    }

    /// `parent` was split, and `groups` stream in its place from now on.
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

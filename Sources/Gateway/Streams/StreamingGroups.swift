public import Base

/// The groups whose changes stream to every node.
public struct StreamingGroups: Sendable {
    let count: Int
    /// The membership group, if there is one.
    let accounts: ReplicaGroupID?

    public init(messageGroupsCount: Int, accounts: ReplicaGroupID? = nil) {
        count = messageGroupsCount + (accounts == nil ? 0 : 1)
        self.accounts = accounts
    }
}

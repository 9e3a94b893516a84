// Finds the partition in the membership groups that stores an account, a chat's members or a unique
// key such as a name. The partition is bits 10 to 19 of the XXH64 of the id or the key.
//
// Message groups use bits 0 to 9. If both used the same bits, all chats of one membership group
// would be in the same message group.
extension PartitionID {
    /// The partition of the user's account.
    public static func inAccounts(_ user: UserID) -> PartitionID { inAccounts(id: user.rawValue) }

    /// The partition that decides the chat's members.
    public static func inAccounts(_ chat: ChatID) -> PartitionID { inAccounts(id: chat.rawValue) }

    public static func inAccounts(id: UInt64) -> PartitionID { inAccounts(hash: XXH64.hash(id)) }

    public static func inAccounts(key: Bytes) -> PartitionID { inAccounts(hash: XXH64.hash(key)) }

    /// The partition of users' abuse reports, the audit log and the table of server keys.
    public static let moderation = PartitionID(0)

    private static func inAccounts(hash: UInt64) -> PartitionID {
        PartitionID(UInt16((hash >> 10) % UInt64(Limits.partitionsCount)))
    }
}

import Base
import ClientOperations
import MembershipWire

/// The revocations of tokens that this node knows: the latest one of each user.
///
/// Nodes verify a token by its signature alone, so every node must remember which log-ins have
/// ended, until their tokens have expired. Each membership group has a **list** of its users'
/// revocations, and the node admits none of these users before it has read that list.
///
/// Each membership group has its own token epoch, so the user that a token names decides in which
/// epoch the token is verified.
struct RevokedTokens: Sendable {
    private var byUser = HashTable<UserID, Revocation>()
    /// When each revocation arrived, oldest first.
    private var arrivals: [(user: UserID, index: LogIndex, at: Instant)] = []
    /// The index of the first element of `arrivals` that is not forgotten yet.
    private var front = 0
    /// Rises with each change that can invalidate a token. A cached check of a token stores this
    /// number, and is invalid once it differs.
    private(set) var count: UInt64 = 0
    /// For each partition of accounts, its token epoch: a number that goes into the signature of
    /// each token. An operator changes it to invalidate all earlier tokens.
    private var epochs = [TokenEpoch](repeating: .first, count: PartitionRange.allPartitions.count)
    /// The partitions whose list this node has still to read. Their users get no access.
    private var unread: [PartitionRange] = []
    /// The epoch of all users, if they have the same one and all lists are read.
    private(set) var commonEpoch: TokenEpoch? = .first

    /// How long a revocation is kept: longer than any access token is valid.
    private static let lifetime: Duration = .seconds(26 * 3_600)

    /// Returns false if a later revocation of the user is known.
    mutating func add(_ revocation: Revocation, at now: Moment) -> Bool {
        if let known = byUser[revocation.user], known.index >= revocation.index { return false }
        byUser[revocation.user] = revocation
        arrivals.append((revocation.user, revocation.index, now.monotonic))
        count += 1
        forget(at: now)
        return true
    }

    /// The membership group with these partitions was recovered, so its log indexes may have gone
    /// back. Its known revocations stay in force until `confirm`, but any new one replaces them.
    mutating func forgetIndexes(_ partitions: PartitionRange) {
        for user in byUser.sortedKeys() where partitions.contains(.inAccounts(user)) {
            byUser[user]?.index = .zero
        }
    }

    /// The whole list of these partitions was read. A revocation whose index is still zero from
    /// `forgetIndexes` was not in that list: its group has lost it in a recovery, so it is dropped.
    mutating func confirm(_ partitions: PartitionRange, in epoch: TokenEpoch) {
        for partition in partitions { epochs[Int(partition)] = epoch }
        count += 1
        for user in byUser.sortedKeys()
        where byUser[user]?.index == .zero && partitions.contains(.inAccounts(user)) {
            byUser.removeValue(forKey: user)
        }
        findCommonEpoch()
    }

    /// Sets the partitions whose lists are unread. Returns whether some users lose access by this.
    mutating func setUnread(_ ranges: [PartitionRange]) -> Bool {
        let isMore = !ranges.allSatisfy { range in unread.contains { $0.covers(range) } }
        if isMore { count += 1 }
        unread = ranges
        findCommonEpoch()
        return isMore
    }

    private mutating func findCommonEpoch() {
        commonEpoch = unread.isEmpty && epochs.allSatisfy { $0 == epochs[0] } ? epochs[0] : nil
    }

    /// Nil as long as the list of the user's group is not read.
    func epoch(of user: UserID) -> TokenEpoch? {
        if let commonEpoch { return commonEpoch }
        let partition = PartitionID.inAccounts(user)
        return unread.contains { $0.contains(partition) } ? nil : epochs[Int(partition.rawValue)]
    }

    var hasAllLists: Bool { unread.isEmpty }

    func hasList(of user: UserID) -> Bool { epoch(of: user) != nil }

    func accepts(_ identity: Identity) -> Bool {
        guard !byUser.isEmpty, let revocation = byUser[identity.user] else { return true }
        return revocation.accepts(identity.device, generation: identity.generation)
    }

    private mutating func forget(at now: Moment) {
        while front < arrivals.count, arrivals[front].at + Self.lifetime <= now.monotonic {
            let (user, index, _) = arrivals[front]
            if let known = byUser[user], known.index == index {
                // Clocks may have been ahead when the tokens were issued, so check their expiry
                // too.
                guard known.isOver(at: now.wall) else { break }
                byUser.removeValue(forKey: user)
            }
            front += 1
        }
        // Remove forgotten elements in large batches, so that the others are seldom moved.
        guard front > 1_024, front * 2 > arrivals.count else { return }
        arrivals.removeFirst(front)
        front = 0
    }
}

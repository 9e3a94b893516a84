public import Base
public import ClusterRequests
import MembershipWire

/// The membership group's answer about a batch of delivery and read receipts: from whom each
/// receipt is withheld, and who has turned read receipts off.
public struct ReceiptRights: Sendable {
    private let withheld: [[UserID]]
    private let privateReaders: Set<UserID>

    /// Returns nil if the query has failed. No receipt may be sent then, since blocks are unknown.
    public init?(_ answer: ClusterResponse) {
        guard case .found(.withheld(let lists, let readers)) = answer else { return nil }
        (withheld, privateReaders) = (lists, Set(readers))
    }

    /// Whether the user has read receipts on. Only such users send and get them.
    public func sharesReads(_ user: UserID) -> Bool { !privateReaders.contains(user) }

    /// The users of `audience` who may get a receipt.
    ///
    /// - Parameter number: the index of that receipt in the query.
    public func recipients(of number: Int, among audience: [UserID]) -> [UserID] {
        guard number < withheld.count, !withheld[number].isEmpty else { return audience }
        let excluded = Set(withheld[number])
        return audience.filter { !excluded.contains($0) }
    }
}

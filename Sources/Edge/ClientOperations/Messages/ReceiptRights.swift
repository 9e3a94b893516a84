public import Base
public import ClusterRequests
import MembershipWire

/// Who gets which part of some receipts, as the membership group has answered.
public struct ReceiptRights: Sendable {
    private let withheld: [[UserID]]
    private let privateReaders: Set<UserID>

    /// Nil if the answer has failed, so that anybody may be blocked.
    public init?(_ answer: ClusterResponse) {
        guard case .found(.withheld(let lists, let readers)) = answer else { return nil }
        (withheld, privateReaders) = (lists, Set(readers))
    }

    /// Whether the user sends and gets `read`.
    public func sharesReads(_ user: UserID) -> Bool { !privateReaders.contains(user) }

    /// - Parameter number: the place of the receipt in the query.
    public func recipients(of number: Int, among audience: [UserID]) -> [UserID] {
        guard number < withheld.count, !withheld[number].isEmpty else { return audience }
        let excluded = Set(withheld[number])
        return audience.filter { !excluded.contains($0) }
    }
}

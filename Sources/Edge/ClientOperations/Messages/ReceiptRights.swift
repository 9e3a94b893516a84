public import Base
public import ClusterRequests
import MembershipWire

/// Who gets which part of some receipts, as the membership group has answered.
public struct ReceiptRights: Sendable {
    private var withheld: [[UserID]] = []
    /// Nil if anybody may be one.
    private var privateReaders: Set<UserID>?

    /// Nil if the answer has failed, so that anybody may be blocked. Before format 3, only `read`
    /// depends on the answer.
    public init?(_ answer: ClusterResponse, in format: ClusterFormat) {
        if case .found(.withheld(let lists, let readers)) = answer {
            (withheld, privateReaders) = (lists, Set(readers))
        } else if case .found(.privateReaders(let readers)) = answer {
            privateReaders = Set(readers)
        } else if format >= .third {
            return nil
        }
    }

    /// Whether the user sends and gets `read`.
    public func sharesReads(_ user: UserID) -> Bool { privateReaders?.contains(user) == false }

    /// - Parameter number: the place of the receipt in the query.
    public func recipients(of number: Int, among audience: [UserID]) -> [UserID] {
        guard number < withheld.count, !withheld[number].isEmpty else { return audience }
        let excluded = Set(withheld[number])
        return audience.filter { !excluded.contains($0) }
    }
}

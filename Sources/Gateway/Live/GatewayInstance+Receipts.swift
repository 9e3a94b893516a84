import Base
import ChatWire
import Membership

// Tells members how far the others have received and read a chat.
extension GatewayInstance {
    mutating func continueReceipts() {
        guard let users = receipts.beginBatch(at: now.monotonic) else { return }
        ask(.lookUp(.privateReaders(among: users)), .receipts)
    }

    /// Sends a batch. Without an answer anybody may be a private reader, so nobody gets `read`.
    mutating func privateReadersFound(_ answer: ClusterResponse) {
        let privateReaders = answer.privateReaders
        func shares(_ user: UserID) -> Bool { privateReaders?.contains(user) == false }
        for waiting in receipts.endBatch() {
            var (receipt, rest) = (waiting.receipt, waiting.recipients)
            if shares(receipt.user) {
                sendIfPossible(ServerFrame.receipt(receipt).encoded(), to: rest.filter(shares))
                rest.removeAll(where: shares)
            }
            guard receipt.delivered != nil, !rest.isEmpty else { continue }
            receipt.read = nil
            sendIfPossible(ServerFrame.receipt(receipt).encoded(), to: rest)
        }
    }
}

extension ClusterResponse {
    var privateReaders: Set<UserID>? {
        if case .found(.privateReaders(let users)) = self { Set(users) } else { nil }
    }
}

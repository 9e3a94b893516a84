import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire

/// The tokens of acquaintances who have logged out, and those that `Revokers` have revoked.
///
/// A node reads the revocations of each membership group by itself, and serves when it has the
/// first list. So it gets these tokens in the very turn in which it begins to serve.
struct RevokedTokens: Sendable {
    private static let tokensMaximum = 6

    fileprivate var tokens: [(user: UserID, token: Bytes)] = []
    /// The process of each node that served clients after its last turn.
    fileprivate var serving = SortedMap<Int, UInt32>()
    fileprivate var probes: [(connection: ConnectionID, node: Int, user: UserID)] = []

    /// Call it when the log-out is answered.
    mutating func add(_ token: Bytes, of user: UserID) {
        tokens = tokens.suffix(Self.tokensMaximum - 1) + [(user, token)]
    }
}

extension SimulatedCluster {
    /// Call it after each turn.
    mutating func tryRevokedTokens(on node: Int) {
        guard plan.acquaintances > 0 || plan.hasRevocations else { return }
        let serves = nodes[node].process.readFirst { $0.acceptsClients } == true
        let process = serves ? nodes[node].processNumber : nil
        guard revoked.serving[node] != process else { return }
        revoked.serving[node] = process
        if serves { offerRevokedTokens(to: node) }
    }

    /// The call needs no group, so the node answers from what it knows.
    mutating func offerRevokedTokens(to node: Int) {
        for (user, token) in revoked.tokens {
            let request = Request(.gateway).with(token)
            guard let connection = beginDirectCall(request, to: node) else { return }
            revoked.probes.append((connection, node, user))
        }
    }

    /// Reads the responses that have come.
    mutating func checkRevokedTokens() {
        for probe in exchange(&revoked.probes, with: []) {
            let response = directCalls.removeValue(forKey: probe.connection)?.response
            guard let response else { continue }
            tally.count("RevokedTokensAreRefused")
            guard response.status < 300 else { continue }
            violations.append(
                Violation(
                    "RevokedTokensAreRefused",
                    "n\(probe.node + 1) accepts a token of \(probe.user) after its log-out"))
        }
    }
}

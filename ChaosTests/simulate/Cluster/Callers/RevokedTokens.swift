import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire

/// Revoked tokens, which are tried at each node the moment that it begins to serve. They come from
/// the log-outs of `Acquaintances`, and from `Revokers`.
///
/// A node reads the revocations of each membership group separately, and serves as soon as it has
/// the first group's list. A faulty node would accept a revoked token only until the list of that
/// token's group arrives. So the tokens are tried right after the turn in which the node begins to
/// serve.
struct RevokedTokens: Sendable {
    private static let tokensMaximum = 6

    fileprivate var tokens: [(user: UserID, token: Bytes)] = []
    /// The process of each node that served clients after its last turn.
    fileprivate var serving = SortedMap<Int, UInt32>()
    fileprivate var probes: [(connection: ConnectionID, node: Int, user: UserID)] = []

    /// Remembers a token. Call it when the token's revocation is answered.
    mutating func add(_ token: Bytes, of user: UserID) {
        tokens = tokens.suffix(Self.tokensMaximum - 1) + [(user, token)]
    }
}

extension SimulatedCluster {
    /// Tries the revoked tokens if the node has just begun to serve. Call it after each turn.
    mutating func tryRevokedTokens(on node: Int) {
        guard plan.acquaintances > 0 || plan.hasRevocations else { return }
        let serves = nodes[node].process.readFirst { $0.acceptsClients } == true
        let process = serves ? nodes[node].processNumber : nil
        guard revoked.serving[node] != process else { return }
        revoked.serving[node] = process
        if serves { offerRevokedTokens(to: node) }
    }

    /// Tries each revoked token with a call that the node answers without asking a replica group.
    mutating func offerRevokedTokens(to node: Int) {
        for (user, token) in revoked.tokens {
            let request = Request(.gateway).with(token)
            guard let connection = beginDirectCall(request, to: node) else { return }
            revoked.probes.append((connection, node, user))
        }
    }

    /// Checks that the nodes have refused the revoked tokens, as far as they have answered.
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

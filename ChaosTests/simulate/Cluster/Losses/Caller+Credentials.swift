import AdminWire
import Base
import ChatWire
import FaultTesting
import HTTPWire
import Placement
import Raft

/// What a loss may not bring back.
///
/// - *LossRevivesNoToken*: no node accepts a revoked token or key.
/// - *KeysAwaitConfirmation*: a restored or recovered membership group refuses each of its keys
///   until the operator confirms it, and accepts it afterwards.
extension Caller where World == Simulation {
    /// Checks the credentials after a restore or a recovery, and plays the next round.
    ///
    /// - Parameter group: the recovered group; nil after a restore, which takes all groups back.
    mutating func checkDeclaredLoss(of group: ReplicaGroupID?) throws(Violation) {
        cluster.losses.loss = group.map { "the recovery of \($0)" } ?? "a restore"
        let listed: [DeviceID] = try countLosses()
        for key in cluster.losses.rounds.map(\.kept)
        where group == nil || group == membershipGroup(of: key.status.user) {
            try checkConfirmation(of: key, isStored: listed.contains(key.status.key))
        }
        // This comes after the confirmations, which must not cover the bots' other keys.
        try checkRevokedCredentials()
        cluster.losses.rounds = []
        try giveOutAndRevoke()
    }

    /// Counts what the loss has really taken, and returns the keys that the cluster still has.
    mutating func countLosses() throws(Violation) -> [DeviceID] {
        let listed: [DeviceID] = try ask(AdminRoutes.keys()).keys.map(\.key)
        for round in cluster.losses.rounds {
            let response = try call(Request(.openSession, name: round.person.name))
            guard response.status < 300 else {
                cluster.count(.lostUsers)
                continue
            }
            let session = try decode(response, SessionAnswer.init(decoding:))
            cluster.give(.device, session.device.digits, to: ["a log-in at \(world.now)"])
            guard cluster.losses.revoked.contains(where: { $0.person.name == round.person.name })
            else { continue }
            if listed.contains(round.leaked.status.key) { cluster.count(.lostKeyRevocations) }
            let values: Bytes = try decode(try call(Request(.readValues).with(session.token))) {
                $0
            }
            if values.text?.contains(Self.farewellKey) == false { cluster.count(.lostLogOuts) }
        }
        return listed
    }

    mutating func checkRevokedCredentials() throws(Violation) {
        for round in cluster.losses.revoked {
            let credentials = [("token", round.person.session.token), ("key", round.leaked.text)]
            for (kind, text) in credentials {
                cluster.tally.count("LossRevivesNoToken")
                guard let node = try nodeThatAccepts(text) else { continue }
                cluster.reportOnce(
                    "LossRevivesNoToken", "a revoked \(kind) stays revoked",
                    but: "n\(node + 1) accepts that of \(round.person.name)")
            }
        }
    }

    private mutating func checkConfirmation(of key: LossLedger.Key, isStored: Bool)
        throws(Violation)
    {
        cluster.tally.count("KeysAwaitConfirmation")
        if let node = try nodeThatAccepts(key.text) {
            return cluster.reportOnce(
                "KeysAwaitConfirmation", "a key is refused until the operator confirms it",
                but: "n\(node + 1) accepts that of \(key.status.name)")
        }
        guard isStored else { return }
        let confirmation = KeyConfirmation(name: key.status.name, key: key.status.key)
        _ = try ask(AdminRoutes.confirmKey(confirmation))
        let status: Int = try call(Request(.ownUser).with(key.text)).status
        guard status >= 300 else { return }
        cluster.reportOnce(
            "KeysAwaitConfirmation", "a confirmed key works again",
            but: "that of \(key.status.name) gets \(status)")
    }

    /// Tries a token or a key at every node. At least one must give a definite answer.
    private mutating func nodeThatAccepts(_ credential: Bytes) throws(Violation) -> Int? {
        let request: Request = Request(.ownUser).with(credential)
        let nodes: [Int] = cluster.nodes.indices.filter(world.serves)
        for _ in 0..<20 {
            let responses: [HTTPResponse?] = attempt(nodes.map { (request, $0) })
            if let index = responses.firstIndex(where: { $0?.status == 200 }) {
                return nodes[index]
            }
            if responses.contains(where: { $0?.isDefinite == true }) { return nil }
            pass(seconds: 1)
        }
        throw Violation("WorkCompletes", "no node judges a credential:" + cluster.unfinished)
    }
}

import AdminWire
import Base
import FaultTesting
import ZooKeeperWire

/// What the outside world has got from the cluster. No loss of the cluster's data changes it.
///
/// - *IdsAreGivenOnce*: No id of a user, device, key, chat, report, audit entry or ZooKeeper
///   session names two different things.
/// - *EventsHaveOwnIds*: Two hook events with one id have the same time and `client_id`. It needs a
///   plan with `live`.
/// - *ZxidsNeverFall*: Each write of a round has a higher zxid than all earlier ones.
/// - *LossRevivesNoToken*: After a restore or a recovery, no node accepts a revoked token or key,
///   even after the bot's other key is confirmed.
/// - *KeysAwaitConfirmation*: A restored or recovered membership group refuses a key until the
///   operator confirms it, and accepts it afterwards.
///
/// Plans with wrong clocks have no ZooKeeper client in their rounds, because zxids jump by the time
/// that has passed.
struct LossLedger: Sendable {
    enum Kind: String, Sendable {
        case user, device, chat, report
        case auditEntry = "audit entry"
        case session = "ZooKeeper session"
        case event = "hook event"
    }

    struct Key: Sendable {
        let status: KeyStatus
        let text: Bytes
    }

    /// The credentials that one round of `giveOutAndRevoke` has made.
    struct Round: Sendable {
        let person: Person
        /// Two keys of one bot. The next round revokes only the leaked one.
        let leaked: Key
        let kept: Key
    }

    /// The facts that identify the owner of each id. Only for lookups: its order is random.
    var owners: [String: [String?]] = [:]
    var highestZxid = Zxid.zero
    /// The rounds since the last loss, the earliest first.
    var rounds: [Round] = []
    /// The rounds whose token and leaked key are revoked.
    var revoked: [Round] = []
    var roundsCount = 0
    var eventsCount = 0
    /// The last loss, in words for a report.
    var loss = "no loss"
    /// The faults that are reported already, so that each kind has one line in a run.
    var reported: [String] = []
    /// The connection of `writeZnode`, and what has arrived on it.
    var zooKeeper: (connection: ConnectionID, decoder: ZooKeeperReplyDecoder)?

    /// The checkers that use the ledger. They do not end the run, so it shows each kind of fault.
    static let checkers: [String] = [
        "IdsAreGivenOnce", "EventsHaveOwnIds", "ZxidsNeverFall", "LossRevivesNoToken",
        "KeysAwaitConfirmation",
    ]
}

extension SimulatedCluster {
    /// Records that `id` names the thing with these facts, and checks that it has named no other.
    ///
    /// - Parameter facts: nil for a fact that is not shown this time.
    mutating func give(_ kind: LossLedger.Kind, _ id: String, to facts: [String?]) {
        let name: String = "\(kind.rawValue) \(id)"
        let checker: String = kind == .event ? "EventsHaveOwnIds" : "IdsAreGivenOnce"
        tally.count(checker)
        guard let earlier = losses.owners[name] else { return losses.owners[name] = facts }
        guard zip(earlier, facts).contains(where: { $0 != nil && $1 != nil && $0 != $1 }) else {
            return
        }
        let (old, new) = (earlier.compactMap(\.self), facts.compactMap(\.self))
        reportOnce(
            checker, "no \(kind.rawValue) gets a used id", but: "\(id) was \(old), is \(new)")
    }

    mutating func reportOnce(_ checker: String, _ promise: String, but finding: String) {
        guard !losses.reported.contains(promise) else { return }
        losses.reported.append(promise)
        violations.append(Violation(checker, "\(promise), but after \(losses.loss), \(finding)"))
    }

    /// Records the ids of events that a node posts. A retry may lack content that was deleted
    /// meanwhile, so only the facts that never change are compared.
    mutating func recordIDs(of events: [JSONValue]) {
        guard plan.goesBack || plan.returnsToCopies else { return }
        for event in events {
            guard let id = event["event"]?.string else { continue }
            let subject: JSONValue = event["entry"] ?? event
            let time: String? = subject["time"]?.integer.map { "at \($0)" }
            give(.event, id, to: [time, subject["client_id"]?.string])
            losses.eventsCount += 1
        }
    }

    mutating func receiveForZooKeeperCall(_ bytes: Bytes, over connection: ConnectionID) {
        if losses.zooKeeper?.connection == connection { losses.zooKeeper?.decoder.append(bytes) }
    }

    /// A cluster that is founded on empty disks is another cluster, and gives out the same ids.
    mutating func forgetGivenIDs() {
        (losses.owners, losses.highestZxid, losses.rounds) = ([:], .zero, [])
    }
}

import AdminWire
import Base
import ChatTypes
import ChatWire
import FaultTesting
import HTTPWire

/// Gives a loss something to take. An ending plays one round before the state to which it will go
/// back, one in the history that it loses, and one after the loss.
extension Caller where World == Simulation {
    /// The key under which a user stores a value just before she logs out. If a loss takes the
    /// value, it has taken the log-out too.
    static var farewellKey: String { "farewell" }

    /// Revokes a token and a key of the previous round, and gets a new id of every kind.
    mutating func giveOutAndRevoke() throws(Violation) {
        if let previous = cluster.losses.rounds.last { try revoke(previous) }
        cluster.losses.roundsCount += 1
        let name: String = "witness-\(cluster.losses.roundsCount)"
        let eventsCount: Int = cluster.losses.eventsCount
        let (person, other) = (try register(name), try register(name + "-peer"))
        for one in [person, other] {
            cluster.give(.user, one.user.digits, to: [one.name])
            cluster.give(.device, one.session.device.digits, to: [one.name])
        }
        let (leaked, kept) = (try createKey(of: name + "-bot"), try createKey(of: name + "-bot"))
        cluster.losses.rounds.append(LossLedger.Round(person: person, leaked: leaked, kept: kept))
        let created = try call(.createGroup(with: [other.user]), as: person)
        let chat: ChatID = try decode(created, ConversationAnswer.init(decoding:)).chat
        cluster.give(.chat, chat.digits, to: [name])
        _ = try decode(try call(post(Bytes(name), to: chat), as: person)) { $0 }
        let complaint = ReportRequest(subject: .user(other.user), reason: "spam", text: nil)
        let request = Request(APIRoute("POST", "/v1/reports"), body: complaint.encoded())
        let report = try decode(try call(request, as: person), ReportAnswer.init(decoding:)).report
        cluster.give(.report, "\(report.rawValue)", to: [name])
        try writeZnode(named: name)
        // Hook events and audit entries follow the answers.
        pass(seconds: 1)
        for entry in try ask(AdminRoutes.audit(AuditQuery())).entries {
            let facts: [String?] = ["at \(entry.time.milliseconds)", entry.action]
            cluster.give(.auditEntry, "\(entry.number)", to: facts)
        }
        cluster.count(.roundsAroundLosses)
        if cluster.losses.eventsCount > eventsCount { cluster.count(.roundsWithEvents) }
    }

    /// Makes an operator's call that must succeed.
    mutating func ask<Answer: AdminShape>(_ order: AdminCall<Answer>) throws(Violation) -> Answer {
        let body: Bytes = try decode(try call(Request(order))) { $0 }
        do throws(AdminFailure) {
            return try Answer.decode(body)
        } catch {
            throw Violation("AnswersAreWellFormed", "\(body.text ?? ""): \(error)")
        }
    }

    private mutating func createKey(of bot: String) throws(Violation) -> LossLedger.Key {
        let secret = Bytes((0..<32).map { _ in UInt8(random.below(256)) })
        let text = Bytes("rk_" + Base64URL.encode(secret))
        let creation = KeyCreation(name: bot, hash: SHA256.hash(text), rights: [.read])
        let status: KeyStatus = try ask(AdminRoutes.createKey(creation))
        cluster.give(.user, status.user.digits, to: [bot])
        // A key is stored as a device of its bot.
        cluster.give(.device, status.key.digits, to: ["key \(XXH64.hash(text)) of \(bot)"])
        return LossLedger.Key(status: status, text: text)
    }

    private mutating func revoke(_ round: LossLedger.Round) throws(Violation) {
        let farewell = Request(.putValue(key: Self.farewellKey, 1))
        _ = try decode(try call(farewell, as: round.person)) { $0 }
        let key = KeyRevocation(name: round.leaked.status.name, key: round.leaked.status.key)
        let logOut: Request = Request(.logOut).with(round.person.session.token)
        for request in [logOut, Request(AdminRoutes.revokeKeys(key))] {
            let (response, isUncertain) = try callUntilAnswered(request)
            // A retry is refused if an earlier attempt has done the work.
            if !isUncertain { _ = try decode(response) { $0 } }
        }
        cluster.losses.revoked.append(round)
    }
}

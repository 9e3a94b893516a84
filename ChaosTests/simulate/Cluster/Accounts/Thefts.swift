import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Settings

/// Users and thieves who open, steal and end log-ins, and race for codes and keys. Each episode has
/// new accounts, so a call with an unknown outcome blurs no later episode.
///
/// They only record what happens. `AccountsStaySafe` judges it.
struct Thefts: Caller {
    /// The newest tokens of a log-in.
    struct LogIn {
        let id: String
        let user: UserID
        let device: DeviceID
        var token: Bytes
        var refresh: Bytes
    }

    struct Account {
        let name: String
        var password: String
        var logIn: LogIn

        var user: UserID { logIn.user }
    }

    /// A request, and how the history notes each attempt.
    struct Order {
        var call: AccountCall
        let route: String
        var body: JSONObject
        var token: Bytes?
    }

    struct Answer {
        let status: Int
        let body: JSONValue
        /// What a log-in or a refresh has given.
        let logIn: LogIn?

        var isAccepted: Bool { status < 300 }

        /// An account has one identity or address at most, which is that of its episode.
        var hasKey: Bool {
            body["email_confirmed"]?.bool == true || body["identities"]?.array?.isEmpty == false
        }
    }

    private enum Episode: CaseIterable {
        case endWithSockets, endWithPush, stealToken, raceFactor, raceReset, raceIDToken
        case raceForIdentity, raceForAddress
    }

    /// With the log-ins that lost answers may open, a device stays below its limit of 8.
    private static let attemptsMaximum = 3
    /// Rounds after the faults, which try to reach the situations that are still missing.
    private static let calmRoundsMaximum = 12

    var world: Simulation
    var random: SeededRandom
    /// The keys that `askForAllKeys` has yet to ask for.
    var keys: [AccountCall.Key] = []
    /// Sends the messages that ended log-ins must not get.
    var sender: Account?
    private var namesCount = 0

    /// Shorter than that of other clients: the whole episode waits for one call.
    let answerTimeout = 2 * Nanoseconds.second

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 20)
        self.world = world
    }

    mutating func run() throws(Violation) {
        world.isHeld = true
        defer { world.isHeld = false }
        world.awaitUsers()
        while world.phase == .faults, step() {
            aimAtCrossPartitionCommands()
            try play(random.choice(of: Episode.allCases))
        }
        cluster.thefts.history.faultsEnded = world.now
        try settle()
        for round in 1...Self.calmRoundsMaximum {
            for episode in Episode.allCases { try play(episode) }
            try askForAllKeys()
            // The last notifications are on their way.
            pass(seconds: 6)
            let checker = AccountsStaySafe(cluster.thefts.history)
            if let violation = checker.violations.first { throw violation }
            guard checker.missing.isEmpty || round == Self.calmRoundsMaximum else { continue }
            return cluster.tally.add(checker.tally)
        }
    }

    mutating func chooseNode() -> Int { chooseServingNode() }

    private mutating func play(_ episode: Episode) throws(Violation) {
        world.recordLine("episode \(episode)")
        switch episode {
        case .endWithSockets: try endLogIns(listeningOn: .sockets)
        case .endWithPush: try endLogIns(listeningOn: .push)
        case .stealToken: try stealToken()
        case .raceFactor: try raceFactor()
        case .raceReset: try raceReset()
        case .raceIDToken: try raceIDToken()
        case .raceForIdentity: try race(for: .identity(newName("identity")))
        case .raceForAddress: try race(for: .address(newAddress()))
        }
    }

    mutating func newName(_ kind: String) -> String {
        namesCount += 1
        return "\(kind)-\(namesCount)"
    }

    mutating func newAddress() -> String { newName("mailbox") + "@example.org" }

    // MARK: Calls

    /// Sends the orders at the same moment, to different nodes as far as there are enough.
    ///
    /// - Returns: nil for each unknown outcome.
    @discardableResult
    mutating func race(_ orders: [Order]) throws(Violation) -> [Answer?] {
        let serving = (0..<world.nodesCount).filter(world.serves)
        let nodes = random.shuffled(serving.isEmpty ? Array(0..<world.nodesCount) : serving)
        let began = world.now
        let responses = attempt(
            orders.enumerated().map { ($1.request, nodes[$0 % nodes.count]) })
        var answers: [Answer?] = []
        for (order, response) in zip(orders, responses) {
            var call = order.call
            call.times = began...world.now
            if let response, response.isDefinite {
                answers.append(try read(response, into: &call))
            } else {
                answers.append(nil)
            }
            world.recordLine(call.description)
            cluster.thefts.history.calls.append(call)
        }
        return answers
    }

    /// Repeats the order until its outcome is known. Nil if it stays unknown.
    @discardableResult
    mutating func submit(_ order: Order) throws(Violation) -> Answer? {
        for _ in 0..<Self.attemptsMaximum {
            if let answer = try race([order])[0] { return answer }
            pass(nanoseconds: 300 * Nanoseconds.millisecond)
        }
        return nil
    }

    mutating func succeeds(_ order: Order) throws(Violation) -> Bool {
        try submit(order)?.isAccepted == true
    }

    private func read(
        _ response: HTTPResponse, into call: inout AccountCall
    ) throws(Violation) -> Answer {
        let text = "\(call): \(response.status) \(response.body.text ?? "")"
        // A malformed request would be refused whatever the rules say, and so prove nothing.
        guard response.status != 400 else { throw Violation("NothingIsRefusedWrongly", text) }
        var body = JSONValue.null
        do {
            if !response.body.isEmpty { body = try JSONValue.parse(response.body) }
        } catch {
            throw Violation("AnswersAreWellFormed", "\(text): \(error)")
        }
        let logIn = LogIn(answer: body)
        call.status = response.status
        if call.action == .logIn, let logIn { (call.user, call.logIn) = (logIn.user, logIn.id) }
        call.listed = body["sessions"]?.array?.compactMap { $0["login"]?.string } ?? []
        let answer = Answer(status: response.status, body: body, logIn: logIn)
        call.isFound = answer.hasKey
        return answer
    }

    // MARK: Steps of several episodes

    /// Nil if an answer was lost.
    mutating func newAccount() throws(Violation) -> Account? {
        let (name, password) = (newName("owner"), newName("first password"))
        let body: JSONValue = ["name": .text(name), "password": .text(password)]
        let response = try call(Request("POST", "/v1/users", body))
        guard response.status == 201 else { return nil }
        // A log-in with an unknown outcome must be noted for its account.
        let user = try decode(response, UserAnswer.init(decoding:)).user
        let logIn = try submit(.logIn(user, name: name, password: password))?.logIn
        return logIn.map { Account(name: name, password: password, logIn: $0) }
    }

    /// After this the log-in is no proof any more.
    mutating func refresh(_ logIn: inout LogIn) throws(Violation) -> Bool {
        guard let next = try submit(.refresh(logIn))?.logIn else { return false }
        logIn = next
        return true
    }

    /// The code of the next mail of this kind, after the order that causes it. Nil if none comes.
    mutating func awaitCode(
        _ kind: String, for account: Account, after cause: (inout Thefts) throws(Violation) -> Bool
    ) throws(Violation) -> String? {
        let known = cluster.thefts.codes.count
        guard try cause(&self) else { return nil }
        let end = world.now.advanced(by: Nanoseconds.second)
        repeat {
            let mail = cluster.thefts.codes[known...].last {
                $0.kind == kind && $0.user == account.user
            }
            if let mail { return mail.code }
        } while world.now < end && step()
        return nil
    }

    mutating func resetCode(of account: Account) throws(Violation) -> String? {
        try awaitCode(HookSettings.passwordReset, for: account) { (thefts) throws(Violation) in
            let request = Request("POST", "/v1/passwords", ["name": .text(account.name)])
            return try thefts.call(request).status == 200
        }
    }

    /// Enters the address with proof, and returns the code that confirms it.
    mutating func enter(_ address: String, for account: Account) throws(Violation) -> String? {
        try awaitCode(HookSettings.emailConfirmation, for: account) { (thefts) throws(Violation) in
            try thefts.succeeds(.setAddress(address, by: account.logIn).proven(by: account))
        }
    }

    /// The simulated worker takes every signature for valid.
    mutating func idToken(of subject: String) -> IDToken {
        let name = newName("token")
        let claims: JSONValue = [
            "iss": .text(TheftLedger.issuer.identifier), "sub": .text(subject), "jti": .text(name),
            "aud": .text(TheftLedger.issuer.audiences[0]),
            "exp": .integer(world.wall.milliseconds / 1_000 + 600),
        ]
        let header: JSONValue = ["alg": "RS256"]
        let parts = [header.encoded(), claims.encoded(), Bytes("signature")]
        return IDToken(
            name: name, subject: subject,
            text: parts.map { Base64URL.encode($0) }.joined(separator: "."))
    }
}

extension Thefts.LogIn {
    /// Nil for an answer without tokens. Only the tokens name their log-in; `TokenSigner` describes
    /// their bytes.
    init?(answer: JSONValue) {
        guard let token = answer["token"]?.bytes, let refresh = answer["refresh"]?.string,
            let bytes = Base64URL.decode(refresh)?.array
        else { return nil }
        func number(_ range: Range<Int>) -> UInt64 {
            bytes[range].reduce(0) { $0 << 8 | UInt64($1) }
        }
        let device = DeviceID(number(10..<18))
        self.init(
            id: "\(device.digits)-\(number(42..<46))", user: UserID(number(2..<10)), device: device,
            token: token, refresh: Bytes(refresh))
    }
}

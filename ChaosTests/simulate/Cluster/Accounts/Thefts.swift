import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Settings

/// Scripted owners and thieves of accounts. They open, steal and end log-ins, and race for one-time
/// codes and for keys. A key is an identity or an email address that only one account may have.
///
/// They play short scripts, called episodes. Each episode has new accounts, so a call with an
/// unknown outcome cannot affect a later episode. This type only records what happens, and
/// `AccountsStaySafe` judges the record.
///
/// After the faults all episodes are played again, and a new account asks for each identity and
/// address of the run.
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

    /// A request, and the `AccountCall` under which the history records each of its attempts.
    struct Order {
        var call: AccountCall
        let route: String
        var body: JSONObject
        var token: Bytes?
    }

    struct Answer {
        let status: Int
        let body: JSONValue
        /// The tokens in the answer to a log-in or a refresh.
        let logIn: LogIn?

        var isAccepted: Bool { status < 300 }

        /// Whether the answer shows a confirmed address or an identity. An account has at most one
        /// of them, so it is the key of the account's episode.
        var hasKey: Bool {
            body["email_confirmed"]?.bool == true || body["identities"]?.array?.isEmpty == false
        }
    }

    private enum Episode: CaseIterable {
        case endWithSockets, endWithPush, stealToken, raceFactor, raceReset, raceIDToken
        case raceForIdentity, raceForAddress
    }

    /// Few attempts, because each unanswered one may open a log-in, and a device may have only 8.
    private static let attemptsMaximum = 3
    /// The most rounds of episodes after the faults. They go on until the checker has seen each
    /// situation that it must judge.
    private static let calmRoundsMaximum = 12

    var world: Simulation
    var random: SeededRandom
    /// The keys that `askForAllKeys` has yet to ask for.
    var keys: [AccountCall.Key] = []
    /// The account that sends the messages which ended log-ins must not receive.
    var sender: Account?
    private var namesCount = 0

    /// Shorter than the timeout of other clients, because one slow call holds up the whole episode.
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
            // Waits for the last notifications.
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

    /// Retries the order until its outcome is known. Returns nil if it stays unknown.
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

    /// Registers an account and logs in to it. Returns nil if an answer was lost.
    mutating func newAccount() throws(Violation) -> Account? {
        let (name, password) = (newName("owner"), newName("first password"))
        let body: JSONValue = ["name": .text(name), "password": .text(password)]
        let response = try call(Request("POST", "/v1/users", body))
        guard response.status == 201 else { return nil }
        // The history needs the user's id even for a log-in whose outcome stays unknown.
        let user = try decode(response, UserAnswer.init(decoding:)).user
        let logIn = try submit(.logIn(user, name: name, password: password))?.logIn
        return logIn.map { Account(name: name, password: password, logIn: $0) }
    }

    /// Refreshes the log-in's tokens, and returns whether that has succeeded. The log-in is then no
    /// longer fresh, so sensitive calls need the password as proof.
    mutating func refresh(_ logIn: inout LogIn) throws(Violation) -> Bool {
        guard let next = try submit(.refresh(logIn))?.logIn else { return false }
        logIn = next
        return true
    }

    /// Runs `cause`, and returns the code in the next mail of this kind; nil if no mail comes.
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

    /// Sets the account's address, with the password as proof, and returns the confirmation code.
    mutating func enter(_ address: String, for account: Account) throws(Violation) -> String? {
        try awaitCode(HookSettings.emailConfirmation, for: account) { (thefts) throws(Violation) in
            try thefts.succeeds(.setAddress(address, by: account.logIn).proven(by: account))
        }
    }

    /// An ID token for the subject. Its signature is fake: the simulated worker accepts any.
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
    /// Nil for an answer without tokens. The answer has no id of the log-in, so this reads the id
    /// from the refresh token, whose bytes `TokenSigner` describes.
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

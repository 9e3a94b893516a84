import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import Membership
import MembershipWire
import Settings
import Testing

/// A gateway with a real membership group, a mail server and an issuer. Ada has registered.
struct AccountRig {
    struct Answer {
        let status: Int
        let body: JSONValue

        /// The status, and the field of an error, such as `403 password`.
        var summary: String { "\(status)" + (body["field"]?.string.map { " " + $0 } ?? "") }
    }

    static let password = "long enough"
    static let home = "ada@home.example"

    var rig: Rig
    var mails: [Mail] = []
    /// Of the last second factor that was begun.
    private(set) var secret = Bytes()
    private var machine = MembershipMachine(group: Rig.group)
    private var rules = MachineRules(version: MachineRules.newestVersion(in: .oldestServed))
    private var index: UInt64 = 0

    init(
        email: String = home,
        _ change: (inout GatewaySettings) -> Void = { _ in }
    ) throws {
        rig = Rig(change)
        rig.gateway.sendNotices(
            to: [], mail: MailSettings(url: "smtps://a:465", from: "chat@a.example"))
        rig.gateway.issuers = [
            IssuerSettings(name: "work", identifier: "id", audiences: ["chat"], keys: .file("keys"))
        ]
        rules.timelines.begin(
            Timeline(
                id: TimelineID(1), cause: .upgrade, era: .first, shared: .zero, time: rig.now.wall))
        machine.follow(rules)
        let body = #"{"name":"ada","password":"\#(Self.password)","email":"\#(email)"}"#
        try #require(try call(.post, "/v1/users", body).status == 201)
    }

    @discardableResult
    mutating func call(
        _ method: HTTPMethod, _ path: String, _ body: String = "", as logIn: Answer? = nil
    )
        throws -> Answer
    {
        let client = rig.connect()
        try rig.request(method, path, body: body, token: logIn?.body["token"]?.string, on: client)
        try settle()
        let response = try #require(try rig.response(on: client))
        rig.act { $0.clientClosed(client, at: $1, into: &$2) }
        return Answer(
            status: response.status,
            body: response.body.isEmpty ? .null : try JSONValue.parse(response.body))
    }

    /// - Parameter more: further members, each after a comma.
    @discardableResult
    mutating func logIn(name: String = "ada", password: String = password, _ more: String = "")
        throws -> Answer
    {
        try call(.post, "/v1/sessions", #"{"name":"\#(name)","password":"\#(password)"\#(more)}"#)
    }

    mutating func logIn(beside other: Answer) throws -> Answer {
        try logIn(#","device":"\#(other.body["device"]?.string ?? "")""#)
    }

    mutating func refresh(_ logIn: Answer) throws -> Answer {
        try call(
            .post, "/v1/sessions/refresh", #"{"refresh":"\#(logIn.body["refresh"]?.string ?? "")"}"#
        )
    }

    /// A log-in that is no proof any more.
    mutating func oldLogIn() throws -> Answer { try refresh(logIn()) }

    mutating func socket(of logIn: Answer) throws -> ConnectionID {
        let client = try rig.openSocket()
        let token = logIn.body["token"]?.string ?? ""
        rig.text(#"{"op":"hello","id":1,"token":"\#(token)"}"#, on: client)
        try settle()
        try #require(try !rig.frames(on: client).isEmpty)
        return client
    }

    /// The last mail that has a code.
    mutating func takeCode() -> Mail? {
        defer { mails = [] }
        return mails.last { !$0.secret.isEmpty }
    }

    mutating func confirm(as logIn: Answer?) throws -> Answer {
        let code = try #require(mails.last { !$0.secret.isEmpty }).secret
        return try call(.put, "/v1/users/me/email", #"{"code":"\#(code)"}"#, as: logIn)
    }

    // MARK: The node's part

    private mutating func settle() throws {
        while true {
            if let work = rig.works.first?.work {
                let result = perform(work)
                rig.finishWork(result)
            } else if let question = rig.asked.first?.question {
                let response = try answer(question)
                rig.answer(response)
            } else {
                return machine.checkInvariants()
            }
        }
    }

    private mutating func perform(_ work: GatewayWork) -> GatewayWorkResult {
        switch work {
        case .hash(let password): return .hashed(SHA256.hash(password))
        case .verify(let password, let hash): return .verified(hash == SHA256.hash(password))
        case .check: return .checked(.signature(.valid))
        case .mail(let mail): mails.append(mail)
        case .post, .checkMessage: break
        }
        return .posted(failure: nil)
    }

    private mutating func answer(_ question: ClusterRequest) throws -> ClusterResponse {
        switch question {
        case .lookUp(let query):
            return .found(try MembershipAnswer(decoding: machine.answer(query.encoded())))
        case .decide(let command), .record(let command):
            return .membership(try apply(command))
        default: throw Unexpected(question: question)
        }
    }

    private mutating func apply(_ command: MembershipCommand) throws -> MembershipReply {
        if case .access(.change(_, .beginFactor(let secret), _)) = command { self.secret = secret }
        index += 1
        var effects: [MembershipEffect] = []
        let position = AppliedPosition(index: LogIndex(index), time: rig.now.wall, rules: rules)
        let reply = machine.apply(command.encoded(), at: position, into: &effects)
        for effect in effects {
            if case .revoked(let revocation) = effect {
                rig.act { $0.revoke([revocation], at: $1, into: &$2) }
            } else if case .accountChanged(let user, let event, let logIn) = effect {
                rig.act { $0.accountChanged(of: user, event, except: logIn, at: $1, into: &$2) }
            }
        }
        return try MembershipReply(decoding: reply)
    }

    private struct Unexpected: Error { let question: ClusterRequest }
}

import Base
import ChatWire
import FaultTesting
import HTTPWire

/// One client's script: it gets a token of a new account, tries it, revokes it, and tries it again.
///
/// Each token has an account of its own, so an attempt that arrives late affects no other token.
struct Revoker: Sendable {
    enum Stage: Sendable {
        case register, logInOwner, createChat, logInVictim, createKey
        case probeBefore, revoke, probeAfter, done
    }

    let name: String
    private(set) var stage: Stage
    var record: RevocationRecord
    /// The log-in that revokes, unless the token revokes itself.
    private var ownerToken: Bytes = Bytes()
    private(set) var token: Bytes = Bytes()
    private(set) var user: UserID?
    /// The device, log-in or key that the revoking call names.
    private var target: String = ""
    private var chat: ChatID?

    init(_ way: RevocationRecord.Way, name: String) {
        self.name = name
        record = RevocationRecord(way)
        stage = way == .revokeKey ? .createKey : .register
        if way == .revokeKey { token = Self.key(from: Bytes(name)) }
    }

    private static func key(from seed: Bytes) -> Bytes {
        Bytes("rk_" + Base64URL.encode(SHA256.hash(seed)))
    }

    /// An attempt to create a key may arrive after that key's revocation, and would create it anew.
    /// So each attempt has a key of its own.
    mutating func abandonAttempt() {
        if stage == .createKey { token = Self.key(from: token) }
    }

    var isProbing: Bool { stage == .probeBefore || stage == .probeAfter }

    /// The request of this stage. A node checks a user's token from what it knows, but looks up a
    /// server key in the membership group.
    var request: Request {
        switch stage {
        case .register: return Request(.register, name: name)
        case .logInOwner, .logInVictim: return Request(.openSession, name: name)
        case .createChat: return Request.createGroup(with: []).with(ownerToken)
        case .createKey:
            let hash: String = HexDigits.encode(SHA256.hash(token))
            let body: JSONValue = ["name": .text(name), "hash": .text(hash), "may": ["read"]]
            return Request("POST", "/admin/v1/keys", body).toAdminPort()
        case .probeBefore, .probeAfter: return Request(.gateway).with(token)
        case .revoke: return revokingRequest
        case .done: unreachable("\(name) has nothing more to ask")
        }
    }

    /// A second probe: a read of the chat, which the leader of the chat's group answers.
    var chatRequest: Request? { chat.map { Request(.read($0, after: nil)).with(token) } }

    private var revokingRequest: Request {
        switch record.way {
        case .logOut: Request("DELETE", "/v1/sessions/current").with(token)
        case .removeDevice: Request("DELETE", "/v1/devices/\(target)").with(ownerToken)
        case .endLogIn: Request("DELETE", "/v1/sessions/\(target)").with(ownerToken)
        case .endOtherLogIns: Request("DELETE", "/v1/sessions/others").with(ownerToken)
        case .changePassword:
            Request(
                "PUT", "/v1/users/me/password",
                ["old": .string(Person.password), "new": "another password"]
            ).with(ownerToken)
        case .revokeKey:
            Request("POST", "/admin/v1/keys/revoke", ["name": .text(name), "key": .text(target)])
                .toAdminPort()
        }
    }

    /// Takes the definite answer to `request`, and goes on to the next stage.
    mutating func receive(_ response: HTTPResponse) throws(Violation) {
        let text: String = "\(request): \(response.status) \(response.body.text ?? "")"
        let isRepeat: Bool =
            stage == .register && response.status == 409
            || stage == .revoke && response.status == record.way.statusOfRepeat
        guard response.status < 300 || isRepeat else {
            throw Violation("NothingIsRefusedWrongly", text)
        }
        if stage != .register, stage != .revoke {
            let answer: JSONValue
            do {
                answer = try JSONValue.parse(response.body)
            } catch {
                throw Violation("AnswersAreWellFormed", "\(text): \(error)")
            }
            guard remember(answer) else { throw Violation("AnswersAreWellFormed", text) }
        }
        enterNextStage()
    }

    /// Returns false if the answer lacks what later stages need.
    private mutating func remember(_ answer: JSONValue) -> Bool {
        if stage == .createChat {
            chat = answer["chat"]?.string.flatMap(ChatID.init(digits:))
            return chat != nil
        }
        user = answer["user"]?.string.flatMap(UserID.init(digits:))
        if stage == .createKey {
            target = answer["key"]?.string ?? ""
            return !target.isEmpty
        }
        guard let logIn = Thefts.LogIn(answer: answer) else { return false }
        if stage == .logInOwner { ownerToken = logIn.token } else { token = logIn.token }
        target = record.way == .endLogIn ? logIn.id : logIn.device.digits
        return true
    }

    mutating func enterNextStage() {
        switch stage {
        case .register: stage = .logInOwner
        case .logInOwner: stage = .createChat
        case .createChat: stage = .logInVictim
        case .logInVictim, .createKey: stage = .probeBefore
        case .probeBefore: stage = .revoke
        case .revoke: stage = record.confirmation == nil ? .done : .probeAfter
        case .probeAfter, .done: stage = .done
        }
    }
}

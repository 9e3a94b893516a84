public import Base
import ChatTypes

/// The body of `POST /v1/sessions` for a log-in without a password.
public struct AssertionRequest: Hashable, Sendable {
    /// A signed token in which an app's server or an OpenID Connect provider names the user. If
    /// neither this nor `code` is given, the log-in uses a password, and the other fields here are
    /// not read.
    public var assertion: String?
    /// A code from an OpenID Connect provider, which the node exchanges for such a token.
    public var code: AuthorizationCode?
    public var device: DeviceID?
    /// Whether the refresh token goes into a cookie.
    public var wantsCookie = false
}

/// The fields that only an app's server may give in the body of `POST /v1/users` or
/// `POST /v1/chats`.
public struct ExternalRequest: Hashable, Sendable {
    /// The app's own id for the user or the chat.
    public var external: Bytes?
    /// When an imported chat began. It is read only together with `external`.
    public var time: WallTime?
    public var data: AppData?
}

/// The other fields of `POST /v1/users`, if the request has `external`.
public struct AppUserRequest: Hashable, Sendable {
    /// A request must have both `name` and `password`, or neither.
    public var name: String?
    public var password: Bytes?
    public var displayName: String?
    public var email: String?
    /// An `https` address.
    public var avatar: String?
}

/// The body of `POST /v1/chats/{id}/messages`. Unlike a frame, it need not have a `client_id`. The
/// header `Idempotency-Key` can then identify a retry.
public struct KeyDraft: Hashable, Sendable {
    /// The message to post. Its `clientID` is zero if the request has none.
    public var draft: MessageDraft
    /// Whether the request has a `client_id`.
    public var hasID: Bool
}

/// The body of `POST /v1/reports`: a user's complaint about a message or another user.
public struct ReportRequest: Hashable, Sendable {
    public enum Subject: Hashable, Sendable {
        case message(ChatID, SequenceNumber)
        case user(UserID)
    }

    public var subject: Subject
    public var reason: String
    public var text: String?

    public init(subject: Subject, reason: String, text: String?) {
        self.subject = subject
        self.reason = reason
        self.text = text
    }
}

/// The answer to `POST /v1/reports`.
public struct ReportAnswer: Hashable, Sendable {
    public var report: ReportID

    public init(report: ReportID) { self.report = report }
}

extension AssertionRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("assertion", ifAny: assertion)
        code?.writeMembers(into: &json)
        if let device { json.member("device", device) }
        json.member("cookie", ifTrue: wantsCookie)
    }

    init(from fields: Fields) throws(ErrorReport) {
        assertion = try fields.optionalText("assertion")
        // Beside an assertion or a name, `issuer` belongs to another form of the body, so the
        // answer lists it as ignored.
        if assertion == nil, fields.optional("name") == nil, fields.optional("issuer") != nil {
            code = try AuthorizationCode(from: fields)
        }
        guard assertion != nil || code != nil else { return }
        device = try fields.optionalIdentifier("device")
        wantsCookie = try fields.optionalFlag("cookie") ?? false
    }
}

extension ExternalRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("external", ifAny: external)
        if let time { json.member("time", time) }
        json.member("data", document: data?.json)
    }

    init(from fields: Fields) throws(ErrorReport) {
        external = try fields.optionalText("external", bytes: 1...128).map { Bytes($0) }
        if external != nil { time = try fields.optionalTime("time") }
        data = try fields.appData()
    }
}

extension AppUserRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("name", ifAny: name)
        json.member("password", ifAny: password)
        json.member("display_name", ifAny: displayName)
        json.member("email", ifAny: email)
        json.member("avatar", ifAny: avatar)
    }

    init(from fields: Fields) throws(ErrorReport) {
        name = try fields.optionalText("name", bytes: 1...64)
        password = try fields.optionalBytes("password")
        displayName = try fields.optionalText("display_name", bytes: 0...256)
        email = try fields.optionalText("email", bytes: 0...254)
        avatar = try fields.optionalText("avatar", bytes: 0...1_024)
        guard (name == nil) == (password == nil) else {
            throw .invalidField(
                name == nil ? "name" : "password", "is missing: give name and password, or neither")
        }
    }
}

extension KeyDraft: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        draft.writeMembers(id: hasID ? draft.clientID : nil, into: &json)
    }

    init(from fields: Fields) throws(ErrorReport) {
        let id: ClientMessageID?
        do throws(ErrorReport) {
            id = try fields.optionalClientID("client_id")
        } catch {
            throw .invalidField(
                "client_id",
                "must be a UUID of version 7; leave it out, and give any other id as the header"
                    + " Idempotency-Key")
        }
        draft = try MessageDraft(from: fields, id: id ?? ClientMessageID(high: 0, low: 0))
        hasID = id != nil
    }
}

extension ReportRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        switch subject {
        case .message(let chat, let seq):
            json.member("chat", chat)
            json.member("seq", seq)
        case .user(let user): json.member("user", user)
        }
        json.member("reason", reason)
        json.member("text", ifAny: text)
    }

    init(from fields: Fields) throws(ErrorReport) {
        if let user = try fields.optionalIdentifier("user", UserID.self) {
            guard fields.optional("chat") == nil, fields.optional("seq") == nil else {
                throw .invalidField("user", "must not be given with chat or seq")
            }
            subject = .user(user)
        } else {
            subject = .message(try fields.identifier("chat"), try fields.sequence("seq"))
        }
        reason = try fields.require("reason", try fields.optionalText("reason", bytes: 1...64))
        text = try fields.optionalText("text", bytes: 0...1_024)
    }
}

extension ReportAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("report", report) }

    init(from fields: Fields) throws(ErrorReport) { report = try fields.identifier("report") }
}

extension Fields {
    func optionalText(
        _ name: StaticString, bytes range: ClosedRange<Int>
    ) throws(ErrorReport) -> String? {
        guard let text = try optionalText(name) else { return nil }
        guard range.contains(text.utf8.count) else {
            throw .invalidField(
                "\(name)", "must have \(range.lowerBound) to \(range.upperBound) bytes")
        }
        return text
    }

    /// A user's picture: an `https` address or the id of a picture. The gateway must check the
    /// address, because only server keys may give one. An id has only letters, digits, `_` and `-`,
    /// so it cannot be mistaken for an address or a path.
    func optionalPicture(_ name: StaticString) throws(ErrorReport) -> String? {
        if try optionalText(name)?.utf8.starts(with: "https://".utf8) == true {
            return try optionalText(name, bytes: 0...1_024)
        }
        guard let text = try optionalText(name, bytes: 0...64) else { return nil }
        let isSafe = text.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), UInt8(ascii: "-"):
                true
            default: false
            }
        }
        guard isSafe else { throw .invalidField("\(name)", "must be an id of A-Z a-z 0-9 _ -") }
        return text
    }
}

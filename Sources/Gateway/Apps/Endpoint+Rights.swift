import Base
import ChatTypes
import ChatWire
import Membership

extension Endpoint {
    /// What a server key needs to make this call on behalf of a user; nil if no key may.
    ///
    /// It follows from the method and the path. A path that is not named here allows only `GET`.
    var right: KeyRight? {
        let names = segments.map { $0.text ?? "" }
        let area = names.count > 2 && names[0] == "chats" ? names[2] : names[0]
        switch area {
        // These concern the caller's own device, or would give the key a user's tokens.
        case "sessions", "poll": return nil
        // The codes let anybody join, so reading them is more than reading.
        case "invites": return .members
        case _ where method.equals("GET"): return .read
        case "messages", "marks", "settings", "reports", "attachments": return .write
        case "chats", "members": return .members
        case "users", "devices", "friends", "blocks": return .users
        case "import": return .import
        default: return nil
        }
    }
}

extension OperationRequest {
    /// Whether the caller is a server key with this right, as its bot or on behalf of a user.
    func isKey(with right: KeyRight) -> Bool { serverKey?.rights.contains(right) == true }

    /// Refuses every other caller.
    func require(_ right: KeyRight) throws(ErrorReport) {
        guard isKey(with: right) else { throw .lacking(right) }
    }

    /// Whether the caller may see the app's ids of users.
    var seesExternalIDs: Bool { isKey(with: .read) || isKey(with: .users) }

    /// Refuses a call that would end the key itself because a header was forgotten.
    func refuseOwnBot() throws(ErrorReport) {
        guard serverKey?.bot == user else { return }
        throw .invalidField("On-Behalf-Of", "must name the user: this call would end the key's bot")
    }
}

extension ErrorReport {
    static func lacking(_ right: KeyRight) -> ErrorReport {
        ErrorReport(.notAllowed, "this needs a server key with the right \(right.jsonName)")
    }
}

public import Base
import ChatTypes

/// The body of `DELETE /v1/users/me`: the password and the one-time code with which the user
/// confirms the deletion. The body may be left out.
public typealias DeletionRequest = Proof

/// The answer to `GET /v1/chats/{id}/bans`.
public struct BansAnswer: Hashable, Sendable {
    public struct Ban: Hashable, Sendable {
        public var user: UserID
        public var time: WallTime

        public init(user: UserID, time: WallTime) {
            self.user = user
            self.time = time
        }
    }

    /// The newest first.
    public var bans: [Ban]
    /// The profiles of the first 1,000 banned users.
    public var people: [UserProfile]

    public init(bans: [Ban], people: [UserProfile] = []) {
        self.bans = bans
        self.people = people
    }
}

extension PrivacyChange {
    init(_ fields: Fields) throws(ErrorReport) {
        self.init(
            reach: try fields.optionalChoice("reach"),
            presence: try fields.optionalChoice("presence"),
            isInDirectory: try fields.optionalFlag("directory"))
    }
}

extension BansAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.members("bans", bans)
        json.members("people", people)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            bans: try fields.list("bans", Ban.init(from:)),
            people: try fields.list("people", UserProfile.init(from:)))
    }
}

extension BansAnswer.Ban: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("user", user)
        json.member("time", time.milliseconds)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(user: try fields.identifier("user"), time: try fields.time("time"))
    }
}

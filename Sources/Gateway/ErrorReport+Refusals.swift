import Base
import ChatTypes
import ChatWire
import Membership
import Messages

// Errors of the client protocol for refusals of the state machines and for failures.
extension ErrorReport {
    init(_ refusal: MessageRefusal) {
        switch refusal {
        case .notFound: self.init(.notFound, "chat not found")
        case .silenced(let end): self.init(.notAllowed, "the user is silenced until \(end)")
        case .adminsOnly: self.init(.notAllowed, "only admins may post in this group")
        case .tooSoon(let wait):
            self.init(.rateLimited, "the group is in slow mode", afterMilliseconds: Int(wait))
        case .notAllowed: self.init(.notAllowed, "permission denied")
        case .clientIDEarly(let time):
            self.init(.clientIDEarly, "client_id: its time is more than 60 seconds ahead")
            self.time = time
        case .clientIDExpired(let time):
            self.init(.clientIDExpired, "client_id: its time is more than 7 days ago")
            self.time = time
        case .clientIDConflict:
            self.init(.clientIDConflict, "client_id: was used for another message")
        case .tooLong:
            self.init(.tooLong, "text: too long")
            field = "text"
        case .invalidField(let name): self = .invalidField(name, "is not valid")
        // The node has asked the right group already, if it knows that.
        case .notHere: self.init(GatewayFailure.notReady)
        case .unreadable:
            self.init(GatewayFailure.notReady)
            message = "a part of this chat's history cannot be read at the moment"
        case .previousMissing:
            self.init(.outOfOrder, "the message that this one follows is not in the chat yet")
        case .targetMissing: self = .invalidField("seq", "must be a message that is not deleted")
        case .tooManyReactions:
            self.init(.limitReached, "emoji: \(Amendment.reactionsMaximum) on a message at most")
        case .tooManyPins:
            self.init(.limitReached, "a chat has \(Amendment.pinsMaximum) pins at most")
        case .attachmentMissing: self.init(.notFound, "attachment not found")
        case .quotaExceeded: self.init(.limitReached, "size: the user's quota is used up")
        case .tooManyClaims:
            let count = AttachmentClaim.countMaximum
            self.init(.limitReached, "an attachment can be in \(count) places: upload it again")
        case .chunkTooLong: self = .invalidField("body", "ends after the size of the attachment")
        case .chunkTooShort: self = .invalidField("body", "must have 64 KiB, or end the attachment")
        case .outOfOrder, .undecodable:
            self = .unexpectedAnswer
        }
    }

    init(_ refusal: MembershipRefusal) {
        switch refusal {
        case .nameTaken: self.init(.nameTaken, "name: already in use")
        case .invalidField(let name): self = .invalidField(name, "is not valid")
        case .notFound: self.init(.notFound, "user or chat not found")
        case .notAllowed: self.init(.notAllowed, "permission denied")
        case .alreadyMember: self.init(.alreadyMember, "the user is already a member")
        case .notMember: self.init(.notMember, "the user is not a member")
        case .banned: self.init(.notAllowed, "the user is banned from this group")
        case .silenced: self.init(.notAllowed, "the user is silenced in this group")
        case .limitReached: self.init(.limitReached, "limit reached")
        case .disabled: self.init(.notAllowed, "the account is disabled")
        case .wrongPassword:
            self.init(.wrongCredentials, "the password was changed in the meantime")
        case .tokenRevoked:
            self.init(.unauthenticated, "the refresh token is not valid: log in")
        case .alreadyFriends: self.init(.alreadyFriends, "you are friends already")
        case .keyConflict:
            self.init(.clientIDConflict, "this Idempotency-Key was used for another request")
        case .versionConflict(let version):
            self.init(.versionConflict, "another version is stored")
            self.version = version
        case .tooLarge: self.init(.tooLarge, "the value has more than 16 KiB")
        case .undecodable:
            self = .unexpectedAnswer
        }
    }

    init(_ failure: GatewayFailure) {
        switch failure {
        case .noQuorum:
            self.init(
                .noQuorum, "no majority of the replicas is available", afterMilliseconds: 500)
        case .timeout:
            self.init(
                .timeout, "no answer in time, the outcome is unknown", afterMilliseconds: 500)
        case .overloaded:
            self.init(.overloaded, "the server is overloaded", afterMilliseconds: 1_000)
        case .diskFull:
            // Clients know what to do with this code; only operators can do more.
            self.init(
                .overloaded, "the server's disk is full, only reads are served",
                afterMilliseconds: 5_000)
        case .notReady:
            self.init(.notReady, "the server is starting", afterMilliseconds: 500)
        }
    }

    /// The answer does not belong to the request. This is a fault in the server, but no reason to
    /// stop.
    static var unexpectedAnswer: ErrorReport {
        ErrorReport(.internal, "internal error", afterMilliseconds: 1_000)
    }

    static func unknownOperation(_ name: String) -> ErrorReport {
        ErrorReport(.unknownOperation, "unknown operation: \(name)")
    }
}

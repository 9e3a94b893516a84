import Base
import Membership
import MessageWire
import Messages

/// Compares the attachments that the messages and pictures of a cut use with the claims on them.
///
/// A use without a claim has two causes, which one cut cannot tell apart. The owner may have
/// deleted the upload, and then the cluster lacks the file too. Or the attachment's group was
/// captured before the claim, and the message's group after the message. A second cut settles it:
/// a use that the first cut had was claimed before the second one began.
///
/// It keeps a hash of each use and claim, so that it needs 8 bytes for each.
public struct AttachmentCut: Sendable {
    private var uses: [UInt64] = []
    private var claims: [UInt64] = []

    /// Without any state.
    public init() {}

    /// Whether each use has its claim, or was already in a cut that ended before this one began.
    public func isComplete(after earlier: AttachmentCut = AttachmentCut()) -> Bool {
        var known = claims + earlier.uses
        known.sort()
        return uses.allSatisfy { use in
            let place = known.indices.lowerBound { known[$0] < use }
            return place < known.count && known[place] == use
        }
    }

    /// A message group has the pictures of its chats too, but only until the outbox replaces them.
    mutating func add(_ accounts: MembershipMachine) {
        accounts.forEachUserPicture { uses.append(Self.hash($1, in: .userPicture($0))) }
        accounts.forEachGroupPicture { uses.append(Self.hash($1, in: .groupPicture($0))) }
    }

    mutating func add(_ messages: MessageMachine) {
        messages.forEachNeededClaim { uses.append(Self.hash($0.attachment, in: $0.place)) }
        messages.forEachClaim { claims.append(Self.hash($0.attachment, in: $0.place)) }
    }

    private static func hash(_ attachment: AttachmentID, in place: AttachmentPlace) -> UInt64 {
        XXH64.hash(place.encoded(), seed: attachment.rawValue)
    }
}

import Base
import Membership
import MessageWire
import Messages

/// Checks that a backup has every attachment that its messages and pictures use.
///
/// A backup captures the replica groups one after the other, and one such set of states is a *cut*.
/// Each *use* of an attachment, by a message or as a picture, needs a *claim*: a reference in the
/// message group that stores the attachment, which keeps the file from being deleted.
///
/// A use without a claim has two possible causes. The owner may have deleted the upload, and then
/// the cluster lacks the file too. Or the attachment's group was captured before the claim, and the
/// message's group after the message, and then the cut is incomplete. A second cut tells the two
/// apart. A use that was already in the first cut had been claimed before the second cut began, so
/// if its claim is missing there, the upload was deleted.
///
/// Only a hash of each use and claim is kept, which takes 8 bytes.
///
/// If all nodes kept the hold, `clusterctl` accepts uses without a claim at once. If a node was
/// away or late, or may run a program without this part of the hold, it accepts only uses that the
/// previous cut had too. It compares with all uses of that cut, not only with the unclaimed ones,
/// because on a busy cluster each cut may have newly deleted uploads, and the backup would never
/// finish.
public struct AttachmentCut: Sendable {
    private var uses: [UInt64] = []
    private var claims: [UInt64] = []

    /// Creates an empty cut, to which the groups' states are added.
    public init() {}

    /// Whether each use has its claim, or was already in `earlier`, a cut that ended before this
    /// one began.
    public func isComplete(after earlier: AttachmentCut = AttachmentCut()) -> Bool {
        var known = claims + earlier.uses
        known.sort()
        return uses.allSatisfy { use in
            let place = known.indices.lowerBound { known[$0] < use }
            return place < known.count && known[place] == use
        }
    }

    /// Adds the pictures of users and group chats. Message groups also store the pictures of their
    /// chats, but those copies may be outdated until the outbox is delivered, so they do not count.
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

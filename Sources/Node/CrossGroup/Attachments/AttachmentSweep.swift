import Base
import ClusterRequests
import MembershipWire
import MessageWire

/// Finds out which attachment claims are unused. A claim keeps an attachment for a chat or for a
/// profile picture, so the sweep asks that chat's or user's group, one query at a time.
///
/// If a query fails, its claims are kept. A later round asks again.
struct AttachmentSweep: Sendable {
    /// The most users whose profiles one query asks for.
    private static let usersMaximum = 100

    /// The claims that have not been asked about yet.
    private var open: [AttachmentClaim]
    /// The claims of the query in flight.
    private var asked: [AttachmentClaim] = []
    private(set) var unused: [AttachmentClaim]

    init(_ claims: [AttachmentClaim]) {
        // The claim of an upload only gives its owner time to use the attachment. The caller passes
        // only old claims, so that time is over.
        unused = claims.filter { $0.place == .upload }
        open = claims.filter { $0.place != .upload }
    }

    /// The next query, whose response goes to `take`. Nil when all claims have been asked about.
    mutating func nextQuestion(groupOf group: (ChatID) -> ReplicaGroupID) -> ClusterRequest? {
        guard let first = open.first else { return nil }
        // The message group of the first claim's chat; nil for a user's picture.
        let target = first.place.chat.map(group)
        var rest: [AttachmentClaim] = []
        asked = []
        for claim in open {
            let fits = target != nil || asked.count < Self.usersMaximum
            if fits, claim.place.chat.map(group) == target {
                asked.append(claim)
            } else {
                rest.append(claim)
            }
        }
        open = rest
        if let target { return .groupQuery(.attachment(.unused(asked)), target) }
        return .lookUp(.profiles(asked.compactMap(\.user)))
    }

    mutating func take(_ answer: ClusterResponse) {
        switch answer {
        case .page(.attachment(.unused(let claims))): unused += claims
        case .found(.profiles(let profiles)):
            unused += asked.filter { claim in
                let picture = Bytes(claim.attachment.text)
                return !profiles.contains { $0.user == claim.user && $0.app.avatar == picture }
            }
        default: break
        }
    }
}

extension AttachmentClaim {
    fileprivate var user: UserID? { if case .userPicture(let user) = place { user } else { nil } }
}

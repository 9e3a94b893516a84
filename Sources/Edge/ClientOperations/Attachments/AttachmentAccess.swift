import Base
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Finds out whether a user may see an attachment: as its owner, in a message, or as a picture.
///
/// An attachment has a reference, called a **claim**, for each **place** that uses it: a chat's
/// messages, a group chat's picture or a user's picture. A claim alone gives no access, because the
/// message may have been deleted or the user may have left the chat. So this type asks the places
/// whether they show the attachment to the user now. It asks each message group once at most.
///
/// The number of questions must not grow with the chats that others have sent the file to, so it
/// leaves out those in partitions without a chat of the user.
struct AttachmentAccess: Sendable {
    enum Progress {
        case ask(ClusterRequest)
        case granted(Upload)
        /// The user may not see the attachment, or it is missing or incomplete. Users cannot tell
        /// these cases apart.
        case denied
        case failed
    }

    /// What was asked last.
    private enum Question {
        /// The attachment's owner, its places, and whether its upload is complete.
        case description
        /// In which partitions the user has chats.
        case partitions
        /// Whether one of `places` shows the attachment. The message group of the first place
        /// answers for all the places that it stores.
        case places
        /// Whether the attachment is its owner's picture.
        case profile
        /// Whether the attachment has expired in all its places. Until then its owner may see it.
        case expiry
    }

    /// If more chats than this use the attachment, the user's chat list is looked up first to rule
    /// some out. With fewer, it is as fast to ask the chats directly.
    private static let fewChatsCount = 2

    let id: AttachmentID
    private let reader: ChatReader
    private let format: ClusterFormat
    private var user: UserID { reader.user }
    private var asked = Question.description
    private var upload: Upload?
    /// The places in chats that have not answered yet, the newest claim first.
    private var places: [AttachmentPlace] = []
    private var mayBeOwnersPicture = false

    /// - Parameter format: the cluster's format, if the caller knows it. It only makes an answer
    ///   smaller.
    init(to id: AttachmentID, for reader: ChatReader, in format: ClusterFormat = .oldestServed) {
        self.id = id
        self.reader = reader
        self.format = format
    }

    /// `id.route` is not a real chat. It only routes the request to the attachment's message group.
    var firstQuestion: ClusterRequest { .query(.attachment(.describe(id)), chat: id.route) }

    mutating func next(_ answer: ClusterResponse) -> Progress {
        guard let upload else { return described(answer) }
        switch (asked, answer) {
        case (.expiry, .page(.attachment(.notShown(let others)))): return askExpiry(in: others)
        case (.partitions, .found(.chatList(let list))): keepPlaces(in: list.partitions)
        // The chat list only saves queries, so go on without it.
        case (.partitions, _): break
        case (.places, .page(.attachment(.notShown(let others)))): places = others
        case (_, .page(.attachment(.readable))): return .granted(upload)
        case (.profile, .found(.profiles(let profiles))):
            return profiles.contains(where: hasPicture) ? .granted(upload) : .denied
        default: return .failed
        }
        return askPlaces(of: upload)
    }

    private mutating func described(_ answer: ClusterResponse) -> Progress {
        guard case .page(.attachment(.description(let found, let isComplete, let claimed))) = answer
        else {
            return answer == .page(.refused(.attachmentMissing)) ? .denied : .failed
        }
        guard isComplete else { return .denied }
        upload = found
        places = claimed.reversed().filter { $0.chat != nil }
        mayBeOwnersPicture = claimed.contains(.userPicture(found.owner))
        if found.owner == user {
            return places.isEmpty || mayBeOwnersPicture ? .granted(found) : askExpiry(in: places)
        }
        guard !reader.isKey, places.count(where: { !$0.isPicture }) > Self.fewChatsCount else {
            return askPlaces(of: found)
        }
        asked = .partitions
        return .ask(.lookUp(MembershipQuery.partitions(of: user, in: format)))
    }

    /// Drops the chats of which the user cannot be a member.
    ///
    /// - Parameter partitions: ascending.
    private mutating func keepPlaces(in partitions: [PartitionID]) {
        places.removeAll { place in
            guard case .messages(let chat) = place else { return false }
            let wanted = PartitionID.of(chat: chat)
            let index = partitions.indices.lowerBound { partitions[$0] < wanted }
            return index == partitions.count || partitions[index] != wanted
        }
    }

    private mutating func askPlaces(of upload: Upload) -> Progress {
        if let chat = places.first?.chat {
            asked = .places
            return .ask(
                reader.request(.attachment(.isShown(id, in: places, to: user)), about: chat))
        }
        asked = .profile
        return mayBeOwnersPicture ? .ask(.lookUp(.profiles([upload.owner]))) : .denied
    }

    private mutating func askExpiry(in places: [AttachmentPlace]) -> Progress {
        guard let chat = places.first?.chat else { return .denied }
        asked = .expiry
        return .ask(.query(.attachment(.isUnexpired(id, in: places)), chat: chat))
    }

    private func hasPicture(_ profile: Profile) -> Bool {
        profile.app.avatar == Bytes(id.text)
    }
}

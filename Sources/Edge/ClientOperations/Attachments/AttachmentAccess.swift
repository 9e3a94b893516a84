import Base
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Finds out whether a user may see an attachment: as its owner, in a message, or as a picture.
///
/// Claims only say where to ask. Each place answers from its present state, and each message group
/// is asked once at most.
struct AttachmentAccess: Sendable {
    enum Progress {
        case ask(ClusterRequest)
        case granted(Upload)
        /// Also if it does not exist, or is not complete. Users cannot tell these apart.
        case denied
        case failed
    }

    private enum Question {
        case description
        /// In which partitions the user has chats.
        case partitions
        /// About all places in the group of the first one.
        case places
        case profile
        /// For the owner, who sees the attachment unless it has expired in all its places.
        case expiry
    }

    /// With up to this many chats, it takes no longer to ask these than to find the user's.
    private static let fewChatsCount = 2

    let id: AttachmentID
    private let reader: ChatReader
    private var user: UserID { reader.user }
    private var asked = Question.description
    private var upload: Upload?
    /// Those in chats that have not answered yet, the newest claim first.
    private var places: [AttachmentPlace] = []
    private var mayBeOwnersPicture = false

    init(to id: AttachmentID, for reader: ChatReader) {
        self.id = id
        self.reader = reader
    }

    var firstQuestion: ClusterRequest { .query(.attachment(.describe(id)), chat: id.route) }

    mutating func next(_ answer: ClusterResponse) -> Progress {
        guard let upload else { return described(answer) }
        switch (asked, answer) {
        case (.expiry, .page(.attachment(.notShown(let others)))): return askExpiry(in: others)
        case (.partitions, .found(.chatList(let list))): keepPlaces(in: list.partitions)
        // The chats can answer without the membership group.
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
        return .ask(.lookUp(.chatList(user: user, since: LogIndex(.max))))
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

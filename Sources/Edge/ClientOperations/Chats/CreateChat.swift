import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// Creates a chat, or returns the one that exists. Once there is a chat the call succeeds: a later
/// step that fails only adds to the answer's `ignored`, the list of requested fields that have not
/// taken effect.
///
/// The settings of a new group chat are part of the command that creates it, so no member can post
/// before `post: "admins"` holds.
struct CreateChat: Operation {
    private enum Stage: Sendable {
        case creating
        /// Reads the newest `seq` of a chat that already existed.
        case findingHead
        /// Reads the chat to compare its fields with the request's. An earlier request with other
        /// values may have created it.
        case comparing
        /// Takes a hold on the uploaded picture, which keeps it from being deleted. A hold names a
        /// chat, so it can be taken only after the chat is created.
        case holdingPicture(AttachmentClaims)
        case settingPicture
    }

    static let endpoint = Endpoint(
        "POST /v1/chats", .user, onBehalf: .needs(.members), audit: .forKeys)
    static let contract = Contract(
        "createChat", headers: ["Idempotency-Key?": .idempotencyKey], body: .conversationRequest,
        answers: [200: .conversationAnswer, 201: .conversationAnswer], errors: [.clientIDConflict])
    private let reader: ChatReader
    private var command: MembershipCommand
    private let wanted: WantedChat
    /// The `avatar`, if it is the id of an upload.
    private var upload: String?
    private var stage = Stage.creating
    private var body = ConversationAnswer(chat: ChatID(0), seq: .zero)
    private var isNew = false
    /// The requested fields that have not taken effect. The answer lists them in `ignored`.
    private var missing: [String] = []

    init(_ request: OperationRequest) throws(ErrorReport) {
        let user = request.user
        reader = ChatReader(user: user, isKey: request.managesChats(with: .members))
        // With `.privacy`, the new chat can be a chat request, which the others have to accept.
        let needsConsent = request.asksForConsent
        let given = try request.body(ConversationRequest.self)
        switch given {
        case .direct(let other):
            guard other != user else { throw .invalidField("user", "must be another user") }
            command =
                needsConsent
                ? .privacy(.createDirect(actor: user, other: other))
                : .createDirect(actor: user, other: other)
            // The setting `accounts.reach` can limit a user to the direct chats that exist.
            if request.isConfined { command = .privacy(.findDirect(actor: user, other: other)) }
        case .group(let group):
            try request.refuseIfConfined()
            var creation = CreateGroup(
                actor: user, title: group.title?.asShownName ?? "", members: group.members,
                history: group.history, reuses: group.isReused, key: request.idempotencyKey)
            (creation.isSealed, body.isSealed) = (group.isSealed, group.isSealed)
            creation.isByKey = reader.isKey
            var settings = group.settings
            if settings.avatar.flatMap(AttachmentID.init(text:)) != nil {
                upload = settings.avatar.take()
            }
            if settings != GroupSettings() { creation.settings = settings }
            command = needsConsent ? .privacy(.createGroup(creation)) : .createGroup(creation)
        }
        command = try request.addingAppFields(to: command)
        wanted = try WantedChat(given, in: request)
    }

    func start() -> Step { .ask(.decide(command)) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch stage {
        case .creating: return created(answer)
        case .findingHead:
            if case .page(.page(_, let head)) = answer { body.seq = max(body.seq, head) }
            return wanted.fields(missingIn: nil).isEmpty ? end : compare()
        case .comparing:
            // A chat's image has its members and settings.
            let image: ChatImage? =
                if case .found(.image(let image)) = answer { image } else { nil }
            if let image, !mayCompare(with: image) {
                missing = isNew ? wanted.settings.fieldNames : wanted.fields(missingIn: nil)
                return end
            }
            if isNew { return complete(image?.settings ?? sentSettings) }
            missing = wanted.fields(missingIn: image)
            return end
        case .holdingPicture(var claims):
            guard let step = claims.next(answer) else { return setPicture() }
            stage = .holdingPicture(claims)
            return if case .end = step { end } else { step }
        case .settingPicture:
            if case .membership(.settled) = answer { missing.removeAll { $0 == "avatar" } }
            return end
        }
    }

    private mutating func created(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.settled(let chat, _, let seq, let isNew)) = answer else {
            return nil
        }
        (body.chat, body.seq, self.isNew) = (chat, seq, isNew)
        guard isNew else {
            stage = .findingHead
            return reader.ask(
                .page(chat: chat, user: reader.user, anchor: .newest, limit: 1), about: chat)
        }
        // A retry with the same `Idempotency-Key` is also answered as new, even if it asks for
        // other settings. So the stored settings must be compared with the requested ones.
        let mayBeRetry = command.creation?.key.isEmpty == false
        return mayBeRetry && wanted.settings != GroupSettings()
            ? compare() : complete(sentSettings)
    }

    private mutating func compare() -> Step {
        stage = .comparing
        return .ask(.lookUp(.image(of: body.chat)))
    }

    /// Whether the caller may learn which requested fields match the chat. By trying values and
    /// reading `ignored`, a former member could find out the present title or members. A server key
    /// may compare if it manages all chats, or names the chat by its external id, the app's own id
    /// of the chat.
    private func mayCompare(with chat: ChatImage) -> Bool {
        reader.isKey || wanted.hasExternalID || chat.members.contains { $0.user == reader.user }
    }

    /// The settings that the chat has if this call's command has created it.
    private var sentSettings: GroupSettings {
        var settings = command.creation?.settings ?? GroupSettings()
        settings.data = wanted.settings.data.flatMap(AppData.empty.merging)
        return settings
    }

    /// Finishes the creation of a chat that now has these settings: sets its picture, if needed.
    private mutating func complete(_ settings: GroupSettings) -> Step {
        missing = wanted.settings(missingIn: settings)
        // A retry must not replace a picture that was set after the first attempt.
        guard let upload, settings.avatar == nil else { return end }
        let claims = AttachmentClaims(upload, for: .groupPicture(body.chat), by: reader.user)
        stage = .holdingPicture(claims)
        return claims.start() ?? end
    }

    private mutating func setPicture() -> Step {
        let edit = GroupEdit(settings: GroupSettings(avatar: upload))
        var change = GroupCommand(.edit(edit), in: body.chat, by: reader.user)
        (change.isByKey, change.importTime) = (reader.isKey, wanted.importTime)
        stage = .settingPicture
        return .ask(.decide(.group(change)))
    }

    private var end: Step {
        let result = OperationResult.body(status: isNew ? 201 : 200, body.encoded())
        return .end(result.ignoring(missing))
    }
}

import Base
import ChatTypes
import ChatWire

/// What `POST /v1/chats` asks for, to compare it with the chat that the call returns.
struct WantedChat: Sendable {
    private let kind: ChatKind
    /// The requested members. Nil unless the request has `external`, the app's id of the chat: only
    /// that id can find an existing chat of another kind or with other members.
    private var members: Set<UserID>?
    private var title: String?
    /// Whether new members may read earlier messages; nil unless the request says so.
    private var history: HistoryAccess?
    private(set) var settings = GroupSettings()
    /// The earlier time at which an import wants the chat to be created.
    let importTime: WallTime?

    init(_ chat: ConversationRequest, in request: OperationRequest) throws(ErrorReport) {
        let app = try request.body(ExternalRequest.self)
        importTime = app.time
        switch chat {
        case .direct(let other): (kind, members) = (.direct, [request.user, other])
        case .group(let group):
            (kind, title, settings) = (.group, group.title?.asShownName, group.settings)
            // The caller becomes a member too, unless it is a server key that manages all chats.
            members = Set(
                group.members + (request.managesChats(with: .members) ? [] : [request.user]))
            if request.body["history"] != nil { history = group.history }
        }
        settings.data = app.data
        if app.external == nil { members = nil }
    }

    var hasExternalID: Bool { members != nil }

    /// The names of the requested fields whose values the existing chat does not have. If `chat` is
    /// nil, all fields that could differ.
    func fields(missingIn chat: ChatImage?) -> [String] {
        var names: [String] = []
        if members != nil, kind != chat?.kind { names.append("kind") }
        if let members, members != chat.map({ Set($0.members.map(\.user)) }) {
            names.append(kind == .direct ? "user" : "members")
        }
        if let title, title != chat?.title { names.append("title") }
        if let history, history != chat?.history { names.append("history") }
        if importTime != nil { names.append("time") }
        return names + (chat.map { settings(missingIn: $0.settings) } ?? settings.fieldNames)
    }

    /// The names of the settings that a `PATCH` with the same values would change.
    func settings(missingIn present: GroupSettings) -> [String] {
        var (present, change) = (present, settings)
        change.data = settings.data.map { (present.data ?? .empty).merging($0) ?? $0 }
        return present.apply(change).fieldNames
    }
}

import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// The HTTP calls about what a user stores only for themselves: their settings for a chat, and JSON
/// values under keys of their choice.
extension OperationTable {
    static let ownDataOperations: [any Operation.Type] = [
        PutSettings.self, ListValues.self, ShowValue.self, PutValue.self, RemoveValue.self,
    ]
}

/// Changes how the user sees a chat: muted, pinned, archived or cleared.
///
/// A chat can be archived until its next message, which makes it *return* to the list. To detect
/// that, the account stores the chat's last activity. That is read from the chat's *row*, the
/// summary that the chat list shows of it.
struct PutSettings: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/chats/{id}/settings", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract("putSettings", body: .settingsRequest, answers: [204: .nothing])
    private let user: UserID
    private let chat: ChatID
    private let time: WallTime
    private var change = ChatSettingsChange()
    /// Whether the user's account must be read first. A muted chat does not return from the
    /// archive, so a return that has happened before this call must be stored before the muting
    /// changes.
    private let needsAccount: Bool
    /// The earlier settings, which decide whether the chat has already returned from the archive.
    private var before: ChatSettings?
    private var isReadingRow = false

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(SettingsRequest.self)
        (user, chat, time) = (request.user, try request.id(), request.time)
        change.mutedUntil = body.mutedUntil
        change.notifiesMentionsOnly = body.notifiesMentionsOnly
        change.isPinned = body.isPinned
        change.isArchived = body.isArchived
        change.hiddenThrough = body.hiddenThrough
        needsAccount = body.mutedUntil != nil && body.isArchived == nil
        if body.isArchived == true, body.isArchivedUntilMessage {
            change.archivedAt = ActivityPoint(time: time)
        }
    }

    /// `until_message` has no effect without `archived` in the same request, or if it is true while
    /// `archived` is false.
    static func unavailableFields(for request: OperationRequest) -> [String] {
        let flag = request.body["until_message"]?.bool
        guard let archives = request.body["archived"]?.bool, let flag else {
            return ["until_message"]
        }
        return !flag || archives ? [] : ["until_message"]
    }

    mutating func start() -> Step {
        if change.archivedAt != nil { return readRow(blocking: []) }
        return needsAccount ? .ask(.lookUp(.chatList(of: user))) : store()
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        if exchange(&isReadingRow, with: false) {
            // Store the settings even without the row: its message group may be unavailable.
            if let row = answer.row { record(row) }
            return store()
        }
        guard case .found(.chatList(let account)) = answer else { return answer.endIfApplied }
        var own = account.settings(of: chat)
        // The chat counts as muted only if it is muted both before and after this call.
        own.mutedUntil = min(own.mutedUntil, change.mutedUntil ?? own.mutedUntil)
        before = own
        return own.returnsAfter(at: time) == nil ? store() : readRow(blocking: account.blocked)
    }

    private mutating func readRow(blocking blocked: [UserID]) -> Step {
        isReadingRow = true
        return .ask(.row(of: chat, for: user, blocking: blocked))
    }

    private mutating func record(_ row: ChatHead) {
        change.returnedAt = before?.returnPoint(in: row, at: time)
        // Use the time of the chat's last entry. It is later compared with the chat's time of last
        // activity, which also comes from the chat's log, and that log's clock may differ from this
        // node's.
        if change.archivedAt != nil, let last = row.last {
            change.archivedAt = ActivityPoint(time: last.time, seq: row.head)
        }
    }

    private func store() -> Step {
        .ask(.decide(.account(AccountCommand(user, .setChat(chat, change)))))
    }
}

struct ListValues: Operation {
    static let endpoint = Endpoint(
        "GET /v1/users/me/data", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listValues", answers: [200: .object("ValuesAnswer", ["data": .list(.valueAnswer)])])
    private let user: UserID
    init(_ request: OperationRequest) { user = request.user }
    func start() -> Step { .ask(.lookUp(.data(of: user, key: nil))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.data(let values)) = answer else { return nil }
        let list = ValuesAnswer(
            data: values.map { ValueAnswer(key: $0.key, version: $0.version) })
        return .end(.body(status: 200, list.encoded()))
    }
}

struct ShowValue: Operation {
    static let endpoint = Endpoint(
        "GET /v1/users/me/data/{key}", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract("showValue", answers: [200: .valueAnswer])
    private let user: UserID
    private let key: String

    init(_ request: OperationRequest) throws(ErrorReport) {
        user = request.user
        key = try request.key()
    }

    func start() -> Step { .ask(.lookUp(.data(of: user, key: key))) }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.data(let values)):
            values.first.map { value in
                let body = ValueAnswer(value: value.value, version: value.version)
                return .end(.body(status: 200, body.encoded()))
            }
        case .found(.refused(.notFound)):
            .end(.refused(ErrorReport(.notFound, "there is no value with this key")))
        default: nil
        }
    }
}

struct PutValue: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/users/me/data/{key}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "putValue", body: .object("ValueRequest", ["value": .anyJSON, "version?": .number]),
        answers: [200: .valueAnswer], errors: [.versionConflict])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(ValueRequest.self)
        let (key, value) = (try request.key(), body.value.encoded())
        // The group would refuse it too, but only after it has replicated the whole value.
        guard value.count <= MembershipBounds.valueBytesMaximum else {
            throw ErrorReport(MembershipRefusal.tooLarge)
        }
        let change = AccountCommand.Change.setData(key: key, value: value, version: body.version)
        command = AccountCommand(request.user, change)
    }

    func start() -> Step { .ask(.decide(.account(command))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.stored(let version)) = answer else { return nil }
        return .end(.body(status: 200, ValueAnswer(version: version).encoded()))
    }
}

struct RemoveValue: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/users/me/data/{key}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("removeValue", answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = AccountCommand(request.user, .removeData(key: try request.key()))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

extension OperationTable {
    static let ownDataOperations: [any Operation.Type] = [
        PutSettings.self, ListValues.self, ShowValue.self, PutValue.self, RemoveValue.self,
    ]
}

/// Changes how the user sees a chat.
struct PutSettings: Operation {
    static let endpoint = Endpoint("PUT /v1/chats/{id}/settings", .user, onBehalf: .needs(.write))
    static let contract = Contract("putSettings", body: .settingsRequest, answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(SettingsRequest.self)
        var change = ChatSettingsChange()
        change.mutedUntil = body.mutedUntil
        change.notifiesMentionsOnly = body.notifiesMentionsOnly
        change.isPinned = body.isPinned
        change.isArchived = body.isArchived
        change.hiddenThrough = body.hiddenThrough
        command = AccountCommand(request.user, .setChat(try request.id(), change))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.recorded }
}

struct ListValues: Operation {
    static let endpoint = Endpoint("GET /v1/users/me/data", .user, onBehalf: .needs(.read))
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
    static let endpoint = Endpoint("GET /v1/users/me/data/{key}", .user, onBehalf: .needs(.read))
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
    static let endpoint = Endpoint("PUT /v1/users/me/data/{key}", .user, onBehalf: .needs(.users))
    static let contract = Contract(
        "putValue", body: .object("ValueRequest", ["value": .anyJSON, "version?": .number]),
        answers: [200: .valueAnswer], errors: [.versionConflict])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(ValueRequest.self)
        let change = AccountCommand.Change.setData(
            key: try request.key(), value: body.value.encoded(), version: body.version)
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
        "DELETE /v1/users/me/data/{key}", .user, onBehalf: .needs(.users))
    static let contract = Contract("removeValue", answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = AccountCommand(request.user, .removeData(key: try request.key()))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.recorded }
}

import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// The HTTP calls that list the push services, and register or remove a device's push token.
extension OperationTable {
    static let pushOperations: [any Operation.Type] = [
        ShowPush.self, SetPush.self, RemovePush.self,
    ]
}

struct ShowPush: Operation {
    static let endpoint = Endpoint("GET /v1/push", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "showPush",
        answers: [
            200: .object("PushProviders", ["providers": .list(.text), "webpush_key?": .text])
        ])
    private let answer: PushProviders

    init(_ request: OperationRequest) throws(ErrorReport) {
        answer = request.push.answer
    }

    func start() -> Step { .end(.body(status: 200, answer.encoded())) }
}

struct SetPush: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/devices/{id}/push", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "setPush",
        body: .object(
            "PushRequest",
            [
                "provider": .text(bytes: 1...64), "token": .text(bytes: 1...4_096),
                "environment?": .choice(PushOptions.Environment.self).noting("Only for apns."),
                "bundle_id?": .text(
                    matching: "^[A-Za-z0-9.-]{1,\(PushOptions.bundleIDBytesMaximum)}$"
                ).noting("Only for apns."),
                "data_only?": .flag.noting("Only for fcm: the app shows notifications itself."),
                "channel?": .text(
                    matching: "^[A-Za-z0-9._-]{1,\(PushOptions.channelBytesMaximum)}$"
                ).noting("Only for fcm: the id of a notification channel of Android."),
            ]),
        answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(PushRequest.self)
        let device: DeviceID = try request.id()
        try request.push.check(body)
        let target = PushTarget(provider: body.provider, token: body.token, options: body.options)
        let caller = request.identity
        let logIn = caller.logIn
        // `registerPush` removes the push token when the caller's log-in ends. A server key that
        // acts on behalf of a user has no log-in of that user, so it uses `setPush`.
        let hasLogIn = caller.device != Identity.nobody.device
        command = AccountCommand(
            request.user,
            hasLogIn ? .registerPush(device, target, by: logIn) : .setPush(device, target))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

struct RemovePush: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/devices/{id}/push", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("removePush", answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = AccountCommand(request.user, .setPush(try request.id(), nil))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

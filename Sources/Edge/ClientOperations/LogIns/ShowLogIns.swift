import Base
import ChatSchema
import ChatWire
import Settings

/// Tells a client what its log-in screen can offer, such as registration or identity providers.
struct ShowLogIns: Operation {
    static let endpoint = Endpoint("GET /v1/logins", .anyone, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "showLogIns",
        answers: [
            200: .object(
                "LogInsAnswer",
                [
                    "registration": .flag, "password_reset": .flag, "email_confirmation?": .flag,
                    "strict?": .flag, "reach?": .choice(AccountReach.self),
                    "providers": .list(.provider),
                ])
        ])

    init(_ request: OperationRequest) {}

    func start() -> Step { .showLogIns }
}

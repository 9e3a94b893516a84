import ChatSchema
import ChatWire
import Settings

/// What a log-in screen can offer.
struct ShowLogIns: Operation {
    static let endpoint = Endpoint("GET /v1/logins", .anyone, onBehalf: .never)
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

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.requireThirdFormat(for: Self.endpoint)
    }

    func start() -> Step { .showLogIns }
}

extension LogInsAnswer {
    init(_ settings: GatewaySettings, _ issuers: [IssuerSettings], _ notices: NoticeSender) {
        let providers = issuers.compactMap { issuer in
            issuer.web.map { web in
                Provider(
                    name: issuer.name, title: web.title, clientID: issuer.audiences[0],
                    scope: web.scope, authorizationEndpoint: web.authorizationEndpoint,
                    tokenEndpoint: web.tokenEndpoint, isExchangedByNode: web.exchangesCodes)
            }
        }
        self.init(
            isRegistrationOpen: settings.isRegistrationOpen,
            hasPasswordReset: notices.sendsResetCodes, providers: providers)
        (hasEmailConfirmation, isStrict) = (notices.sendsConfirmationCodes, settings.isStrict)
        reach = settings.reach.rawValue
    }
}

import ChatWire
import Settings

extension LogInsAnswer {
    /// Describes the ways to log in that this node offers. `issuers` are the identity providers,
    /// and `notices` knows whether users can get codes to reset a password or confirm an address.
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
        hasEmailConfirmation = notices.sendsConfirmationCodes
        reach = settings.reach.rawValue
    }
}

public import Base
import ChatTypes
import ChatWire
import PushWire
public import Settings

/// The push services to which this node sends, as far as clients must know them.
///
/// The node checks a subscription while the client can still be told why it is refused. The
/// membership group cannot check it, because the settings of nodes may differ.
public struct PushOffer: Sendable {
    /// The answer to `GET /v1/push`.
    let answer: PushProviders
    /// Nil unless the node does Web Push.
    private let hostsAllowed: [String]?
    /// Empty unless the node sends to APNs.
    private let appleApps: [AppleApp]

    /// An offer without push services. Devices' push tokens then go only to the operator's
    /// webhooks.
    public init() {
        answer = PushProviders(providers: [], webPushKey: nil)
        hostsAllowed = nil
        appleApps = []
    }

    public init(_ settings: PushSettings, webPushKey: Bytes?) {
        let key = settings.webPush == nil ? nil : webPushKey
        answer = PushProviders(
            providers: settings.providers.map(\.rawValue), webPushKey: key.map(Base64URL.encode))
        hostsAllowed = settings.webPush == nil ? nil : settings.hostsAllowed
        appleApps = settings.apns?.apps ?? []
    }

    /// Refuses wrong options, and a Web Push subscription or an Apple app to which the node would
    /// never send. Other tokens pass, since only their push service or hook can tell if they are
    /// valid.
    func check(_ request: PushRequest) throws(ErrorReport) {
        let options = request.options
        if let fault = options.fault(for: request.provider) ?? options.fault(among: appleApps) {
            throw .invalidField(fault.field, fault.reason)
        }
        guard let hostsAllowed, request.provider == PushProvider.webPush.rawValue else { return }
        guard let subscription = WebPushSubscription(token: request.token) else {
            throw .invalidField("token", Self.brokenRule(of: request.token))
        }
        guard subscription.index(among: hostsAllowed) == nil else { return }
        let host = subscription.endpoint.authority.prefix(Self.shownHostCharactersMaximum)
        throw .invalidField(
            "token", "has an endpoint at \(host), which the setting push.hostsAllowed does not list"
        )
    }

    private static let shownHostCharactersMaximum = 256

    private static func brokenRule(of token: String) -> String {
        let value: JSONValue
        do throws(JSONFailure) {
            value = try JSONValue.parse(Bytes(token))
        } catch {
            return "must be the JSON of a Web Push subscription, in a string"
        }
        guard value["endpoint"]?.string.flatMap(HookAddress.init)?.usesTLS == true else {
            return "must have an endpoint with an https address at a host of push.hostsAllowed"
        }
        return "must have keys.p256dh with an uncompressed point of 65 bytes, and keys.auth with"
            + " 16 bytes, both in base64url"
    }
}

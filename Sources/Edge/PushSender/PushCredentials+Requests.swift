import Base
import PushWire
import Settings
import SystemIO

/// Why no request can be made for a push notification. `answer` is reported in place of a push
/// service's answer.
struct PushRefusal: Error {
    let answer: PushAnswer

    init(rejecting reason: String) { answer = PushAnswer(.rejected, reason: reason) }

    /// For a push token that is malformed.
    init(ofToken reason: String) { answer = PushAnswer(.tokenRefused, reason: reason) }

    /// For a failure of libcrypto that no push token can cause.
    init(_ failure: CryptographyFailure) {
        answer = PushAnswer(.serviceFailed(retryAfter: .zero), reason: "\(failure)")
    }
}

extension PushCredentials {
    /// The request without its authorization, and the origin of the service that it is meant for.
    func request(
        for notice: PushNotice, at now: WallTime
    ) throws(PushRefusal) -> (request: PushPost, origin: String) {
        switch service {
        case .webPush(let settings, _):
            guard let subscription = WebPushSubscription(token: notice.token) else {
                throw PushRefusal(rejecting: "the token is no subscription")
            }
            guard subscription.index(among: hostsAllowed) != nil else {
                throw PushRefusal(rejecting: "the subscription's host is not in push.hostsAllowed")
            }
            let body = try encrypt(notice, for: subscription)
            let request = PushPost.webPush(
                notice, encrypted: body, to: subscription, under: settings, at: now)
            return (request, subscription.origin)
        case .fcm(let settings, let account, _):
            let request = PushPost.fcm(notice, of: account, under: settings, at: now)
            return (request, request.origin)
        case .apns(let settings, _):
            guard let request = PushPost.apns(notice, under: settings, at: now) else {
                throw PushRefusal(ofToken: "the token is not 1 to 512 hexadecimal digits")
            }
            return (request, request.origin)
        }
    }

    private func encrypt(
        _ notice: PushNotice, for subscription: WebPushSubscription
    ) throws(PushRefusal) -> Bytes {
        guard let payload = notice.webPushPayload else {
            throw PushRefusal(rejecting: "Web Push has no silent notifications")
        }
        let key: P256Key
        do throws(CryptographyFailure) {
            key = try P256Key(randomUsing: cryptography)
        } catch {
            throw PushRefusal(error)
        }
        let encryption: WebPushEncryption
        do throws(CryptographyFailure) {
            encryption = try WebPushEncryption(
                for: subscription, key: key, salt: Bytes(SystemRandom.bytes(16)))
        } catch {
            throw PushRefusal(rejecting: "the subscription's key is not a point of P-256")
        }
        do throws(CryptographyFailure) {
            return try encryption.encrypt(payload, using: cryptography)
        } catch {
            throw PushRefusal(error)
        }
    }
}

public import Base
import PushWire
public import Settings
import SystemIO

/// What a node needs to send to one push service: its settings, its key, and the libraries
/// libcrypto and libcurl.
public struct PushCredentials: Sendable {
    /// Why a node cannot start. It names the file and the cause, or the missing library.
    public struct Failure: Error, Hashable, Sendable, CustomStringConvertible {
        public let description: String
    }

    enum Service: Sendable {
        case webPush(PushSettings.WebPush, P256Key)
        case fcm(PushSettings.FCM, ServiceAccount, RSAKey)
        case apns(PushSettings.APNs, P256Key)
    }

    /// Loaded once, at the first use. A running node makes credentials again when it checks its key
    /// files, and must not initialize the libraries a second time while threads use them.
    private static let libraries = Result { (try Cryptography(), try Curl()) }

    public let provider: PushProvider
    let service: Service
    /// The second key for APNs, which the setting `sandboxKeyID` names.
    private(set) var sandboxKey: P256Key?
    let hostsAllowed: [String]
    let cryptography: Cryptography
    let curl: Curl

    /// Loads libcrypto and libcurl, and reads the key. A process must make its first credentials
    /// before it starts threads, since the initialization of older versions of libcurl is not
    /// thread-safe.
    ///
    /// - Parameter path: the file that holds `secret`. Error messages name it.
    /// - Precondition: `provider` is one of `settings.providers`.
    public init(
        _ provider: PushProvider, settings: PushSettings, secret: Bytes, path: String
    ) throws(Failure) {
        self.provider = provider
        hostsAllowed = settings.hostsAllowed
        do {
            (cryptography, curl) = try Self.libraries.get()
            if provider == .apns { try curl.requireHTTP2() }
        } catch {
            throw Failure(description: "push.\(provider.rawValue) cannot work: \(error)")
        }
        service = try SecretReader(secret: secret, path: path, cryptography: cryptography)
            .service(provider, under: settings)
    }

    /// Reads the second key for APNs, which settings with a `sandboxKeyID` need.
    public mutating func add(sandboxKey secret: Bytes, path: String) throws(Failure) {
        let reader = SecretReader(secret: secret, path: path, cryptography: cryptography)
        sandboxKey = try reader.apnsKey()
    }

    /// The public VAPID key with which browsers subscribe, as an uncompressed point of P-256; nil
    /// for other providers.
    public var webPushPublicKey: Bytes? {
        guard case .webPush(_, let key) = service else { return nil }
        return Bytes(key.publicPoint)
    }
}

/// Parses the key file of a push service.
private struct SecretReader {
    typealias Failure = PushCredentials.Failure

    let secret: Bytes
    let path: String
    let cryptography: Cryptography

    func service(
        _ provider: PushProvider, under settings: PushSettings
    ) throws(Failure) -> PushCredentials.Service {
        switch provider {
        case .webPush:
            if let webPush = settings.webPush { return .webPush(webPush, try webPushKey()) }
        case .fcm: if let fcm = settings.fcm { return try account(under: fcm) }
        case .apns: if let apns = settings.apns { return .apns(apns, try apnsKey()) }
        }
        unreachable("\(provider) is off")
    }

    private func webPushKey() throws(Failure) -> P256Key {
        guard let scalar = secret.text.flatMap({ HexDigits.decode($0) }), scalar.count == 32 else {
            throw failure("must contain 64 hexadecimal digits")
        }
        do throws(CryptographyFailure) {
            return try P256Key(secret: scalar.array, using: cryptography)
        } catch {
            throw failure("is no private key of P-256: \(error)")
        }
    }

    func apnsKey() throws(Failure) -> P256Key {
        do throws(CryptographyFailure) {
            return try P256Key(pem: secret.array, using: cryptography)
        } catch {
            throw failure("must be the .p8 file of a key for APNs: \(error)")
        }
    }

    private func account(under fcm: PushSettings.FCM) throws(Failure) -> PushCredentials.Service {
        let account: ServiceAccount
        do throws(ServiceAccount.Failure) {
            account = try ServiceAccount(file: secret)
        } catch {
            throw failure(error.text)
        }
        // Google gives an access token to whoever has the node's signed request for one, so that
        // request needs TLS. Only tests, which set `fcm.address`, may do without.
        guard account.tokenAddress.usesTLS || fcm.address != nil else {
            throw failure("has a \"token_uri\" that does not begin with https://")
        }
        do throws(CryptographyFailure) {
            let key = try RSAKey(pem: account.privateKey.array, using: cryptography)
            return .fcm(fcm, account, key)
        } catch {
            throw failure("has a \"private_key\" that cannot be used: \(error)")
        }
    }

    private func failure(_ cause: String) -> Failure { Failure(description: "\(path) \(cause)") }
}

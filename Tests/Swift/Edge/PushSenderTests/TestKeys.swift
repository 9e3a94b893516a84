import Base
import Foundation
import PushSender
import PushWire
import Settings

/// Keys and settings that point at no real service.
enum TestKeys {
    static let hasOpenSSL = FileManager.default.isExecutableFile(atPath: "/usr/bin/openssl")
    static let webPush = String(repeating: "17", count: 32)
    static let p256 = Result { try generate("EC", "ec_paramgen_curve:P-256") }
    static let rsa = Result { try generate("RSA", "rsa_keygen_bits:2048") }

    /// Of the browser in RFC 8291 §5.
    static let browserKey =
        "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"

    static func subscription(at host: String = "push.test", key: String = browserKey) -> String {
        #"{"endpoint":"https://\#(host)/a","#
            + #""keys":{"p256dh":"\#(key)","auth":"BTBZMqHH6r4Tts7J_aSIgg"}}"#
    }

    static var settings: PushSettings {
        var settings = PushSettings()
        settings.hostsAllowed = ["push.test", "*.any.test"]
        settings.webPush = PushSettings.WebPush(contact: "mailto:ops@example.org")
        settings.fcm = PushSettings.FCM()
        settings.fcm?.address = HookAddress("https://fcm.test")
        settings.apns = PushSettings.APNs(keyID: "KEY", team: "TEAM", topic: "org.example.chat")
        settings.apns?.address = HookAddress("https://apns.test")
        return settings
    }

    static func account(key: String, tokens: String = "https://accounts.test/token") -> Bytes {
        let file: JSONValue = [
            "project_id": "chat", "client_email": "node@example.org", "private_key": .text(key),
            "token_uri": .text(tokens),
        ]
        return file.encoded()
    }

    static func credentials(
        _ provider: PushProvider, under settings: PushSettings = settings
    ) throws -> PushCredentials {
        let secret =
            switch provider {
            case .webPush: Bytes(webPush)
            case .fcm: account(key: try rsa.get())
            case .apns: Bytes(try p256.get())
            }
        return try PushCredentials(provider, settings: settings, secret: secret, path: "secret")
    }

    private static func generate(_ algorithm: String, _ option: String) throws -> String {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(filePath: "/usr/bin/openssl")
        process.arguments = ["genpkey", "-quiet", "-algorithm", algorithm, "-pkeyopt", option]
        process.standardOutput = output
        try process.run()
        return String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    }
}

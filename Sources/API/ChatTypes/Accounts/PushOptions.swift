public import Base

/// The options that an app registers with its push token.
public struct PushOptions: Hashable, Sendable {
    /// APNs has separate servers, tokens and keys for each environment.
    public enum Environment: UInt8, CaseIterable, Sendable, ByteCodable, JSONNamed {
        /// Builds for TestFlight and the App Store.
        case production = 0
        /// Development builds.
        case sandbox = 1

        public var jsonName: String {
            switch self {
            case .production: "production"
            case .sandbox: "sandbox"
            }
        }
    }

    /// Why an option is refused.
    public struct Fault: Error, Hashable, Sendable {
        /// The option's name in JSON.
        public let field: String
        public let reason: String

        public init(_ field: String, _ reason: String) {
            self.field = field
            self.reason = reason
        }
    }

    public static let bundleIDBytesMaximum = 155
    public static let channelBytesMaximum = 64
    public static let bundleIDRule = "1 to \(bundleIDBytesMaximum) letters, digits, \".\" and \"-\""

    /// For `apns`. Nil means the one in the node's settings.
    public var environment: Environment?
    /// For `apns`. Nil means the `topic` in the node's settings.
    public var bundleID: String?
    /// For `fcm` on Android: the app gets every message, and shows the notification itself.
    public var isDataOnly: Bool
    /// For `fcm`: the id of the channel in which Android shows notifications.
    public var channel: String?

    public init(
        environment: Environment? = nil, bundleID: String? = nil, isDataOnly: Bool = false,
        channel: String? = nil
    ) {
        self.environment = environment
        self.bundleID = bundleID
        self.isDataOnly = isDataOnly
        self.channel = channel
    }

    public var isEmpty: Bool { self == PushOptions() }

    /// The first option that is malformed, or belongs to another provider.
    public func fault(for provider: String) -> Fault? {
        for (field, owner) in [(firstFieldOfAPNs, "apns"), (firstFieldOfFCM, "fcm")] {
            guard let field, !provider.utf8.elementsEqual(owner.utf8) else { continue }
            return Fault(field, "is only for the provider \(owner)")
        }
        if let bundleID, !Self.isBundleID(bundleID) {
            return Fault("bundle_id", "must be \(Self.bundleIDRule)")
        }
        if let channel, !Self.isName(channel, upTo: Self.channelBytesMaximum, with: "._-") {
            let rule = "1 to \(Self.channelBytesMaximum) letters, digits, \".\", \"_\" and \"-\""
            return Fault("channel", "must be \(rule)")
        }
        return nil
    }

    public static func isBundleID(_ text: String) -> Bool {
        isName(text, upTo: bundleIDBytesMaximum, with: ".-")
    }

    /// Adds the options that are set to an object.
    public func writeMembers(into json: inout JSONWriter) {
        json.member("environment", ifAny: environment?.jsonName)
        json.member("bundle_id", ifAny: bundleID)
        if isDataOnly { json.member("data_only", true) }
        json.member("channel", ifAny: channel)
    }

    /// The JSON name of the first option for APNs that is set.
    private var firstFieldOfAPNs: String? {
        environment != nil ? "environment" : bundleID != nil ? "bundle_id" : nil
    }

    private var firstFieldOfFCM: String? {
        isDataOnly ? "data_only" : channel != nil ? "channel" : nil
    }

    /// Whether the text has only ASCII letters, digits and `signs`. It checks bytes and not
    /// characters, because state machines call this and must not depend on the version of Unicode.
    private static func isName(_ text: String, upTo bytesMaximum: Int, with signs: String) -> Bool {
        (1...bytesMaximum).contains(text.utf8.count)
            && text.utf8.allSatisfy { byte in
                switch Unicode.Scalar(byte) {
                case "0"..."9", "A"..."Z", "a"..."z": true
                default: signs.utf8.contains(byte)
                }
            }
    }
}

extension PushOptions: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(environment, bundleID, isDataOnly, channel)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (environment, bundleID, isDataOnly, channel) = try reader.readFields()
    }
}

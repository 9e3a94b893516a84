public import Base
public import ChatTypes

/// Where push notifications for a device go: a provider, such as `apns`, and the device's token
/// there. A push service or the operator's server interprets the token.
public struct PushTarget: Hashable, Sendable {
    public var provider: String
    public var token: String
    /// Nil if the options are empty. They are on the heap to keep this struct small, because each
    /// device's record has room for one, even without a push token.
    @OnHeap private var givenOptions: PushOptions?

    public init(provider: String, token: String, options: PushOptions = PushOptions()) {
        self.provider = provider
        self.token = token
        givenOptions = options.isEmpty ? nil : options
    }

    public var options: PushOptions { givenOptions ?? PushOptions() }

    public func isValid(in format: ClusterFormat) -> Bool {
        let tokenBytesMaximum =
            format.has(.longPushTokens)
            ? MembershipBounds.pushTokenBytesMaximum : MembershipBounds.earlierPushTokenBytesMaximum
        return (1...MembershipBounds.pushProviderBytesMaximum).contains(provider.utf8.count)
            && (1...tokenBytesMaximum).contains(token.utf8.count)
            && givenOptions?.fault(for: provider) == nil
    }

    /// Whether provider and token are equal; the options are ignored. It compares bytes, because
    /// the equality of strings depends on the version of Unicode.
    public func isSame(as other: PushTarget) -> Bool {
        provider.utf8.elementsEqual(other.provider.utf8)
            && token.utf8.elementsEqual(other.token.utf8)
    }

    /// The token in a normal form. The state machine depends on this form, so a change needs a new
    /// version of `MachineRules`.
    public var identity: PushIdentity {
        let provider = Bytes(provider)
        if provider.equals("apns") {
            // The token has hexadecimal digits, which apps write in either case. Turn `A` to `Z`
            // into lower case.
            let lower = token.utf8.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 }
            return PushIdentity(provider: provider, address: Bytes(lower))
        }
        let endpoint = provider.equals("webpush") ? endpoint : nil
        return PushIdentity(provider: provider, address: endpoint ?? Bytes(token))
    }

    /// The address in a Web Push subscription; nil if the token is no such subscription.
    private var endpoint: Bytes? {
        do throws(JSONFailure) {
            return try JSONValue.parse(Bytes(token))["endpoint"]?.bytes
        } catch {
            return nil
        }
    }
}

/// Equal for all spellings of a token that reach the same app.
public struct PushIdentity: Hashable, Sendable {
    public let provider: Bytes
    public let address: Bytes

    public init(provider: Bytes, address: Bytes) {
        self.provider = provider
        self.address = address
    }
}

extension PushTarget: ByteCodable {
    /// In a target with options, this value comes first, where other targets have the provider's
    /// length. `additionTag`, the byte that usually announces a newer field, would be ambiguous:
    /// old logs contain refused commands whose provider's length equals that tag.
    private static let optionsMark = UInt32.max

    public func encode(into writer: inout ByteWriter) {
        if let givenOptions { writer.write(Self.optionsMark, givenOptions) }
        writer.write(provider, token)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        var (ahead, options) = (reader, PushOptions())
        if try ahead.read(UInt32.self) == Self.optionsMark {
            options = try ahead.read()
            try ahead.expect(!options.isEmpty, "options of a push token")
            reader = ahead
        }
        self.init(
            provider: try reader.readCountedText(), token: try reader.readCountedText(),
            options: options)
    }
}

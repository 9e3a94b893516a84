public import Base
public import ChatTypes

/// Where an account's mailed codes and security notices go.
///
/// Whoever receives these codes can reset the password, so a stolen token must not be enough to
/// change this address. It is therefore kept apart from the profile's `email`. A new `email` is
/// copied here only if the caller has proof, such as the password.
public struct RecoveryAddress: Hashable, Sendable {
    /// How far the address is trusted.
    public enum Standing: UInt8, Hashable, Sendable, ByteCodable {
        /// The user has typed the address, so it may be somebody else's. It gets only confirmation
        /// codes.
        case entered = 0
        /// A server key or the operator has set the address, or it dates from before format 4.
        case vouched = 1
        /// The user has entered a code that was sent to the address. No other account can confirm
        /// the same address.
        case confirmed = 2
    }

    /// Empty for none. Unless it is confirmed, it may be any text.
    public var text: String
    public var standing: Standing
    /// A new address that waits for its confirmation, and then replaces the confirmed `text`. Empty
    /// for none.
    public var next = ""

    public init(_ text: String, _ standing: Standing) {
        self.text = text
        self.standing = standing
    }

    public var confirmed: EmailAddress? { standing == .confirmed ? EmailAddress(text) : nil }
    /// The address that the user can confirm.
    public var unconfirmed: EmailAddress? { EmailAddress(standing == .confirmed ? next : text) }
    /// The address that gets reset codes and notices by mail.
    public var recipient: EmailAddress? { standing == .entered ? nil : EmailAddress(text) }

    /// Whether this text is a spelling of the confirmed address.
    public func isConfirmed(_ other: String) -> Bool {
        confirmed.map { $0.comparedBytes == EmailAddress(other)?.comparedBytes } ?? false
    }
}

extension RecoveryAddress: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(text, standing, next) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (text, standing, next) = try reader.readFields()
    }
}

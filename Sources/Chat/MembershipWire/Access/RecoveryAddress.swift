public import Base
public import ChatTypes

/// Where an account's codes and notices go.
///
/// Whoever receives these codes can reset the password. So this address is kept apart from the
/// profile's `email`, and follows it only if the caller has proof.
public struct RecoveryAddress: Hashable, Sendable {
    public enum Standing: UInt8, Hashable, Sendable, ByteCodable {
        /// The user has typed it, so it may be a stranger's. It gets only confirmation codes.
        case entered = 0
        /// It comes from a server key, the operator, or a format before the fourth.
        case vouched = 1
        /// The user has shown a code that was sent to it. No other account can confirm it.
        case confirmed = 2
    }

    /// Empty for none. Unless it is confirmed, it may be any text.
    public var text: String
    public var standing: Standing
    /// The address that replaces a confirmed one once it is confirmed itself. Empty for none.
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

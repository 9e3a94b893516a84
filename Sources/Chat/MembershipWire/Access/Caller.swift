public import Base

/// Who asks for an `AccessChange`.
public enum Caller: Hashable, Sendable {
    /// The operator, a server key with the right `users`, or somebody who has a valid code for
    /// resetting the password.
    case trusted
    /// A user with a token. `isStrict` is false only in log entries from nodes of 0.9 and earlier,
    /// where fewer changes needed proof. Replaying such an entry must give its original result.
    case logIn(LogInID, PasswordProof?, isStrict: Bool)

    public static func user(_ logIn: LogInID, proof: PasswordProof? = nil) -> Caller {
        .logIn(logIn, proof, isStrict: true)
    }

    public var logIn: LogInID? { if case .logIn(let id, _, _) = self { id } else { nil } }
    public var proof: PasswordProof? {
        if case .logIn(_, let proof, _) = self { proof } else { nil }
    }
}

/// Says that the node has checked the caller's password against the hash that `mark` identifies.
/// The state machine checks the one-time code, because only the replicated log can make sure that a
/// code works once.
public struct PasswordProof: Hashable, Sendable {
    public var mark: PasswordMark
    public var code: OneTimeCode?

    public init(_ mark: PasswordMark, code: OneTimeCode? = nil) {
        self.mark = mark
        self.code = code
    }
}

/// What a user with a second factor gives beside the password.
public enum OneTimeCode: Hashable, Sendable {
    /// The digits of an authenticator app.
    case timed(UInt32)
    /// One of the recovery codes that stand in for a lost authenticator app.
    case recovery(hash: Bytes)
}

extension Caller: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .trusted: writer.write(tag: 0)
        case .logIn(let id, let proof, let isStrict): writer.write(tag: 1, id, proof, isStrict)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .trusted
        case 1: self = try reader.readCase(Self.logIn)
        case let tag: throw reader.unknown("caller", tag: tag)
        }
    }
}

extension PasswordProof: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(mark, code) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (mark, code) = try reader.readFields()
    }
}

extension OneTimeCode: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .timed(let digits): writer.write(tag: 0, digits)
        case .recovery(let hash): writer.write(tag: 1, hash)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .timed(try reader.read())
        case 1: self = .recovery(hash: try reader.readCounted())
        case let tag: throw reader.unknown("one-time code", tag: tag)
        }
    }
}

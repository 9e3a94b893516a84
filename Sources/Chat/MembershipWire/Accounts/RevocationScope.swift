public import Base

/// The accounts whose tokens a call may have revoked. The answer to a retry of the call waits until
/// all nodes know of the revocations in this scope, because the first attempt may have made one.
public enum RevocationScope: Hashable, Sendable {
    case partition(PartitionID)
    /// The call does not name the account, so it may be in any partition.
    case allPartitions

    public init(_ user: UserID) { self = .partition(.inAccounts(user)) }
}

extension RevocationScope: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .partition(let partition): writer.write(tag: 0, partition)
        case .allPartitions: writer.write(tag: 1)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .partition(try reader.read())
        case 1: self = .allPartitions
        case let tag: throw reader.unknown("scope of revocations", tag: tag)
        }
    }
}

extension MembershipAnswer {
    /// No `MembershipReply` has this tag. So a leader can recognise this answer by its first byte,
    /// among all the replies and answers that it sends.
    static let revokedAtTag: UInt8 = 250

    /// The log index of the revocation if `result` is an encoded `revokedAt`; nil for every other
    /// answer or reply.
    public static func revocation(in result: Bytes) -> LogIndex? {
        guard !result.isEmpty, result[0] == revokedAtTag else { return nil }
        let answer = Result { () throws(DecodeFailure) in try MembershipAnswer(decoding: result) }
        return if case .success(.revokedAt(let index)) = answer { index } else { nil }
    }
}

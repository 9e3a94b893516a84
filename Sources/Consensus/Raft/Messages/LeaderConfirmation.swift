public import Base

/// A follower's statement that it follows a leader in a term, which it sends with a query.
///
/// It says what the response to a heartbeat would say. It counts only for reads that had begun when
/// it was made, so it must never be kept for a later query.
public struct LeaderConfirmation: Hashable, Sendable {
    public let follower: RaftMember
    /// The term alone would not do. Suppose that n1 votes for n3 in term 5, its disk goes back
    /// unnoticed, and it votes for n2 in term 5. It then follows n2 and ignores n3's heartbeats,
    /// but its term would still let n3 answer without n2's writes.
    public let leader: RaftMember
    public let term: Term

    public init(follower: RaftMember, leader: RaftMember, term: Term) {
        self.follower = follower
        self.leader = leader
        self.term = term
    }
}

extension LeaderConfirmation: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(follower, leader, term.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        follower = try RaftMember(from: &reader)
        leader = try RaftMember(from: &reader)
        term = Term(try reader.read(UInt64.self))
    }
}

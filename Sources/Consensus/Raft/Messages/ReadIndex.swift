public import Base

/// A leader's answer to a follower that wants to serve reads from its own state (Ongaro's thesis,
/// §6.4). It counts only for reads that had begun when the follower asked.
public struct ReadIndex: Hashable, Sendable {
    /// The term alone would not do: see `LeaderConfirmation.leader`.
    public let leader: RaftMember
    /// The term of the entry at `index`. The index alone would not do, because after a recovery an
    /// old replica can have a longer log of a history that was lost.
    public let term: Term
    /// A committed entry. No write after it was acknowledged before the follower asked.
    public let index: LogIndex
    /// The time that the leader's own queries take as the present. It decides what has expired.
    public let time: WallTime

    public init(leader: RaftMember, term: Term, index: LogIndex, time: WallTime) {
        self.leader = leader
        self.term = term
        self.index = index
        self.time = time
    }
}

extension ReadIndex: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(leader, term.rawValue, index, time)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        leader = try RaftMember(from: &reader)
        term = Term(try reader.read(UInt64.self))
        index = try LogIndex(from: &reader)
        time = try WallTime(from: &reader)
    }
}

internal import Base
internal import MessageWire

/// The parts of a chat's state that only chats with threads, MLS commits or expiry have.
struct RareFields: Sendable {
    /// The chat's newest reply in any thread.
    var lastReply: LastReply?
    var commits = Commits()
    /// The lifetime of each expiring message that mentions somebody, by its `seq`. A flush keeps
    /// only those of messages that are pinned, or are still an unread mention of some member.
    var lifetimes = SortedMap<SequenceNumber, Lifetime>()

    init() {}
}

extension RareFields: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(lastReply, commits)
        writer.writeList(Array(lifetimes)) { $0.write($1.key, $1.value) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (lastReply, commits) = try reader.readFields()
        for _ in 0..<(try reader.read(UInt32.self)) {
            let (seq, lifetime): (SequenceNumber, Lifetime) = try reader.readFields()
            lifetimes[seq] = lifetime
        }
    }
}

extension ChatState {
    /// The rare fields, which take memory (`storedRare`) only from their first change on.
    var rare: RareFields {
        get { storedRare?.read { $0 } ?? RareFields() }
        _modify {
            var box: Boxed<RareFields> = storedRare.take() ?? Boxed(RareFields())
            defer { storedRare = box }
            yield &box.value
        }
    }

    /// Remembers when the message at `seq`, which mentions somebody, expires.
    mutating func recordLifetime(_ lifetime: Lifetime?, of seq: SequenceNumber, _ expiry: Expiry) {
        if let lifetime, expiry.end(of: lifetime) != nil { rare.lifetimes[seq] = lifetime }
    }

    mutating func keepLifetimes(of kept: Set<SequenceNumber>) {
        guard let all = storedRare?.read({ $0.lifetimes }), !all.isEmpty else { return }
        rare.lifetimes = SortedMap()
        for (seq, lifetime) in all where kept.contains(seq) { rare.lifetimes[seq] = lifetime }
    }
}

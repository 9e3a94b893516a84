internal import Base

/// Where a chat's entries begin to show header digests (`EntryDigest`).
///
/// Devices have stored the digests of the entries from before format 8, and would take other
/// values for a restore. So those entries keep showing the chain. A chat gets its boundary with its
/// first command in format 8. An entry's time could not replace it, because an import adds entries
/// with old times.
struct DigestBoundary: Sendable {
    /// The last entry that shows the chain; 0 in a chat that was created in format 8 or later.
    let lastChained: SequenceNumber
}

extension DigestBoundary: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.writeVarint(lastChained.rawValue) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        lastChained = SequenceNumber(try reader.readVarint())
    }
}

extension DigestBoundary? {
    /// Whether the entry at `seq` shows the chain. Without a boundary, all entries do.
    @inline(__always) func showsChain(at seq: SequenceNumber) -> Bool {
        guard let boundary = self else { return true }
        return seq <= boundary.lastChained
    }
}

internal import Base
internal import MessageWire

/// A chunk of a history file, that is, consecutive entries of one chat, converted to their form in
/// memory. The file does not store each entry's `ord`, the number of messages up to it, or its
/// digest. So both are calculated here. Messages with only a text are copied, and only the other
/// entries are decoded.
struct UnpackedChunk {
    private struct Place {
        let ord: UInt64
        let digest: UInt64
        let content: Range<Int>
    }

    /// The `seq` of the first entry.
    private var first: UInt64 = 0
    private var places: [Place] = []
    private var contents = Bytes()

    /// An empty chunk.
    init() {}

    init(_ chunk: EntryChunk, boundary: DigestBoundary?) throws(DecodeFailure) {
        var scanner = try ChunkScanner(chunk)
        var writer = ByteWriter(reserving: chunk.bytes.count + 40 * (chunk.count + 1))
        var (ord, digest) = (scanner.ordBefore, scanner.digestBefore)
        places.reserveCapacity(chunk.count)
        while try scanner.advance() {
            let (start, seq) = (writer.count, scanner.seq)
            scanner.writeContent(into: &writer)
            let isChained = boundary.showsChain(at: seq)
            let plain: UInt64? = writer.withUnsafeBytes {
                let content = UnsafeRawBufferPointer(rebasing: $0[start...])
                if isChained {
                    return EntryDigest.digest(
                        ofPlain: content, at: seq, ord: ord &+ 1, after: digest)
                }
                guard ChatEntry.plainMessage(in: content)?.end == content.count else { return nil }
                return EntryDigest.headerDigest(of: content, at: seq)
            }
            if let plain {
                (ord, digest) = (ord &+ 1, plain)
            } else {
                // Decoding also checks the bytes, on which `headerDigest` and all readers rely.
                let entry = try scanner.entry()
                if entry.kind == .message { ord &+= 1 }
                if isChained {
                    digest = EntryDigest.digest(of: entry, at: seq, ord: ord, after: digest)
                } else {
                    digest = writer.withUnsafeBytes {
                        EntryDigest.headerDigest(
                            of: UnsafeRawBufferPointer(rebasing: $0[start...]), at: seq)
                    }
                }
            }
            places.append(Place(ord: ord, digest: digest, content: start..<writer.count))
        }
        (first, contents) = (chunk.first.rawValue, writer.take())
    }

    var isEmpty: Bool { places.isEmpty }

    func contains(_ seq: SequenceNumber) -> Bool { seq.rawValue &- first < places.count }

    /// - Precondition: `contains(seq)`.
    func entry(at seq: SequenceNumber) -> EncodedEntry {
        let place = places[Int(seq.rawValue - first)]
        return EncodedEntry(
            seq: seq, ord: place.ord, digest: place.digest, content: contents.slice(place.content))
    }
}

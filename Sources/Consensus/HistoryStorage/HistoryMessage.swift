public import Base

/// A question or an answer between two replicas about their history files (runs) and attachment
/// parts.
public struct HistoryMessage: Hashable, Sendable {
    public enum Content: Hashable, Sendable {
        /// Which history file has the entries of this flush?
        case wantRun(flush: UInt64)
        /// The answer to `wantRun`: the file's name and size.
        case run(Run)
        case wantPiece(RunName, offset: Int, count: Int)
        case piece(RunName, offset: Int, Bytes)
        /// Asks for the block of a history file that has this entry, or for an attachment part.
        case wantChunks(FlushedPlace)
        /// The answer to `wantChunks`: an encoded list of `EntryChunk`, each a few entries of one
        /// chat.
        case chunks(Bytes)
        /// The replica has no intact copy of what was asked for.
        case nothing
        /// The part's attachment was deleted or has expired.
        case gone
        /// Users search the group's messages, so the receivers should write search indexes for
        /// their history files. This message has no answer.
        case searched
        /// The answering replica lacks these flushes too, and has asked all others for them in
        /// vain. In an answer about an attachment part, the range has only that part's flush.
        case lost(ClosedRange<UInt64>)
        /// A copy of this history file has arrived damaged, so the receivers verify theirs. It has
        /// no answer.
        case suspect(RunName)
        /// A node without a replica has these files, and wants to remove them.
        case offer([HistoryFile])
        /// The leader's answer to `offer`, which says which files may be removed.
        case offerReply(OfferReply)
        /// The answering replica, whose newest flush is `atFlush`, needs no file of the attachment
        /// part: the part is in the S3 bucket, or was removed. Unlike with `gone`, a later flush
        /// may bring the part back to the disks.
        case unneeded(atFlush: UInt64)
        /// Like `wantRun`, but a damaged history file will do if no intact one covers the flush.
        case wantAnyRun(flush: UInt64)
        /// Like `wantPiece`, but also of a damaged history file. The replica that asks checks each
        /// block.
        case wantAnyPiece(RunName, offset: Int, count: Int)

        var acceptsDamage: Bool {
            if case .wantAnyRun = self { return true }
            if case .wantAnyPiece = self { return true }
            return false
        }
    }

    public static let pieceBytesMaximum = 1 << 20
    static let offeredFilesMaximum = 256

    /// Identifies the task of the replica that asks. The answer repeats it.
    public let job: HistoryJob
    public let content: Content

    public init(job: HistoryJob, _ content: Content) {
        self.job = job
        self.content = content
    }
}

extension HistoryMessage: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(job.rawValue)
        switch content {
        case .wantRun(let flush), .wantAnyRun(let flush):
            writer.write(UInt8(content.acceptsDamage ? 15 : 0))
            writer.write(flush)
        case .run(let run):
            writer.write(UInt8(1))
            writer.write(run.name)
            writer.writeVarint(count: run.bytes)
        case .wantPiece(let name, let offset, let count),
            .wantAnyPiece(let name, let offset, let count):
            writer.write(UInt8(content.acceptsDamage ? 16 : 2))
            writer.write(name)
            writer.writeVarint(count: offset)
            writer.writeVarint(count: count)
        case .piece(let name, let offset, let bytes):
            writer.write(UInt8(3))
            writer.write(name)
            writer.writeVarint(count: offset)
            writer.writeCounted(bytes)
        case .wantChunks(let place):
            if let part = place.part { return writer.write(tag: 7, part) }
            writer.write(UInt8(4))
            writer.write(place.chat)
            writer.write(place.seq)
            writer.write(place.flush)
        case .chunks(let bytes):
            writer.write(UInt8(5))
            writer.writeCounted(bytes)
        case .nothing: writer.write(UInt8(6))
        case .gone: writer.write(UInt8(8))
        case .searched: writer.write(UInt8(9))
        case .lost(let flushes): writer.write(tag: 10, flushes.lowerBound, flushes.upperBound)
        case .suspect(let name): writer.write(tag: 11, name)
        case .offer(let files):
            writer.write(UInt8(12))
            writer.writeList(files) { $0.write($1) }
        case .offerReply(let reply): writer.write(tag: 13, reply)
        case .unneeded(let flush): writer.write(tag: 14, flush)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        job = HistoryJob(try reader.read())
        content =
            switch try reader.read(UInt8.self) {
            case 0: .wantRun(flush: try reader.read())
            case 1: .run(Run(try reader.read(), bytes: try reader.readSize()))
            case 2:
                .wantPiece(
                    try reader.read(), offset: try reader.readSize(),
                    count: try reader.readSize(upTo: Self.pieceBytesMaximum))
            case 3:
                .piece(try reader.read(), offset: try reader.readSize(), try reader.readCounted())
            case 4:
                .wantChunks(
                    FlushedPlace(
                        chat: try reader.read(), seq: try reader.read(), flush: try reader.read()))
            case 5: .chunks(try reader.readCounted())
            case 6: .nothing
            case 7: .wantChunks(FlushedPlace(try reader.read(AttachmentPart.self)))
            case 8: .gone
            case 9: .searched
            case 10: .lost(try reader.readFlushRange())
            case 11: .suspect(try reader.read())
            case 12: .offer(try reader.readOfferedFiles())
            case 13: .offerReply(try reader.read())
            case 14: .unneeded(atFlush: try reader.read())
            case 15: .wantAnyRun(flush: try reader.read())
            case 16:
                .wantAnyPiece(
                    try reader.read(), offset: try reader.readSize(),
                    count: try reader.readSize(upTo: Self.pieceBytesMaximum))
            case let tag: throw reader.unknown("message about runs", tag: tag)
            }
    }
}

extension ByteReader {
    fileprivate mutating func readFlushRange() throws(DecodeFailure) -> ClosedRange<UInt64> {
        let (first, last): (UInt64, UInt64) = try readFields()
        try expect(first <= last && last < 1 << 62, "flushes \(first) to \(last)")
        return first...last
    }

    fileprivate mutating func readSize(upTo maximum: Int = 1 << 50) throws(DecodeFailure) -> Int {
        let size = try readVarint()
        try expect(size <= maximum, "a size of \(size)")
        return Int(size)
    }
}

extension AttachmentPart {
    /// The part's bytes in another replica's answer; nil unless they are intact.
    func bytes(inChunks answer: Bytes) -> Bytes? {
        let bytes = ChunkReading(place: FlushedPlace(self)).chunks(in: answer)?.first?.bytes
        return bytes.flatMap { matches($0) ? $0 : nil }
    }
}

/// Reads the block of a history file that has the entry at `place`, for another replica.
struct ChunkReading: HistoryReading {
    let place: FlushedPlace

    /// The result if the entries cannot be read.
    var refusal: Bytes { Bytes() }

    func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes {
        var writer = ByteWriter()
        writer.writeList(try load(place)) { writer, chunk in
            writer.write(chunk.chat)
            writer.write(chunk.first)
            writer.writeVarint(count: chunk.count)
            writer.writeCounted(chunk.bytes)
        }
        return writer.take()
    }

    /// Decodes the result of `run`. Nil unless one of the chunks contains the entry at `place`.
    func chunks(in bytes: Bytes) -> [EntryChunk]? {
        var reader = ByteReader(bytes.detached())
        do throws(DecodeFailure) {
            let chunks = try reader.readList { (reader) throws(DecodeFailure) in
                EntryChunk(
                    chat: try reader.read(), first: try reader.read(),
                    count: try reader.readChunkCount(), previousFlush: 0,
                    bytes: try reader.readCounted())
            }
            return chunks.contains { $0.chat == place.chat && $0.contains(place.seq) }
                ? chunks : nil
        } catch {
            // The caller asks another replica.
            return nil
        }
    }
}

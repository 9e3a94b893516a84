internal import Base

/// The attachments that a group stores.
struct AttachmentTable: Sendable {
    struct Record: Sendable {
        let upload: Upload
        var parts: [AttachmentPart] = []
        var claims: [(place: AttachmentPlace, time: WallTime)] = []

        var storedBytes: Int { parts.last?.range.upperBound ?? 0 }
        var isComplete: Bool { storedBytes == upload.bytesCount }

        /// Returns false if there are too many.
        @discardableResult
        mutating func claim(for place: AttachmentPlace, at time: WallTime) -> Bool {
            claims.removeAll { $0.place == place }
            guard claims.count < AttachmentClaim.countMaximum else { return false }
            claims.append((place, time))
            return true
        }
    }

    /// An attachment counts this much at least, and so do its parts after the first few. So a
    /// quota also limits memory and files.
    static let smallBytes = 64 << 10
    private static let smallPartsMaximum = 16
    /// What a part counts in a seal besides its bytes: each is a file to write.
    private static let partOverheadBytes = 16 << 10

    private(set) var records = BucketedMap<AttachmentID, Record>()
    /// The bytes of the parts that are no files yet.
    private(set) var unwritten = SortedMap<AttachmentPart, Bytes>()
    /// Sealed parts of the attachments that have ended since the last seal.
    private(set) var removed: [AttachmentPart] = []
    private var usage = BucketedMap<UserID, UInt64>()
    private(set) var storedBytes = 0
    private(set) var openBytes = 0

    init() {}

    var isEmpty: Bool { records.isEmpty && removed.isEmpty }

    /// - Parameter seal: the next one.
    mutating func carryOut(
        _ command: AttachmentCommand, in group: ReplicaGroupID, seal: UInt64, at time: WallTime
    ) -> MessageReply {
        switch command {
        case .create(let id, let upload, let quotaBytes):
            if let known = records[id] {
                return known.upload == upload ? .marked : .refused(.notAllowed)
            }
            guard (usage[upload.owner] ?? 0) + Self.charge(for: upload) <= quotaBytes else {
                return .refused(.quotaExceeded)
            }
            insert(Record(upload: upload, claims: [(.upload, time)]), as: id)
        case .append(let id, let user, let offset, let bytes, let chunkEnd):
            guard let record = records[id], record.upload.owner == user else {
                return .refused(.attachmentMissing)
            }
            guard offset == record.storedBytes, !bytes.isEmpty else {
                return .stored(bytesCount: UInt64(record.storedBytes))
            }
            if let refusal = Self.refusal(of: bytes, upTo: chunkEnd, for: record) {
                return .refused(refusal)
            }
            let part = AttachmentPart(
                group: group, seal: seal, attachment: id, offset: UInt32(offset),
                bytesCount: UInt32(bytes.count), hash: XXH64.hash(bytes))
            add(part, bytes, at: time)
            return .stored(bytesCount: UInt64(part.range.upperBound))
        case .claim(let claim):
            guard records[claim.attachment]?.isComplete == true else {
                return .refused(.attachmentMissing)
            }
            let fits = records.update(claim.attachment) { $0.claim(for: claim.place, at: time) }
            if fits == false { return .refused(.tooManyClaims) }
        case .release(let claims, let end):
            for claim in claims {
                let isUnclaimed = records.update(claim.attachment) { record in
                    record.claims.removeAll { $0.place == claim.place && $0.time < end }
                    return record.claims.isEmpty
                }
                if isUnclaimed == true { remove(claim.attachment, seal: seal) }
            }
        }
        return .marked
    }

    private static func refusal(
        of bytes: Bytes, upTo chunkEnd: UInt64, for record: Record
    ) -> MessageRefusal? {
        let (end, size) = (record.storedBytes + bytes.count, Int(record.upload.bytesCount))
        guard end <= size, chunkEnd <= size, bytes.count <= AttachmentPart.bytesMaximum else {
            return .chunkTooLong
        }
        let isSmall = bytes.count < smallBytes && end < size
        return isSmall && record.parts.count >= smallPartsMaximum ? .chunkTooShort : nil
    }

    private static func charge(for upload: Upload) -> UInt64 {
        UInt64(max(Int(upload.bytesCount), smallBytes))
    }

    private mutating func insert(_ record: Record, as id: AttachmentID) {
        records[id] = record
        usage[record.upload.owner] =
            (usage[record.upload.owner] ?? 0) + Self.charge(for: record.upload)
        storedBytes += record.storedBytes
    }

    private mutating func add(_ part: AttachmentPart, _ bytes: Bytes, at time: WallTime) {
        records.update(part.attachment) {
            $0.parts.append(part)
            $0.claim(for: .upload, at: time)
        }
        storedBytes += bytes.count
        hold(bytes, of: part)
    }

    private mutating func hold(_ bytes: Bytes, of part: AttachmentPart) {
        unwritten[part] = bytes
        openBytes += bytes.count + Self.partOverheadBytes
    }

    private mutating func remove(_ id: AttachmentID, seal: UInt64) {
        guard let record = records[id] else { return }
        records[id] = nil
        let left = (usage[record.upload.owner] ?? 0) - Self.charge(for: record.upload)
        usage[record.upload.owner] = left > 0 ? left : nil
        storedBytes -= record.storedBytes
        for part in record.parts {
            if part.seal < seal {
                removed.append(part)
            } else {
                unwritten[part] = nil
                openBytes -= part.range.count + Self.partOverheadBytes
            }
        }
    }

    mutating func removeAll(of owner: UserID, seal: UInt64) {
        guard usage[owner] != nil else { return }
        var own: [AttachmentID] = []
        records.visitAll { id, record in if record.upload.owner == owner { own.append(id) } }
        for id in own { remove(id, seal: seal) }
    }

    // MARK: Seals

    /// Returns the parts that the seal adds and removes.
    mutating func seal(_ number: UInt64) -> SealChanges {
        var changes = SealChanges()
        changes.addedParts = unwritten.filter { $0.key.seal == number }.map { ($0.key, $0.value) }
        changes.removedParts = removed
        (removed, openBytes) = ([], 0)
        return changes
    }

    mutating func sealWasWritten(_ number: UInt64) {
        unwritten.removePrefix { part, _ in part.seal <= number }
    }

    /// Ascending.
    func parts(through seal: UInt64) -> [AttachmentPart] {
        var parts: [AttachmentPart] = []
        records.visitAll { _, record in parts += record.parts.lazy.filter { $0.seal <= seal } }
        return parts.sorted()
    }

    // MARK: Bytes

    /// Only parts after `seal` are written with their bytes.
    func encode(sealedThrough seal: UInt64, into writer: inout ByteWriter) {
        writer.writeVarint(count: records.count)
        records.visitAll { id, record in
            writer.write(id, record.upload)
            writer.writeList(record.claims) { $0.write($1.place, $1.time) }
            writer.write(list: record.parts)
            for part in record.parts where part.seal > seal {
                guard let bytes = unwritten[part] else { unreachable("\(part) has no bytes") }
                writer.writeRaw(bytes)
            }
        }
        writer.write(list: removed)
    }

    init(sealedThrough seal: UInt64, from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.readVarintCount()) {
            let id: AttachmentID = try reader.read()
            var record = Record(upload: try reader.read())
            record.claims = try reader.readList { (reader) throws(DecodeFailure) in
                (try reader.read(AttachmentPlace.self), try reader.read(WallTime.self))
            }
            for part in try reader.readList() as [AttachmentPart] {
                try reader.expect(
                    part.attachment == id && part.offset == record.storedBytes
                        && part.range.upperBound <= record.upload.bytesCount
                        && part.seal <= seal + 1, "the parts of \(id)")
                record.parts.append(part)
                guard part.seal > seal else { continue }
                let bytes = try reader.readRaw(part.range.count)
                try reader.expect(part.matches(bytes), "the bytes of \(id)")
                hold(bytes, of: part)
            }
            try reader.expect(records[id] == nil, "\(id) twice")
            insert(record, as: id)
        }
        removed = try reader.readList()
    }
}

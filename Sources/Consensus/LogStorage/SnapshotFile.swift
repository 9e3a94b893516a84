public import Base

/// The file of one group's snapshot: a header with a checksum, then the encoded state (the body).
///
///    20  group  24  cluster  32  index  40  term  48  body's length  56  body's CRC-32C
///    60  configuration
///
/// The numbers are byte offsets. The first 20 bytes are a `FileHeader`.
public struct SnapshotFile: Hashable, Sendable {
    /// The oldest format that can express the body.
    public let format: ClusterFormat
    /// A hash of the cluster's name.
    public let cluster: UInt64
    public let group: ReplicaGroupID
    /// The last entry that the state contains.
    public let index: LogIndex
    public let term: Term
    /// The group's configuration as of `index`, as `Raft` encodes it.
    public let configuration: Bytes
    /// The encoded state, in the pieces in which it was produced.
    public let body: [Bytes]
    private let bodyChecksum: UInt32

    static let magic: UInt64 = 0x0A50_4E53_4B4F_4F52  // "ROOKSNP\n"

    /// - Parameter bodyChecksum: the CRC-32C of `body`. If it is nil, the initializer computes it.
    public init(
        format: ClusterFormat = .first, cluster: UInt64, group: ReplicaGroupID, index: LogIndex,
        term: Term, configuration: Bytes, body: [Bytes], bodyChecksum: UInt32? = nil
    ) {
        self.format = format
        self.cluster = cluster
        self.group = group
        self.index = index
        self.term = term
        self.configuration = configuration
        self.body = body
        self.bodyChecksum = bodyChecksum ?? body.reduce(0) { CRC32C.checksum(of: $1, after: $0) }
    }

    public var bodyBytes: Int { body.reduce(0) { $0 + $1.count } }

    // MARK: Names

    public var name: FileName { Self.name(group: group, index: index) }

    /// `snapshot-<group>-<index>`, in decimal digits.
    public static func name(group: ReplicaGroupID, index: LogIndex) -> FileName {
        FileName(made: "snapshot-\(group.digits)-\(index.digits)")
    }

    /// The group and index in a snapshot's name; nil for all other files, unfinished ones included.
    public static func identify(_ name: FileName) -> (group: ReplicaGroupID, index: LogIndex)? {
        guard name.text.hasPrefix("snapshot-") else { return nil }
        let parts = name.text.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count == 3,
            let group = ReplicaGroupID(digits: String(parts[1])),
            let index = LogIndex(digits: String(parts[2]))
        else { return nil }
        return (group, index)
    }

    private static let unfinishedSuffix = ".unfinished"

    /// Files that a crash left behind: unfinished ones, and each snapshot that is not its group's
    /// current one according to the write-ahead log, from which `groups` was recovered.
    public static func leftovers(
        among names: [FileName], groups: SortedMap<ReplicaGroupID, RecoveredGroup>
    ) -> [FileName] {
        names.filter { name in
            if let (group, _) = identify(name) { return groups[group]?.snapshot?.file != name }
            return name.text.hasPrefix("snapshot-") && name.text.hasSuffix(unfinishedSuffix)
        }
    }

    // MARK: Saving

    /// Writes the file under a temporary name, syncs it, and renames it.
    ///
    /// The write-ahead log may refer to the snapshot only after the shell has reported `token`,
    /// which says that these directives are done.
    public func save(reporting token: StorageToken, into directives: inout [StorageDirective]) {
        let unfinished = FileName(made: name.text + Self.unfinishedSuffix)
        directives.append(.create(unfinished, zeroFilledBytes: 0))
        var offset = 0
        for piece in [header()] + body where !piece.isEmpty {
            directives.append(.write(unfinished, offset: offset, piece))
            offset += piece.count
        }
        directives.append(.synchronize(unfinished))
        directives.append(.rename(unfinished, to: name))
        directives.append(.synchronizeDirectory)
        directives.append(.complete(token))
    }

    /// Removes what is there of a file that could not be saved.
    public func abandon(into directives: inout [StorageDirective]) {
        directives.append(.remove(FileName(made: name.text + Self.unfinishedSuffix)))
        directives.append(.synchronizeDirectory)
    }

    /// The whole file in one piece.
    public func encode() -> Bytes {
        var writer = ByteWriter(reserving: bodyBytes + 128)
        writer.writeRaw(header())
        for piece in body { writer.writeRaw(piece) }
        return writer.take()
    }

    private func header() -> Bytes {
        var writer = ByteWriter(reserving: 128)
        FileHeader.begin(magic: Self.magic, format: format, into: &writer)
        writer.write(group.rawValue)
        writer.write(cluster)
        writer.write(index.rawValue)
        writer.write(term.rawValue)
        writer.write(UInt64(bodyBytes))
        writer.write(bodyChecksum)
        writer.writeCounted(configuration)
        _ = FileHeader.finish(from: 0, in: &writer)
        return writer.take()
    }

    // MARK: Reading

    /// The snapshot in the bytes of `file`; its body shares their storage.
    ///
    /// - Parameter cluster: snapshots of other clusters are refused.
    public static func decode(
        _ bytes: Bytes, file: FileName, cluster: UInt64,
        formats: ClosedRange<ClusterFormat> = ClusterFormat.supported
    ) throws(LogStorageFailure) -> SnapshotFile {
        let header: FileHeader
        do throws(DecodeFailure) {
            header = try FileHeader(of: bytes, magic: magic)
        } catch {
            throw .damagedSnapshot(file: file, what: "\(error)")
        }
        let format = try header.format(of: file, among: formats)
        let snapshot: SnapshotFile
        do throws(DecodeFailure) {
            snapshot = try read(bytes, headerBytes: header.bytes, format)
        } catch {
            throw .damagedSnapshot(file: file, what: "\(error)")
        }
        guard snapshot.cluster == cluster else {
            throw .otherCluster(file: file, found: snapshot.cluster, expected: cluster)
        }
        if let (group, index) = identify(file) {
            guard group == snapshot.group, index == snapshot.index else {
                throw .damagedSnapshot(file: file, what: "it contains \(snapshot.name)")
            }
        }
        return snapshot
    }

    private static func read(
        _ bytes: Bytes, headerBytes: Int, _ format: ClusterFormat
    ) throws(DecodeFailure) -> SnapshotFile {
        var reader = ByteReader(bytes)
        _ = try reader.readRaw(FileHeader.bytesMinimum)
        let group = ReplicaGroupID(try reader.read())
        let cluster: UInt64 = try reader.read()
        let index = LogIndex(try reader.read())
        let term = Term(try reader.read())
        let bodyBytes: UInt64 = try reader.read()
        let bodyChecksum: UInt32 = try reader.read()
        let configuration = try reader.readCounted().detached()
        guard reader.offset == headerBytes else {
            throw .invalid(what: "header of \(headerBytes) bytes", offset: reader.offset)
        }
        let body = bytes.suffix(from: headerBytes)
        guard UInt64(body.count) == bodyBytes else {
            throw .invalid(what: "\(body.count) of \(bodyBytes) bytes", offset: headerBytes)
        }
        guard CRC32C.checksum(of: body) == bodyChecksum else {
            throw .invalid(what: "a body with a wrong checksum", offset: headerBytes)
        }
        return SnapshotFile(
            format: format, cluster: cluster, group: group, index: index, term: term,
            configuration: configuration, body: [body], bodyChecksum: bodyChecksum)
    }
}

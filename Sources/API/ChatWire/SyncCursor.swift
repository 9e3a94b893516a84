public import Base

/// Which changes a device knows: a log index for each message group (`groups`), and the number of
/// changes of the user's chat list (`stream`). A missing group counts as 0, so an empty cursor
/// means a full sync.
///
/// For clients it is an opaque base64url text, which they return unchanged. The encoding has two
/// versions. Version 2 adds the timeline of each index, and is used if any timeline is known. It
/// writes its numbers as varints, so it is not longer than version 1.
public struct SyncCursor: Hashable, Sendable {
    public struct GroupPosition: Hashable, Sendable {
        public let group: ReplicaGroupID
        public let index: LogIndex
        /// The timeline of the index. In any other timeline of the group, the index means nothing.
        public let timeline: TimelineID

        public init(group: ReplicaGroupID, index: LogIndex, timeline: TimelineID = .unnamed) {
            self.timeline = timeline
            self.group = group
            self.index = index
        }
    }

    /// The progress of a sync whose chat list takes several pages. Until the last page, the
    /// cursor's own `groups` and `stream` keep their values from before the sync. The fields of the
    /// same names here replace them when the sync is complete.
    public struct Unfinished: Hashable, Sendable {
        public var groups: [GroupPosition]
        public var stream: UInt64
        /// The time of the last activity in `chat`, by which the list is ordered.
        public var time: WallTime
        /// The last chat of the previous page.
        public var chat: ChatID

        public init(groups: [GroupPosition], stream: UInt64, time: WallTime, chat: ChatID) {
            self.groups = groups
            self.stream = stream
            self.time = time
            self.chat = chat
        }
    }

    /// Ascending by group.
    public var groups: [GroupPosition] = []
    /// How many changes of the user's chat list the device knows.
    public var stream: UInt64 = 0
    public var unfinished: Unfinished?

    private enum Version: UInt8, ByteCodable { case indexes = 1, timelines = 2 }

    /// Longer texts are no cursors.
    private static let textBytesMaximum = 64 << 10

    public init() {}

    public init(groups: [GroupPosition], stream: UInt64 = 0) {
        self.groups = groups.sorted { $0.group < $1.group }
        self.stream = stream
    }

    /// The index in the log of `group`, or `zero`.
    public func index(of group: ReplicaGroupID) -> LogIndex {
        groups.first { $0.group == group }?.index ?? .zero
    }

    /// The cursor as text for clients.
    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 64 + 12 * groups.count)
        let all = groups + (unfinished?.groups ?? [])
        let version: Version = all.allSatisfy { $0.timeline == .unnamed } ? .indexes : .timelines
        writer.write(version)
        Self.write(groups, stream, as: version, into: &writer)
        writer.writeOptional(unfinished) { writer, unfinished in
            Self.write(unfinished.groups, unfinished.stream, as: version, into: &writer)
            writer.write(unfinished.time.milliseconds)
            writer.write(unfinished.chat.rawValue)
        }
        writer.write(writer.withUnsafeBytes { CRC32C.checksum(of: $0) })
        return Base64.encode(writer.take(), as: .urlSafe)
    }

    /// Nil for a text that `encoded()` did not return.
    public init?(decoding text: Bytes) {
        guard text.count <= Self.textBytesMaximum, let bytes = Base64.decode(text, as: .urlSafe),
            bytes.count > 4
        else { return nil }
        // The last four bytes are a checksum.
        let body = bytes.slice(0..<bytes.count - 4)
        var reader = ByteReader(body)
        var trailer = ByteReader(bytes.suffix(from: body.count))
        do throws(DecodeFailure) {
            guard try trailer.read(UInt32.self) == CRC32C.checksum(of: body) else { return nil }
            let version: Version = try reader.read()
            (groups, stream) = try Self.read(version, from: &reader)
            unfinished = try reader.readOptional { reader throws(DecodeFailure) in
                let (groups, stream) = try Self.read(version, from: &reader)
                return Unfinished(
                    groups: groups, stream: stream,
                    time: WallTime(milliseconds: try reader.read()), chat: ChatID(try reader.read())
                )
            }
            try reader.expectEnd()
        } catch {
            return nil
        }
    }

    private static func write(
        _ groups: [GroupPosition], _ stream: UInt64, as version: Version,
        into writer: inout ByteWriter
    ) {
        writer.writeList(groups) { writer, position in
            guard version == .timelines else {
                return writer.write(position.group.rawValue, position.index)
            }
            writer.writeVarint(UInt64(position.group.rawValue))
            writer.writeVarint(position.index.rawValue)
            writer.write(position.timeline)
        }
        writer.write(stream)
    }

    private static func read(
        _ version: Version, from reader: inout ByteReader
    ) throws(DecodeFailure) -> ([GroupPosition], UInt64) {
        let groups = try reader.readList { reader throws(DecodeFailure) in
            guard version == .timelines else {
                return GroupPosition(
                    group: ReplicaGroupID(try reader.read()), index: LogIndex(try reader.read()))
            }
            let group = try reader.readVarint()
            try reader.expect(group <= UInt32.max, "group \(group)")
            return GroupPosition(
                group: ReplicaGroupID(UInt32(group)),
                index: LogIndex(try reader.readVarint()), timeline: try reader.read())
        }
        return (groups, try reader.read())
    }
}

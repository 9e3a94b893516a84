public import Base
internal import ChatTypes

/// The hashes of a chat's entries. Both kinds are stored, by replicas or by devices, so their bytes
/// never change.
///
/// - The *chain* is a running hash of the chat's log, contents included. Replicas compare it.
/// - The *header digest* covers no content. Clients get it since format 8, because the chain would
///   confirm a guess at a deleted text.
///
/// An entry's `ord` is the number of messages up to and including it.
public enum EntryDigest {
    /// The size of what the chain hashes for each entry.
    static let headerBytes = 65

    /// The header digest: a hash of the entry's position, time, sender, kind and client id. An
    /// entry that takes the place of a lost one has another time, so clients notice a restore.
    ///
    /// Each replica calculates it for each entry, so it hashes whole words, which takes a third of
    /// the work for the chain's 65 bytes.
    ///
    /// - Parameter content: what `ChatEntry.encodeContent` writes.
    public static func headerDigest(
        of content: UnsafeRawBufferPointer, at seq: SequenceNumber
    ) -> UInt64 {
        let id = ChatEntry.hasClientID(content) ? ChatEntry.clientID(in: content) : nil
        return headerDigest(
            at: seq, time: ChatEntry.time(in: content), from: ChatEntry.sender(in: content),
            kind: content[ChatEntry.kindOffset], id: id)
    }

    /// The header digest of a decoded entry.
    public static func headerDigest(of entry: ChatEntry) -> UInt64 {
        headerDigest(
            at: entry.seq, time: entry.time, from: entry.from, kind: entry.kind.rawValue,
            id: entry.clientID)
    }

    @inline(__always)
    private static func headerDigest(
        at seq: SequenceNumber, time: WallTime, from: UserID, kind: UInt8, id: ClientMessageID?
    ) -> UInt64 {
        // An imported entry's id may be a hash of its text. Such an id has exactly the entry's
        // time, so that test finds it without decoding the entry. Leaving out a client's id that
        // happens to have this time does no harm, because the time still reveals a restore.
        let covered: ClientMessageID? = id?.time == time ? nil : id
        var hash = XXH64.hash(covered?.low ?? 0, seed: covered?.high ?? 0)
        hash = XXH64.hash(UInt64(bitPattern: time.milliseconds), seed: hash ^ from.rawValue)
        return XXH64.hash(seq.rawValue, seed: hash ^ UInt64(kind))
    }

    /// The chain at `entry`.
    ///
    /// - Parameter previous: the chain at the entry before, or 0.
    public static func digest(of entry: ChatEntry, after previous: UInt64) -> UInt64 {
        digest(of: entry, at: entry.seq, ord: entry.ord, after: previous)
    }

    /// The chain at an entry whose own `seq` and `ord` are not set yet.
    public static func digest(
        of entry: borrowing ChatEntry, at seq: SequenceNumber, ord: UInt64, after previous: UInt64
    ) -> UInt64 {
        let target = entry.details.isEmpty ? 0 : entry.amendment?.target.rawValue ?? 0
        let fields = Fields(
            time: entry.time, from: entry.from, kind: entry.kind, id: entry.clientID,
            target: target, body: bodyHash(of: entry))
        return digest(of: fields, at: seq, ord: ord, after: previous)
    }

    /// The chain at an encoded entry, without decoding it. `content` may be any bytes; the result
    /// is nil unless they are a message with only a text.
    public static func digest(
        ofPlain content: UnsafeRawBufferPointer, at seq: SequenceNumber, ord: UInt64,
        after previous: UInt64
    ) -> UInt64? {
        guard let (text, end) = ChatEntry.plainMessage(in: content), end == content.count else {
            return nil
        }
        let (time, from) = (ChatEntry.time(in: content), ChatEntry.sender(in: content))
        let body = XXH64.hash(UnsafeRawBufferPointer(rebasing: content[text]))
        let id = ChatEntry.clientID(in: content)
        let fields = Fields(time: time, from: from, kind: .message, id: id, target: 0, body: body)
        return digest(of: fields, at: seq, ord: ord, after: previous)
    }

    /// The fields of an entry that go into the chain, besides its position.
    public struct Fields {
        public let time: WallTime
        public let from: UserID
        public let kind: ChatEntry.Kind
        public let id: ClientMessageID?
        /// The `seq` of the message that an edit, a deletion, a reaction or a pin refers to;
        /// otherwise 0.
        public let target: UInt64
        /// The hash of the entry's content, as `bodyHash` calculates it.
        public let body: UInt64

        public init(
            time: WallTime, from: UserID, kind: ChatEntry.Kind, id: ClientMessageID?,
            target: UInt64, body: UInt64
        ) {
            self.time = time
            self.from = from
            self.kind = kind
            self.id = id
            self.target = target
            self.body = body
        }
    }

    public static func digest(
        of fields: Fields, at seq: SequenceNumber, ord: UInt64, after previous: UInt64
    ) -> UInt64 {
        let (time, from, kind, id) = (fields.time, fields.from, fields.kind, fields.id)
        let (target, body) = (fields.target, fields.body)
        return withUnsafeTemporaryAllocation(byteCount: headerBytes, alignment: 8) { header in
            header.storeBytes(of: seq.rawValue.bigEndian, toByteOffset: 0, as: UInt64.self)
            header.storeBytes(of: ord.bigEndian, toByteOffset: 8, as: UInt64.self)
            header.storeBytes(of: time.milliseconds.bigEndian, toByteOffset: 16, as: Int64.self)
            header.storeBytes(of: from.rawValue.bigEndian, toByteOffset: 24, as: UInt64.self)
            header[32] = kind.rawValue
            header.storeBytes(of: target.bigEndian, toByteOffset: 33, as: UInt64.self)
            let high = id?.high ?? 0
            let low = id?.low ?? 0
            header.storeBytes(of: high.bigEndian, toByteOffset: 41, as: UInt64.self)
            header.storeBytes(of: low.bigEndian, toByteOffset: 49, as: UInt64.self)
            header.storeBytes(of: body.bigEndian, toByteOffset: 57, as: UInt64.self)
            return XXH64.hash(UnsafeRawBufferPointer(header), seed: previous)
        }
    }

    /// The hash of an entry's content. It is enough to calculate the chain without the content.
    /// It must not leave the cluster: XXH64 can be inverted for a short text.
    public static func bodyHash(of entry: borrowing ChatEntry) -> UInt64 {
        let base: UInt64
        if let body = entry.body { base = hash(of: body) } else { base = hashOfUsers(in: entry) }
        return entry.details.isEmpty ? base : hash(of: entry.details, after: base)
    }

    private static func hashOfUsers(in entry: borrowing ChatEntry) -> UInt64 {
        var writer = ByteWriter(reserving: entry.users.count * 8 + 1)
        for user in entry.users { writer.writeBigEndian(user.rawValue) }
        // 0 stands for an entry without a role.
        writer.write(entry.role.map { $0.rawValue + 1 } ?? 0)
        return writer.withUnsafeBytes { XXH64.hash($0) }
    }

    private static func hash(of details: [EntryDetail], after base: UInt64) -> UInt64 {
        var writer = ByteWriter()
        func add(_ name: String, _ value: Bytes?) {
            guard let value else { return }
            writer.writeRaw(Bytes(name))
            writer.writeBigEndian(UInt32(value.count))
            writer.writeRaw(value)
        }
        func add(_ name: String, text: String?) { add(name, text.map { Bytes($0) }) }
        for detail in details {
            switch detail {
            case .amendment(let amendment):
                switch amendment.action {
                case .edit, .delete: break
                case .react(let emoji, let isOn):
                    add("emoji", emoji)
                    add("on", text: "\(isOn)")
                case .pin(let isOn): add("on", text: "\(isOn)")
                }
            case .type(let type): add("type", type)
            case .data(let data): add("data", data)
            case .title(let title): add("title", text: title)
            case .settings(let settings):
                add("avatar", text: settings.avatar)
                add("about", text: settings.about)
                add("post", text: settings.posting?.jsonName)
                add("slow_s", text: settings.slowSeconds.map { "\($0)" })
                add("expire_s", text: settings.expireSeconds.map { "\($0)" })
                add("sealed", text: settings.isSealed ? "true" : nil)
                add("frozen", text: settings.isFrozen.map { "\($0)" })
                add("data", settings.data?.json)
            case .banned: add("banned", text: "true")
            case .chatDeleted: add("chat_deleted", text: "true")
            case .silencedUntil(let time): add("silenced_until", text: "\(time.milliseconds)")
            case .replaces(let fields): add("replaces", text: "\(fields.rawValue)")
            case .by(let user): add("by", text: "\(user.rawValue)")
            case .thread(let first): add("thread", text: "\(first.rawValue)")
            case .ciphertext(let ciphertext):
                add("sealed", ciphertext.bytes)
                add("epoch", text: ciphertext.epoch.map { "\($0)" })
                add("proposal", text: ciphertext.isProposal ? "true" : nil)
            case .devices(let change):
                for device in change.added { add("added", text: device.digits) }
                for device in change.removed { add("removed", text: device.digits) }
            case .source, .edited, .deleted, .reactions, .streak, .lifetime, .expired, .replies,
                .changed:
                break
            case .bodyHash(let hash): return hash
            }
        }
        return writer.isEmpty ? base : writer.withUnsafeBytes { XXH64.hash($0, seed: base) }
    }

    private static func hash(of body: MessageBody) -> UInt64 {
        let text = XXH64.hash(body.text)
        // Most messages have only a text. Its hash is used as it is, and nothing is copied.
        if body.isPlain { return text }
        var writer = ByteWriter(reserving: 16 + body.mentions.count * 8)
        writer.writeBigEndian(body.replyTo?.rawValue ?? 0)
        writer.writeBigEndian(UInt32(body.mentions.count))
        for user in body.mentions { writer.writeBigEndian(user.rawValue) }
        writer.writeBigEndian(UInt32(body.attachments.count))
        for attachment in body.attachments {
            let name = Bytes(attachment)
            writer.writeBigEndian(UInt32(name.count))
            writer.writeRaw(name)
        }
        if body.mentionsAll { writer.write(UInt8(1)) }
        return writer.withUnsafeBytes { XXH64.hash($0, seed: text) }
    }
}

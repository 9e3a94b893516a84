public import Base

/// What decides when a message expires. Its edits carry the same lifetime, so a purge can judge
/// each entry without reading another.
public struct Lifetime: Hashable, Sendable {
    /// When the message was written, from which the operator's retention counts.
    public let start: WallTime
    /// When the message expires by the setting that its chat had when it was sent; nil if there was
    /// none. In what the message group returns to readers, it is the earlier of this time and the
    /// end of the operator's retention.
    public var end: WallTime?
    /// The number of the last purge that must spare this message. It is normally 0.
    ///
    /// A purge destroys the messages that have expired by some cut-off time, and has the number of
    /// the flush that began it. Its cut-off stays in force: whatever falls under it counts as
    /// expired from then on. A new message can fall under an old cut-off if it is imported, or if
    /// the clocks were set back. This field then has the number of the group's latest purge of
    /// expired messages, and only purges with a higher number apply to the message.
    public var sparedThrough: UInt64 = 0

    public init(start: WallTime, end: WallTime? = nil) {
        self.start = start
        self.end = end
    }
}

extension Lifetime: ByteCodable {
    /// `end` as a small number: 0 for none, and otherwise 1 plus its zigzag-encoded distance from
    /// `start`.
    public var packedEnd: UInt64 {
        guard let end else { return 0 }
        let distance = end.milliseconds &- start.milliseconds
        return UInt64(bitPattern: distance << 1 ^ distance >> 63) &+ 1
    }

    public init(start: WallTime, packedEnd: UInt64, sparedThrough: UInt64) {
        (self.start, self.sparedThrough) = (start, sparedThrough)
        guard packedEnd > 0 else { return }
        let word = packedEnd - 1
        let distance = Int64(word >> 1) ^ -Int64(word & 1)
        end = WallTime(milliseconds: start.milliseconds &+ distance)
    }

    public func encode(into writer: inout ByteWriter) {
        writer.writeVarint(signed: start.milliseconds)
        writer.writeVarint(packedEnd)
        writer.writeVarint(sparedThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            start: WallTime(milliseconds: try reader.readSignedVarint()),
            packedEnd: try reader.readVarint(), sparedThrough: try reader.readVarint())
    }
}

extension ChatEntry {
    /// The lifetime among the entry's details. It is nil for most messages, whose lifetime follows
    /// from their time alone, and for an edit from before format 3.
    public var storedLifetime: Lifetime? {
        for case .lifetime(let lifetime) in details { return lifetime }
        return nil
    }

    /// Nil for the entries that never expire: MLS commits and proposals, and kinds without content.
    public var lifetime: Lifetime? {
        guard kind.hasBody, !isHandshake else { return nil }
        return storedLifetime
            ?? Lifetime(start: time, end: isExpired ? WallTime(milliseconds: 0) : nil)
    }

    /// When a message was written, if that is before its `time`. A chat's time never decreases, so
    /// it stays ahead after a wrong clock is set right. Ages count from this time, which need not
    /// ascend within a chat. Chat lists and the archive go by `time`, because they need an order.
    public var written: WallTime? {
        guard kind == .message, let start = storedLifetime?.start, start < time else { return nil }
        return start
    }

    public var isExpired: Bool {
        details.contains { if case .expired = $0 { true } else { false } }
    }

    /// What remains of an expired message or edit. The result is the same whether or not earlier
    /// purges have removed parts of it.
    public var expired: ChatEntry {
        var rest = self
        rest.body = nil
        rest.details = details.compactMap { detail in
            switch detail {
            case .amendment, .thread, .streak, .changed: detail
            case .source: .source(Bytes())
            default: nil
            }
        }
        rest.details += [.deleted, .expired, .bodyHash(EntryDigest.bodyHash(of: self))]
        return rest
    }

    public mutating func setLifetime(_ lifetime: Lifetime?) {
        details.removeAll { if case .lifetime = $0 { true } else { false } }
        if let lifetime { details.append(.lifetime(lifetime)) }
    }
}

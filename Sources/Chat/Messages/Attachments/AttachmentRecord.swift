internal import Base
internal import MessageWire

/// One attachment: its parts, and the claims and holds that keep it alive. A claim says that a
/// place, such as a chat, uses the attachment. A hold keeps it while a call that wants to use it,
/// such as a send, is neither accepted nor refused.
///
/// - The place of each hold has a claim.
/// - A claim with the time zero is **lapsed**: it was added only for a hold, and no accepted call
///   has confirmed it. Once its place has no hold, a claim for a new place can displace it. The
///   leader checks claims from time to time, and removes this one if its place does not use the
///   attachment.
///
/// The attachment is in one group, but another group decides whether the message that uses it is
/// accepted. A claim made before that decision would remain after a refusal, and one made after it
/// could find the attachment removed. So a call first takes a hold. The lapsed claim of a refused
/// call is not removed at once, because that call may be the retry of one that was accepted.
struct AttachmentRecord: Sendable {
    struct Hold: Sendable {
        /// Identifies the call that has taken the hold.
        let ticket: HoldTicket
        let place: AttachmentPlace
        let time: WallTime
    }

    /// This bit in the encoded count of claims says that `created` and the holds follow. A record
    /// without them is thus encoded exactly as in cluster format 2.
    private static let timesBit: UInt32 = 1 << 31

    let upload: Upload
    /// Nil if it was created before format 3.
    private(set) var created: WallTime?
    var parts: [AttachmentPart] = []
    private(set) var claims: [(place: AttachmentPlace, time: WallTime)] = []
    private var holds: [Hold] = []

    init(_ upload: Upload, created: WallTime?) {
        self.upload = upload
        self.created = created
    }

    var storedBytes: Int { parts.last?.range.upperBound ?? 0 }
    var isComplete: Bool { storedBytes == upload.bytesCount }

    /// When the attachment was created. For a record from format 2, it is the time of its oldest
    /// claim.
    var time: WallTime {
        created ?? claims.lazy.map(\.time).filter { $0 != .zero }.min() ?? .zero
    }

    /// Adds or renews a claim; returns false if there are too many. The place's holds are then
    /// needless, and are removed.
    @discardableResult
    mutating func claim(for place: AttachmentPlace, at time: WallTime) -> Bool {
        claims.removeAll { $0.place == place }
        guard claims.count < AttachmentClaim.countMaximum else { return false }
        claims.append((place, time))
        holds.removeAll { $0.place == place }
        return true
    }

    /// Returns false if there are too many holds or places.
    mutating func add(_ hold: Hold) -> Bool {
        withdraw(hold.ticket)
        guard holds.count < AttachmentHold.countMaximum else { return false }
        if !claims.contains(where: { $0.place == hold.place }) {
            guard makeRoom() else { return false }
            claims.append((hold.place, .zero))
        }
        holds.append(hold)
        return true
    }

    /// Makes room for one more claim, if necessary by dropping a lapsed one. Returns false if it
    /// cannot.
    private mutating func makeRoom() -> Bool {
        guard claims.count >= AttachmentClaim.countMaximum else { return true }
        guard let lapsed = claims.firstIndex(where: { $0.time == .zero && !isHeld($0.place) })
        else { return false }
        claims.remove(at: lapsed)
        return true
    }

    func isHeld(_ place: AttachmentPlace) -> Bool { holds.contains { $0.place == place } }

    mutating func withdraw(_ ticket: HoldTicket) { holds.removeAll { $0.ticket == ticket } }

    mutating func dropHolds(of place: AttachmentPlace, before end: WallTime) {
        holds.removeAll { $0.place == place && $0.time < end }
    }

    /// Removes the place's holds and its claim, as far as they were made before `end`. A newer hold
    /// keeps the claim.
    mutating func release(_ place: AttachmentPlace, madeBefore end: WallTime) {
        dropHolds(of: place, before: end)
        guard !isHeld(place) else { return }
        claims.removeAll { $0.place == place && $0.time < end }
    }

    // MARK: In memory

    /// A compact form for memory, which is never written to disk or sent. The times of claims are
    /// relative to `created`.
    var packed: Bytes {
        var writer = ByteWriter(reserving: 256)
        writer.writeVarint(upload.owner.rawValue)
        writer.writeVarint(count: upload.name.count)
        writer.writeRaw(upload.name)
        writer.writeVarint(count: upload.type.count)
        writer.writeRaw(upload.type)
        writer.write(upload.bytesCount)
        writer.write(optional: created)
        writer.writeVarint(count: claims.count)
        for claim in claims {
            writer.write(claim.place)
            writer.writeVarint(signed: claim.time.milliseconds &- (created?.milliseconds ?? 0))
        }
        writer.writeVarint(count: holds.count)
        for hold in holds { writer.write(hold.ticket, hold.place, hold.time) }
        for part in parts {
            writer.writeVarint(UInt64(part.group.rawValue))
            writer.writeVarint(part.flush)
            writer.write(part.bytesCount, part.hash)
        }
        return writer.take()
    }

    init(unpacking row: Bytes, of id: AttachmentID) throws(DecodeFailure) {
        var reader = ByteReader(row)
        upload = Upload(
            owner: UserID(try reader.readVarint()),
            name: try reader.readRaw(try reader.readVarintCount()),
            type: try reader.readRaw(try reader.readVarintCount()), bytesCount: try reader.read())
        created = try reader.readOptional()
        let start = created?.milliseconds ?? 0
        for _ in 0..<(try reader.readVarintCount()) {
            let (place, age) = (
                try reader.read(AttachmentPlace.self), try reader.readSignedVarint()
            )
            claims.append((place, WallTime(milliseconds: start &+ age)))
        }
        for _ in 0..<(try reader.readVarintCount()) {
            holds.append(
                Hold(ticket: try reader.read(), place: try reader.read(), time: try reader.read()))
        }
        while !reader.isAtEnd {
            let part = AttachmentPart(
                group: ReplicaGroupID(UInt32(try reader.readVarint())),
                flush: try reader.readVarint(), attachment: id, offset: UInt32(storedBytes),
                bytesCount: try reader.read(), hash: try reader.read())
            parts.append(part)
        }
    }

    // MARK: In snapshots

    /// Writes everything but the parts.
    func encodeHead(into writer: inout ByteWriter) {
        let hasTimes = created != nil || !holds.isEmpty
        writer.write(upload)
        writer.write(UInt32(claims.count) | (hasTimes ? Self.timesBit : 0))
        for claim in claims { writer.write(claim.place, claim.time) }
        guard hasTimes else { return }
        writer.write(optional: created)
        writer.writeList(holds) { $0.write($1.ticket, $1.place, $1.time) }
    }

    init(head reader: inout ByteReader) throws(DecodeFailure) {
        upload = try reader.read()
        let count = try reader.read(UInt32.self)
        for _ in 0..<count & ~Self.timesBit {
            claims.append((try reader.read(AttachmentPlace.self), try reader.read(WallTime.self)))
        }
        guard count & Self.timesBit != 0 else { return }
        created = try reader.readOptional()
        holds = try reader.readList { (reader) throws(DecodeFailure) in
            Hold(ticket: try reader.read(), place: try reader.read(), time: try reader.read())
        }
    }
}

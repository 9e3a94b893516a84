import Base

/// A node's memory for cold parts, which are attachment parts that have moved into the bucket. The
/// cache has the parts that were read last, and those that are read ahead for a download.
///
/// A part that is read ahead has a reserved place until its download takes it. In one common
/// cache, many downloads would evict each other's parts, and read them again and again.
struct ColdCache: Sendable {
    private struct Reservation: Sendable {
        let part: AttachmentPart
        let until: Instant
        /// Nil until the part has arrived.
        var bytes: Bytes?
    }

    /// With parts of up to 448 KiB, that is at most 28 MiB. It suffices for eight downloads at full
    /// speed. Further ones read fewer parts ahead.
    private static let reservationsMaximum = 64
    /// A download that has not taken its part after this time is slow or has ended.
    private static let reservationLifetime: Duration = .seconds(3)

    private let bytesMaximum: Int
    private var recent: AgingCache<AttachmentPart, Bytes>
    /// The oldest first.
    private var reservations: [Reservation] = []

    init(bytesMaximum: Int) {
        self.bytesMaximum = bytesMaximum
        recent = AgingCache(bytesMaximum: bytesMaximum)
    }

    /// Returns the part's bytes if they are here, and ends its reservation.
    mutating func use(_ part: AttachmentPart) -> Bytes? {
        let index = reservations.firstIndex { $0.part == part }
        return index.flatMap { endReservation(at: $0) } ?? recent.use(part)
    }

    /// Reserves a place for the part, unless it is here already or no place is free. Returns
    /// whether it did, and the caller then reads the part ahead.
    mutating func reserve(_ part: AttachmentPart, at now: Instant) -> Bool {
        while let first = reservations.first, first.until <= now { _ = endReservation(at: 0) }
        guard reservations.count < Self.reservationsMaximum, recent.use(part) == nil,
            !reservations.contains(where: { $0.part == part })
        else { return false }
        reservations.append(Reservation(part: part, until: now + Self.reservationLifetime))
        return true
    }

    mutating func insert(_ bytes: Bytes, of part: AttachmentPart) {
        if let index = reservations.firstIndex(where: { $0.part == part }) {
            reservations[index].bytes = bytes
        } else if bytes.count <= bytesMaximum / 2 {
            // `recent` has two generations of half its size, and a part must fit into one.
            recent.insert(bytes, for: part, bytes: bytes.count)
        }
    }

    private mutating func endReservation(at index: Int) -> Bytes? {
        let ended = reservations.remove(at: index)
        if let bytes = ended.bytes { insert(bytes, of: ended.part) }
        return ended.bytes
    }
}

internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

/// The MLS key packages of one device in one cipher suite. Another user claims a package to add the
/// device to an end-to-end encrypted chat. A one-time package is given out once, and the package of
/// last resort whenever no one-time package can be.
///
/// An expired package is skipped, but not deleted. So a clock that is ahead for a while destroys no
/// packages.
struct KeyPackageStock: Hashable, Sendable {
    private struct Package: Hashable, Sendable {
        let bytes: Bytes
        var expires: WallTime?

        func isValid(at now: WallTime) -> Bool {
            if isPlanted(.endedKeyPackageGiven) { return true }
            return expires.map { now < $0 } ?? true
        }
    }

    /// The most hashes in `spent`. Claims have a rate limit, and take fewer packages than this in
    /// three hours. A further hash replaces the oldest.
    private static let spentMaximum = 256

    let device: DeviceID
    /// Nil for packages that were stored without a suite.
    private(set) var suite: UInt16?
    /// The oldest is the first.
    private var oneTime: [Package] = []
    private var lastResort: Package?
    /// Claims by strangers must leave this many packages for contacts, who are friends or share an
    /// accepted chat. It is half of what the device had when it last added packages.
    private var reservedCount: UInt8 = 0
    /// Hashes of the packages that have left `oneTime`, so that a retried upload cannot bring them
    /// back.
    private var spent: [UInt64] = []

    init(of device: DeviceID, suite: UInt16?) {
        self.device = device
        self.suite = suite
    }

    /// Whether the stock has no package, not even an expired one.
    var isEmpty: Bool { oneTime.isEmpty && lastResort == nil }

    var bytesCount: Int { oneTime.reduce(lastResort?.bytes.count ?? 0) { $0 + $1.bytes.count } }

    func count(at now: WallTime) -> KeyPackageCount {
        KeyPackageCount(
            device: device, oneTimeCount: UInt8(oneTime.count { $0.isValid(at: now) }),
            hasLastResort: lastResort(at: now) != nil)
    }

    func canGive(at now: WallTime) -> Bool {
        lastResort(at: now) != nil || oneTime.contains { $0.isValid(at: now) }
    }

    func lastResort(at now: WallTime) -> Bytes? {
        lastResort?.isValid(at: now) == true ? lastResort?.bytes : nil
    }

    /// Whether this is or was a one-time package.
    func knows(_ package: Bytes) -> Bool {
        oneTime.contains { $0.bytes == package } || spent.contains(XXH64.hash(package))
    }

    func isLastResort(_ package: Bytes) -> Bool { lastResort?.bytes == package }

    /// A full stock makes room by dropping an expired package, or else its oldest.
    mutating func add(
        _ packages: [Bytes], lastResort new: Bytes?, until expires: WallTime?, at now: WallTime
    ) {
        for package in packages where !knows(package) && !isLastResort(package) {
            if oneTime.count == KeyPackageBounds.oneTimeMaximum {
                spend(at: oneTime.firstIndex { !$0.isValid(at: now) } ?? 0)
            }
            oneTime.append(Package(bytes: package.detached(), expires: expires))
            reservedCount = count(at: now).oneTimeCount / 2
        }
        if let new { lastResort = Package(bytes: new.detached(), expires: expires) }
    }

    mutating func takeOneTime(for standing: ClaimantStanding, at now: WallTime) -> Bytes? {
        guard count(at: now).oneTimeCount > (standing == .stranger ? reservedCount : 0),
            let place = oneTime.firstIndex(where: { $0.isValid(at: now) })
        else { return nil }
        let package = oneTime[place].bytes
        if isPlanted(.keyPackageGivenTwice) { return package }
        spend(at: place)
        return package
    }

    mutating func dropOneTime() {
        while !oneTime.isEmpty { spend(at: 0) }
    }

    mutating func dropAll() {
        dropOneTime()
        lastResort = nil
    }

    private mutating func spend(at place: Int) {
        if spent.count == Self.spentMaximum { spent.removeFirst() }
        spent.append(XXH64.hash(oneTime.remove(at: place).bytes))
    }
}

extension KeyPackageStock: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(device, oneTime.map(\.bytes))
        let ends = oneTime.map(\.expires)
        // A later format has added suites and expiry. A stock without them keeps its old bytes.
        if suite != nil || lastResort?.expires != nil || ends.contains(where: { $0 != nil }) {
            writer.write(tag: ByteWriter.additionTag, suite, lastResort?.expires)
            for end in ends { writer.write(optional: end) }
        }
        writer.write(lastResort?.bytes, reservedCount, spent)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        device = try reader.read()
        let packages: [Bytes] = try reader.readList()
        oneTime = packages.map { Package(bytes: $0.detached()) }
        var lastEnd: WallTime?
        if try reader.skipAdditionTag() {
            (suite, lastEnd) = try reader.readFields()
            for place in oneTime.indices { oneTime[place].expires = try reader.readOptional() }
        }
        let last: Bytes?
        (last, reservedCount, spent) = try reader.readFields()
        lastResort = last.map { Package(bytes: $0.detached(), expires: lastEnd) }
        let isBounded =
            oneTime.count <= KeyPackageBounds.oneTimeMaximum && spent.count <= Self.spentMaximum
        try reader.expect(isBounded, "number of key packages")
    }
}

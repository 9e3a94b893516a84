internal import Base
internal import ChatTypes
internal import MembershipWire

/// How the user who claims (asks for) MLS key packages is related to their owner. Each standing has
/// its own rate limit.
enum ClaimantStanding: UInt8, Hashable, Sendable, ByteCodable {
    case stranger = 0
    /// The owner of the packages, a friend, or a member of a chat that the owner has accepted.
    case contact = 1

    /// The most claims in one hour by all claimants of this standing together.
    fileprivate var claimsMaximum: Int { self == .stranger ? 10 : 60 }
}

/// The MLS key packages of one user's devices, and who has taken one-time packages lately.
///
/// Another user claims a package to add the device to a sealed chat. A one-time package is given
/// out once. A package of last resort is given whenever no one-time package can be.
struct UserKeyPackages: Hashable, Sendable {
    fileprivate struct Claim: Hashable, Sendable {
        let claimant: UserID
        let standing: ClaimantStanding
        let time: WallTime
    }

    /// How many notices the user has caused in the hour from `start` on. A notice tells one sealed
    /// chat that a device of the user was removed, or has packages again after it had none.
    fileprivate struct Notices: Hashable, Sendable {
        let start: WallTime
        var count: UInt64
    }

    private static let hourMilliseconds: UInt64 = 3_600_000
    /// The most claims in one hour by one claimant.
    private static let claimsMaximum = 5

    /// A stock has the packages of one device in one cipher suite. These are the stocks of the
    /// devices that have stored packages, ascending by device and then by suite.
    private var stocks: [KeyPackageStock] = []
    private var claims: [Claim] = []
    private var notices: Notices?

    /// Whether this value can be dropped. The count of notices must outlast the devices, or a user
    /// could reset it by removing all of them.
    var isUnused: Bool { stocks.isEmpty && notices == nil }

    func canGive(of device: DeviceID, in suite: UInt16?, at now: WallTime) -> Bool {
        stock(of: device, in: suite).canGive(at: now)
    }

    func hasPackages(of device: DeviceID) -> Bool {
        stocks.contains { $0.device == device && !$0.isEmpty }
    }

    func count(of device: DeviceID, in suite: UInt16?, at now: WallTime) -> KeyPackageCount {
        stock(of: device, in: suite).count(at: now)
    }

    /// For each device, how many packages it has left: the lowest count among its stocks that name
    /// a suite and can still give a package. The app may no longer use any other stock, so the
    /// device's first stock is reported only if there is no such one.
    func counts(at now: WallTime) -> [KeyPackageCount] {
        var counts: [KeyPackageCount] = []
        for stock in stocks where counts.last?.device != stock.device {
            let used = stocks.filter {
                $0.device == stock.device && $0.suite != nil && $0.canGive(at: now)
            }
            let fewest = used.map { $0.count(at: now) }.min { $0.oneTimeCount < $1.oneTimeCount }
            counts.append(fewest ?? stock.count(at: now))
        }
        return counts
    }

    private func stock(of device: DeviceID, in suite: UInt16?) -> KeyPackageStock {
        stocks.first { $0.device == device && $0.suite == suite }
            ?? KeyPackageStock(of: device, suite: suite)
    }

    // MARK: Storing

    /// Changes nothing if it returns a refusal.
    mutating func store(
        _ oneTime: [Bytes], lastResort: Bytes?, _ label: KeyPackageLabel, on device: DeviceID,
        at now: WallTime
    ) -> MembershipRefusal? {
        let sizes = 1...KeyPackageBounds.bytesMaximum
        guard oneTime.count <= KeyPackageBounds.oneTimeMaximum,
            oneTime.allSatisfy({ sizes.contains($0.count) })
        else { return .invalidField("packages") }
        if let expires = label.expires, expires <= now { return .invalidField("expires") }
        let others = stocks.filter { $0.device == device && $0.suite != label.suite }
        guard others.count < KeyPackageBounds.suitesMaximum else { return .invalidField("suite") }
        var stock = stock(of: device, in: label.suite)
        // Filling an empty stock causes notices to the user's chats, so it is refused beyond their
        // hourly limit.
        guard stock.canGive(at: now) || noticesCount(at: now) < KeyPackageBounds.noticesMaximum
        else { return .limitReached }
        // A package that is stored again under another suite must not be given twice.
        let new = oneTime.filter { one in
            !others.contains { $0.knows(one) || $0.isLastResort(one) }
        }
        stock.add(new, lastResort: lastResort, until: label.expires, at: now)
        // The package of last resort is given many times, so it must never have been a one-time
        // package (`knows`).
        if let lastResort,
            !sizes.contains(lastResort.count)
                || (others + [stock]).contains(where: { $0.knows(lastResort) })
        {
            return .invalidField("last_resort")
        }
        let bytesCount = others.reduce(stock.bytesCount) { $0 + $1.bytesCount }
        guard bytesCount <= KeyPackageBounds.deviceBytesMaximum else {
            return .invalidField("packages")
        }
        stocks.removeAll { $0.device == device && $0.suite == label.suite }
        let place = stocks.count { ($0.device, $0.suite ?? 0) < (device, label.suite ?? 0) }
        stocks.insert(stock, at: place)
        return nil
    }

    mutating func dropAll(of device: DeviceID) {
        for place in stocks.indices where stocks[place].device == device { stocks[place].dropAll() }
    }

    mutating func dropAll() {
        for place in stocks.indices { stocks[place].dropAll() }
    }

    mutating func dropOneTime() {
        for place in stocks.indices { stocks[place].dropOneTime() }
    }

    /// Returns the devices that had a stock, ascending.
    mutating func removeDevices(where isGone: (DeviceID) -> Bool) -> [DeviceID] {
        defer { stocks.removeAll { isGone($0.device) } }
        return Set(stocks.map(\.device).filter(isGone)).sorted()
    }

    // MARK: Claims

    /// Gives a package of each of these devices. If a rate limit is exceeded, it gives only
    /// packages of last resort.
    mutating func give(
        of owner: (user: UserID, devices: [DeviceID]), for claim: KeyPackageClaim,
        as standing: ClaimantStanding, at now: WallTime
    ) -> [GivenKeyPackage] {
        let claimant = claim.claimant.user
        claims.removeAll { !Self.isWithinHour($0.time, at: now) }
        let isWithinRates =
            claims.count { $0.claimant == claimant } < Self.claimsMaximum
            && claims.count { $0.standing == standing } < standing.claimsMaximum
        var given: [GivenKeyPackage] = []
        for device in owner.devices.sorted() {
            guard let place = place(of: device, for: claim.suite, at: now) else { continue }
            let oneTime = isWithinRates ? stocks[place].takeOneTime(for: standing, at: now) : nil
            guard let bytes = oneTime ?? stocks[place].lastResort(at: now) else { continue }
            given.append(
                GivenKeyPackage(
                    user: owner.user, device: device, bytes: bytes, isLastResort: oneTime == nil))
        }
        if !given.allSatisfy(\.isLastResort) {
            claims.append(Claim(claimant: claimant, standing: standing, time: now))
        }
        return given
    }

    /// The index of the stock that answers a claim. Naming a suite is optional. So a
    /// claim without a suite takes any stock, and prefers one with a suite, which is newer. A claim
    /// for a suite that the device lacks falls back on the stock without a suite.
    private func place(of device: DeviceID, for suite: UInt16?, at now: WallTime) -> Int? {
        let own = stocks.indices.filter { stocks[$0].device == device }
        guard let suite else { return own.last { stocks[$0].canGive(at: now) } }
        return own.first { stocks[$0].suite == suite } ?? own.first { stocks[$0].suite == nil }
    }

    // MARK: Notices to chats

    mutating func addNotices(_ count: Int, at now: WallTime) {
        guard count > 0 else { return }
        if noticesCount(at: now) == 0 { notices = Notices(start: now, count: 0) }
        notices?.count &+= UInt64(count)
    }

    private func noticesCount(at now: WallTime) -> UInt64 {
        notices.map { Self.isWithinHour($0.start, at: now) ? $0.count : 0 } ?? 0
    }

    /// `time` may also be later than `now`, because log time goes back when a clock that was far
    /// ahead is corrected.
    private static func isWithinHour(_ time: WallTime, at now: WallTime) -> Bool {
        let age = now.milliseconds.subtractingReportingOverflow(time.milliseconds)
        return !age.overflow && age.partialValue.magnitude < hourMilliseconds
    }
}

/// The encoding may end with the optional `notices`. The next value in the snapshot must be a
/// boolean, so that the reader cannot mistake it for their tag.
extension UserKeyPackages: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(stocks, claims)
        // An addition is a field of a later format. It takes no bytes if it is nil.
        writer.write(addition: notices)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (stocks, claims) = try reader.readFields()
        notices = try reader.readAddition()
    }
}

extension UserKeyPackages.Notices: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(start, count) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (start, count) = try reader.readFields()
    }
}

extension UserKeyPackages.Claim: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(claimant, standing, time) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (claimant, standing, time) = try reader.readFields()
    }
}

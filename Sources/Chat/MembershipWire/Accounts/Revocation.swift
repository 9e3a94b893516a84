public import Base

/// The devices whose tokens are valid, as a list for one user. It names no others, so it has a
/// bound, and a later one of the same user replaces it.
public struct Revocation: Hashable, Sendable {
    public var user: UserID
    /// The log index of the membership group at which the tokens were revoked.
    public var index: LogIndex
    /// Later devices are valid, too.
    public var newestDevice: DeviceID
    /// For each device, the generation from which on all are valid. Ascending by device.
    public var valid: [LogInID]
    /// The earlier log-ins that have not ended.
    public var living: [LogInID] = []
    public var isDisabled: Bool
    /// None of the revoked tokens was issued later. That may be far ahead of the present time, if
    /// the clocks were.
    public var lastIssued: WallTime

    public init(
        user: UserID, index: LogIndex, newestDevice: DeviceID, valid: [LogInID], isDisabled: Bool,
        lastIssued: WallTime
    ) {
        self.user = user
        self.index = index
        self.newestDevice = newestDevice
        self.valid = valid
        self.isDisabled = isDisabled
        self.lastIssued = lastIssued
    }

    /// Whether all revoked tokens have expired.
    public func isOver(at now: WallTime) -> Bool { Self.isOver(lastIssued, at: now) }

    public static func isOver(_ lastIssued: WallTime, at now: WallTime) -> Bool {
        let (age, overflows) = now.milliseconds.subtractingReportingOverflow(
            lastIssued.milliseconds)
        return overflows || age > MembershipBounds.revocationMilliseconds
    }

    /// Whether tokens of the device and generation are still valid.
    public func accepts(_ device: DeviceID, generation: UInt32) -> Bool {
        guard !isDisabled else { return false }
        if device > newestDevice { return true }
        let place = valid.indices.lowerBound { valid[$0].device < device }
        guard place < valid.count, valid[place].device == device else { return false }
        return generation >= valid[place].generation
            || living.contains(LogInID(device: device, generation: generation))
    }
}

extension Revocation: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user, index, newestDevice, valid)
        writer.write(addition: living.isEmpty ? nil : living)
        writer.write(isDisabled, lastIssued)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, index, newestDevice, valid) = try reader.readFields()
        living = try reader.readAddition() ?? []
        (isDisabled, lastIssued) = try reader.readFields()
    }
}

public import Base

/// Tells the nodes which tokens of one user are still valid.
///
/// It lists the valid log-ins, and not the revoked ones. So its size is bounded, and a later
/// revocation for the same user replaces it.
public struct Revocation: Hashable, Sendable {
    public var user: UserID
    /// The log index of the membership group at which the tokens were revoked.
    public var index: LogIndex
    /// Devices with higher ids were created after the revocation, so their tokens are valid.
    public var newestDevice: DeviceID
    /// For each device, the lowest generation from which on all log-ins are valid. Ascending by
    /// device. The generation is a number that rises with the device's log-ins.
    public var valid: [LogInID]
    /// The log-ins that are still valid although their generations are below those in `valid`.
    public var living: [LogInID] = []
    public var isDisabled: Bool
    /// No revoked token was issued after this time. It can lie far in the future if the clocks were
    /// ahead for a while.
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
        // An addition is a field of a later format. It takes no bytes if it is nil.
        writer.write(addition: living.isEmpty ? nil : living)
        writer.write(isDisabled, lastIssued)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, index, newestDevice, valid) = try reader.readFields()
        living = try reader.readAddition() ?? []
        (isDisabled, lastIssued) = try reader.readFields()
    }
}

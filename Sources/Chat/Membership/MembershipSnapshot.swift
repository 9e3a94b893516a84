internal import Base

/// The state of the membership group at one log index, as references to its users and chats.
struct MembershipSnapshot: MachineSnapshot {
    /// A state keeps this version, and so the bytes of format 1, until a command of a later format
    /// is applied.
    static let firstVersion: UInt8 = 1
    /// The version that has the fields of format 2 and later.
    static let accountsVersion: UInt8 = 2

    let version: UInt8
    /// What the group keeps for apps and for moderation, such as server keys.
    let apps: AppState
    let applied: AppliedPosition
    /// The clock by which revocations expire, in milliseconds.
    let accountsAge: UInt64
    /// No token was issued after this time.
    let latestTime: WallTime
    let devicesCreated: UInt64
    let users: ChunkedArray<UserState>
    let chats: ChatRecords

    func encode(into writer: inout ByteWriter) {
        // Reserves more than most states need. Unused pages cost no memory, whereas growing the
        // buffer would copy all of it.
        writer.expect(1 << 16 + 512 * (users.count + chats.keptCount) + chats.count)
        // The upper bits of the version byte say which parts of `apps` the snapshot has.
        writer.write(version | apps.snapshotFlags)
        writer.write(applied.index, applied.time, devicesCreated, UInt32(users.count))
        if version != Self.firstVersion {
            writer.write(accountsAge, latestTime)
        }
        let isFirst = version == Self.firstVersion
        users.readEach { $0.encode(into: &writer, isFirst: isFirst) }
        chats.encode(into: &writer)
        apps.encode(into: &writer)
    }
}

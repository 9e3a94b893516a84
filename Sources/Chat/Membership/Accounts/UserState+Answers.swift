internal import Base
internal import ChatTypes
internal import MembershipWire

// How the answers to queries show one account. `apps` has the fields that are stored outside of
// `UserState`, such as the avatar and the external id.

extension Account {
    init(_ user: UserID, _ state: UserState, _ apps: AppState) {
        self.init(
            user: user, name: state.name, displayName: state.displayName, email: state.email,
            hash: state.hash, devices: state.devices.all.map(\.id))
        about = state.about
        status = state.status
        isDisabled = state.isDisabled
        isDeleted = state.isDeleted
        sharesReads = state.sharesReads
        app = apps.profile(of: user, state)
        storedAccess = state.access?.status(withFirstIdentity: apps.externalUsers[user])
    }
}

extension Profile {
    init(_ user: UserID, _ state: UserState, _ apps: AppState) {
        self.init(user: user, name: state.isDeleted ? "" : state.name)
        displayName = state.displayName
        about = state.about
        status = state.status
        isDeleted = state.isDeleted
        app = apps.profile(of: user, state)
    }
}

extension DeviceDescription {
    init(_ device: Device, hasPush: Bool) {
        let seen = Int64(device.lastSeenDay) * 86_400_000
        self.init(
            device: device.id, client: device.client,
            lastSeen: seen > 0 ? WallTime(milliseconds: seen) : nil,
            hasPush: hasPush)
    }
}

extension OwnData {
    /// All keys, or the value of one.
    func answer(for key: String?) -> MembershipAnswer {
        guard let key else {
            return .data(
                values.map { OwnValue(key: $0.key, version: $0.value.version, value: nil) })
        }
        guard let found = values[key] else { return .refused(.notFound) }
        return .data([OwnValue(key: key, version: found.version, value: found.bytes)])
    }
}

extension PartitionID {
    /// The partitions of `chats`, ascending. With at least as many chats as partitions, it saves
    /// the work and returns all partitions.
    static func all(of chats: [ChatID]) -> [PartitionID] {
        guard chats.count < Limits.partitionsCount else { return everyPartition }
        // A bit set with one bit for each partition.
        var words = [UInt64](repeating: 0, count: Int(Limits.partitionsCount) / 64)
        for chat in chats {
            let partition = Int(PartitionID.of(chat: chat).rawValue)
            words[partition / 64] |= 1 << (partition % 64)
        }
        var found: [PartitionID] = []
        found.reserveCapacity(chats.count)
        for (number, var word) in words.enumerated() {
            while word != 0 {
                found.append(PartitionID(UInt16(64 * number + word.trailingZeroBitCount)))
                word &= word - 1
            }
        }
        return found
    }
}

extension UserState {
    /// Which of the user's tokens are still valid; nil unless some were revoked lately.
    func revocation(of user: UserID, newestDevice: DeviceID) -> Revocation? {
        guard let revoked = self.revoked else { return nil }
        var revocation = Revocation(
            user: user, index: revoked.index, newestDevice: newestDevice, valid: devices.valid,
            isDisabled: isDisabled || isDeleted, lastIssued: revoked.lastIssued)
        // For each device, `valid` says that all log-ins from a certain one on are valid. `living`
        // adds the older log-ins that have not ended.
        revocation.living = devices.living
        return revocation
    }

    func chatList(with updates: UserUpdateList, at now: WallTime) -> UserChatList {
        var list = UserChatList(
            position: position, count: UInt64(chats.count), partitions: PartitionID.all(of: chats),
            settings: self.settings.keys, values: self.settings.values, updates: updates)
        list.keyPackages = self.keyPackages?.counts(at: now) ?? []
        list.accountVersion = access?.version ?? 0
        return list
    }

    /// The chats whose history the user has cleared, which hides it from this user only; ascending.
    var clearedChats: [ClearedChat] {
        let cleared = self.settings.filter { $0.value.hiddenThrough > .zero }
        return cleared.map { ClearedChat(chat: $0.key, through: $0.value.hiddenThrough) }
    }
}

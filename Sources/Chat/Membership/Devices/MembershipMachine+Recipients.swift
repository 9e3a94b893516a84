internal import Base
internal import MembershipWire

// Tells the senders of push notifications how users want to be notified.
extension MembershipMachine {
    /// For each of these users who has push notifications: the devices and settings, and what must
    /// not notify or count as unread, such as blocked senders.
    func filteringRecipients(among wanted: [UserID], at now: WallTime) -> [FilteringRecipient] {
        wanted.prefix(PushRecipient.usersMaximum).compactMap { user in
            guard let recipient = pushRecipient(user, at: now), let index = index(of: user) else {
                return nil
            }
            var filtering = FilteringRecipient(recipient, users[index])
            filtering.requests = RequestedChats(to: users[index], at: now)
            filtering.partitions = PartitionID.all(of: users[index].chats)
            return filtering
        }
    }

    /// Asks for the unread badge on the user's devices to be recalculated, if any of them has push
    /// notifications. `index` is the user's position in `users`.
    func recount(
        _ subject: CountingChange.Subject, for index: Int, into effects: inout [MembershipEffect]
    ) {
        let (own, now) = (users[index].devices, applied.time)
        guard format.has(.badgeCorrections),
            own.all.contains(where: { push(of: $0, among: own, at: now) != nil })
        else { return }
        effects.append(.countingChanged(CountingChange(of: subject, by: user(at: index), at: now)))
    }

    /// Nil if the user has no device with push notifications.
    func pushRecipient(_ user: UserID, at now: WallTime) -> PushRecipient? {
        guard let index = index(of: user), !users[index].isDisabled else { return nil }
        let own = users[index].devices
        let devices = own.all.compactMap { device in
            push(of: device, among: own, at: now).map { PushDevice(device: device.id, target: $0) }
        }
        guard !devices.isEmpty else { return nil }
        return PushRecipient(user, users[index], devices: devices, at: now)
    }
}

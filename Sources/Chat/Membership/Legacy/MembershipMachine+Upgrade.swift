internal import Base
internal import MembershipWire

// Converts the state of a group that was written before format 3.
extension MembershipMachine {
    /// Applies the rules of format 3 to the earlier state, once.
    mutating func upgradeIfDue(into effects: inout [MembershipEffect]) {
        // Only format 3 and later record a timeline. Without one, it is too early to upgrade.
        guard restores.timeline != nil, !restores.isUpgraded else { return }
        restores.isUpgraded = true
        closeDeleted(into: &effects)
        choosePushOwners()
    }

    /// Stops others from writing in their direct chats with accounts that were deleted before the
    /// upgrade.
    private mutating func closeDeleted(into effects: inout [MembershipEffect]) {
        for index in 0..<users.count where users[index].isDeleted {
            closeDirectChats(of: index, in: Self.everyChat, into: &effects)
        }
    }

    /// Leaves each push token on a single device, and records that device's user in `pushOwners`.
    /// In format 2 several devices could have the same token. That format did not record which of
    /// them registered it last, so the device with the latest log-in or refresh keeps it.
    private mutating func choosePushOwners() {
        for index in 0..<users.count {
            for (place, device) in users[index].devices.all.enumerated() {
                guard let identity = device.push?.identity else { continue }
                // This user's later devices have not been visited yet, so they are no rivals.
                let rival = owner(of: identity) { $0 != index || $1 < place }
                if let rival {
                    let other = users[rival.index].devices.all[rival.place]
                    guard (other.lastSeenDay, other.id) < (device.lastSeenDay, device.id) else {
                        users[index].devices.update(place) { $0.setPush(nil, by: nil) }
                        continue
                    }
                    removePush(at: rival.place, of: rival.index)
                }
                pushOwners.add(index, for: identity)
            }
        }
    }
}

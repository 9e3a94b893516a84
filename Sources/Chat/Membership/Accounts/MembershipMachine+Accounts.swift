internal import Base
internal import MembershipWire

// Creates devices, and accounts that have a password.
extension MembershipMachine {
    mutating func register(
        name: String, displayName: String, email: String, hash: Bytes
    ) -> MembershipReply {
        guard let accountName = AccountName(name) else { return .refused(.invalidField("name")) }
        guard displayName.utf8.count <= MembershipBounds.displayNameBytesMaximum else {
            return .refused(.invalidField("display_name"))
        }
        guard email.utf8.count <= MembershipBounds.emailBytesMaximum else {
            return .refused(.invalidField("email"))
        }
        guard !hash.isEmpty, hash.count <= MembershipBounds.passwordHashBytesMaximum else {
            return .refused(.invalidField("password"))
        }
        // With several membership groups, the name's partition decides who gets the name. If an
        // account of another group has the name, `pointers` says so.
        if isDivided {
            let key = UniqueKey(accountName)
            guard decides(key) else { return .referred(to: key.partition) }
            guard pointers[key] == nil else { return .refused(.nameTaken) }
        }
        let user = user(at: users.count)
        guard reserve(accountName) else { return .refused(.nameTaken) }
        add(UserState(name: name, displayName: displayName, email: email, hash: hash))
        return .registered(user)
    }

    /// Applies a log-in of format 1, which nodes no longer send. Creates a device or, if `device`
    /// is given, sets the label of that existing device.
    mutating func openDevice(
        of user: UserID, _ device: DeviceID?, label: String
    ) -> MembershipReply {
        guard let index = index(of: user) else { return .refused(.notFound) }
        guard label.utf8.count <= MembershipBounds.deviceLabelBytesMaximum else {
            return .refused(.invalidField("device"))
        }
        if let device {
            let isKnown = users[index].devices.rename(device, label: label)
            return isKnown ? .deviceOpened(device) : .refused(.notFound)
        }
        guard let new = newDevice() else { return .refused(.limitReached) }
        changeDevices(of: index) { $0.add(new, label: label) }
        return .deviceOpened(new)
    }
}

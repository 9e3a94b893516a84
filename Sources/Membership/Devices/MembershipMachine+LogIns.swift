internal import Base
internal import MembershipWire
internal import Settings

// How log-ins begin, go on and end.
//
// Commands before format 4 have no `LogInTerms`. They keep their rules on a device that has no
// `LogInList`, because nodes of earlier releases apply them too. On other devices they follow the
// list, since a node may send one before it has heard that the upgrade is finished.

extension MembershipMachine {
    /// The command of formats 2 and 3. It has no room for a one-time code.
    mutating func logIn(
        _ index: Int, _ device: DeviceID?, _ mark: PasswordMark,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard !users[index].isDisabled else { return .refused(.disabled) }
        guard PasswordMark(users[index].hash) == mark, users[index].access?.factor?.isOn != true
        else { return .refused(.wrongPassword) }
        guard let opened = openLogIn(of: index, on: device, nil, into: &effects) else {
            return .refused(.limitReached)
        }
        return .loggedIn(
            opened.id.device, generation: opened.id.generation, revokedAt: opened.revokedAt)
    }

    /// The caller has checked who logs in. Nil if no id is left for a device.
    mutating func openLogIn(
        of index: Int, on device: DeviceID?, _ terms: LogInTerms?,
        into effects: inout [MembershipEffect]
    ) -> OpenedLogIn? {
        let now = applied.time
        var isRevoking = false
        let known = device.flatMap(users[index].devices.index(of:))
        if let known {
            dropExpired(on: users[index].devices.all[known], of: index)
        } else {
            guard let new = newDevice() else { return nil }
            isRevoking = changeDevices(of: index) { $0.makeRoom() }
            users[index].devices.add(new, label: "")
        }
        let place = known ?? users[index].devices.all.count - 1
        var id = LogInID(
            device: users[index].devices.all[place].id,
            generation: users[index].devices.all[place].generation)
        if terms != nil || users[index].devices.all[place].logIns != nil {
            var list = LogInList(from: 0, hasShared: false)
            if known != nil {
                list = users[index].devices.all[place].listedLogIns
                list.catchUp(with: now)
            }
            guard list.next < .max else { return nil }
            var logIn = LogIn(generation: list.next, began: now)
            logIn.authenticated = min(now, terms?.authenticated ?? now)
            logIn.use(on: terms, at: now)
            if list.add(logIn) { isRevoking = true }
            users[index].devices.update(place) { $0.logIns = list }
            id.generation = logIn.generation
        }
        users[index].devices.use(at: place, now)
        var opened = opened(id, of: index)
        if isRevoking { opened.revokedAt = revoke(index, into: &effects).revocation }
        return opened
    }

    /// The push token of an expired log-in must not come back with a new one.
    private mutating func dropExpired(on device: Device, of index: Int) {
        let now = applied.time
        if device.isExpired(at: now) { endPush(with: device.id, of: index) }
        // Their tokens have expired, so nodes need no revocation.
        let ended = device.logIns?.all.filter { $0.hasEnded(at: now) } ?? []
        guard !ended.isEmpty else { return }
        endLogIns(on: device.id, of: index, where: ended.map(\.generation).contains)
    }

    func opened(_ id: LogInID, of index: Int) -> OpenedLogIn {
        var opened = OpenedLogIn(of: user(at: index), id)
        if let logIn = users[index].devices.logIn(id) {
            (opened.serial, opened.ends) = (logIn.serial, logIn.ends)
        }
        return opened
    }

    // MARK: Refreshing

    /// A refresh token works once. The one that was used last is accepted again, because its answer
    /// may have been lost. An earlier one was copied, so its log-in ends.
    mutating func refresh(
        _ index: Int, _ use: RefreshUse, _ terms: LogInTerms?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard !users[index].isDisabled else { return .refused(.disabled) }
        guard let place = users[index].devices.index(of: use.device) else {
            return .refused(.tokenRevoked)
        }
        let device = users[index].devices.all[place]
        let isShared = use.generation == device.generation
        guard var list = device.logIns,
            let position = list.index(of: use.generation)
                ?? list.all.firstIndex(where: { isShared && $0.chain == use.logIn })
        else { return refreshShared(index, place, use, terms, into: &effects) }

        var logIn = list.all.remove(at: position)
        let id = LogInID(device: device.id, generation: logIn.generation)
        // A recovered group may have lost the latest use.
        guard use.serial <= logIn.serial, use.serial < .max, !logIn.hasEnded(at: applied.time)
        else { return .refused(.tokenRevoked) }
        logIn.use(on: terms, at: applied.time)
        guard use.serial + 1 >= logIn.serial, !logIn.hasEnded(at: applied.time) else {
            // Its access tokens from before format 4 may still be valid.
            let endsShared = logIn.chain != nil
            endLogIns(on: device.id, of: index) {
                $0 == id.generation || endsShared && $0 == device.generation
            }
            return revoke(index, into: &effects)
        }
        logIn.serial = use.serial + 1
        list.all.append(logIn)
        users[index].devices.update(place) { $0.logIns = list }
        users[index].devices.use(at: place, applied.time)
        return terms == nil ? .refreshed(serial: logIn.serial) : .opened(opened(id, of: index))
    }

    /// From format 4 on, this gives the log-in a generation of its own.
    private mutating func refreshShared(
        _ index: Int, _ place: Int, _ use: RefreshUse, _ terms: LogInTerms?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let now = applied.time
        let format: ClusterFormat = isThirdFormat ? .third : .rules
        let serial: UInt32
        switch users[index].devices.update(place, { $0.refresh(use, at: now, in: format) }) {
        case .renewed(let next): serial = next
        case .unknown: return .refused(.tokenRevoked)
        case .reused:
            // The token may have been stolen, so everybody who shares its generation must log in.
            endLogIns(on: use.device, of: index) { $0 == use.generation }
            return revoke(index, into: &effects)
        }
        guard let terms else {
            users[index].devices.use(at: place, now)
            return .refreshed(serial: serial)
        }
        var list = users[index].devices.all[place].listedLogIns
        list.catchUp(with: now)
        let began = users[index].devices.update(place) { $0.retire(chain: use.logIn) }
        var logIn = LogIn(generation: list.next, began: began ?? now)
        (logIn.serial, logIn.chain) = (serial, use.logIn)
        logIn.use(on: terms, at: now)
        guard !logIn.hasEnded(at: now), list.next < .max else { return .refused(.tokenRevoked) }
        let isRevoking = list.add(logIn)
        users[index].devices.update(place) { $0.logIns = list }
        users[index].devices.use(at: place, now)
        var opened = opened(LogInID(device: use.device, generation: logIn.generation), of: index)
        if isRevoking { opened.revokedAt = revoke(index, into: &effects).revocation }
        return .opened(opened)
    }

    // MARK: Ending

    /// Removes the device if this was its last log-in. Returns false if there is no such log-in.
    mutating func end(_ id: LogInID, of index: Int) -> Bool {
        guard let place = users[index].devices.index(of: id.device) else { return false }
        let device = users[index].devices.all[place]
        let generations = device.generations
        guard generations.contains(id.generation) else { return false }
        guard generations.count > 1 else { return removeDevice(id.device, of: index) }
        endLogIns(on: id.device, of: index) { $0 == id.generation }
        return true
    }

    /// A log-in from before format 4 cannot be kept: a thief's may have the same generation.
    mutating func endLogIns(of index: Int, except kept: LogInID?) {
        guard let kept, users[index].devices.logIn(kept) != nil else {
            return removeDevices(of: index)
        }
        removeDevices(of: index, except: kept.device)
        if isPlanted(.ownDeviceKeepsLogIns) { return }
        endLogIns(on: kept.device, of: index) { $0 != kept.generation }
    }

    /// Ends some generations of a device that stays. A thief may have registered a push token or
    /// stored key packages, so those stay only if their log-in lives. The caller revokes tokens.
    private mutating func endLogIns(
        on id: DeviceID, of index: Int, where isEnded: (UInt32) -> Bool
    ) {
        guard let place = users[index].devices.index(of: id) else { return }
        let now = applied.time
        let left = users[index].devices.update(place) { device in
            if isEnded(device.generation), device.hasSharedLogIns { device.endSharedLogIns() }
            device.logIns?.all.removeAll { isEnded($0.generation) }
            device.logIns?.catchUp(with: WallTime(milliseconds: now.milliseconds &+ 1_000))
            return device
        }
        if isPlanted(.endedLogInKeepsPush) { return }
        endPush(with: id, of: index) { left.accepts($0 ?? left.generation) && left.logIns != nil }
        if left.logIns?.packagesGeneration.map(left.accepts) != true {
            dropKeyPackages(on: id, of: index)
        }
    }

    /// All tokens are void, so no list may show their log-ins. Devices from before format 4 stay as
    /// they are, because earlier releases apply this command too.
    mutating func endAllLogIns() {
        for index in 0..<users.count {
            for (place, device) in users[index].devices.all.enumerated()
            where device.logIns != nil && !apps.isBot(user(at: index)) {
                users[index].devices.update(place) {
                    $0.endSharedLogIns()
                    $0.logIns?.all = []
                }
            }
        }
    }

    // MARK: The list

    func logIns(of user: UserID) -> MembershipAnswer {
        guard let index = index(of: user) else { return .refused(.notFound) }
        // A bot's devices are its server keys.
        guard !apps.isBot(user) else { return .logIns([]) }
        let rows = users[index].devices.all.reversed().flatMap { device in
            device.generations.reversed().map { generation in
                let id = LogInID(device: device.id, generation: generation)
                var row = ListedLogIn(id, client: device.client)
                if let logIn = users[index].devices.logIn(id) {
                    (row.began, row.ends, row.ip) = (logIn.began, logIn.ends, logIn.ip)
                    row.refreshed = logIn.serial > 0 ? logIn.used : nil
                }
                return row
            }
        }
        return .logIns(rows)
    }
}

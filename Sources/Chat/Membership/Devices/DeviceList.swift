internal import Base
internal import MembershipWire

/// The devices of one user, the least recently used first.
struct DeviceList: Sendable {
    private(set) var all: [Device] = []

    func index(of device: DeviceID) -> Int? { all.firstIndex { $0.id == device } }

    /// Adds a device. If the list is full, the first device is dropped and its tokens stay valid,
    /// as format 1 requires. Commands of later formats call `makeRoom` first.
    mutating func add(_ id: DeviceID, label: String) {
        if all.count == MembershipBounds.devicesMaximum { all.removeFirst() }
        all.append(Device(id: id, label: label))
    }

    /// Records a further log-in on a known device, with a new label. Returns false if the user has
    /// no such device.
    mutating func rename(_ id: DeviceID, label: String) -> Bool {
        guard let place = index(of: id) else { return false }
        all[place].label = label
        move(place)
        return true
    }

    /// If the list is full, removes the least recently used device, preferring those without push
    /// notifications. Returns whether it removed a device.
    mutating func makeRoom() -> Bool {
        guard all.count >= MembershipBounds.devicesMaximum else { return false }
        all.remove(at: all.firstIndex { $0.push == nil } ?? 0)
        return true
    }

    /// The device was used at `now`.
    mutating func use(at place: Int, _ now: WallTime) {
        all[place].lastSeenDay = UInt32(clamping: now.milliseconds / 86_400_000)
        move(place)
    }

    /// Moves the device to the end, as the most recently used.
    private mutating func move(_ place: Int) { all.append(all.remove(at: place)) }

    mutating func update<Result>(_ place: Int, _ body: (inout Device) -> Result) -> Result {
        body(&all[place])
    }

    mutating func remove(at place: Int) { all.remove(at: place) }
    mutating func removeAll(except kept: DeviceID?) { all.removeAll { $0.id != kept } }

    /// Whether this log-in has not ended.
    func accepts(_ logIn: LogInID) -> Bool {
        index(of: logIn.device).map { all[$0].accepts(logIn.generation) } ?? false
    }

    /// Nil if the log-in has ended, or is from before format 4.
    func logIn(_ id: LogInID) -> LogIn? {
        index(of: id.device).flatMap {
            all[$0].logIns?.all.first { $0.generation == id.generation }
        }
    }

    /// The generations (the numbers by which tokens name a log-in) of the device's log-ins that
    /// have not ended. Empty if the user has no such device.
    func generations(of device: DeviceID) -> [UInt32] {
        index(of: device).map { all[$0].generations } ?? []
    }

    /// What is needed to issue tokens for this log-in.
    func opened(_ id: LogInID, of user: UserID) -> OpenedLogIn {
        var opened = OpenedLogIn(of: user, id)
        if let logIn = logIn(id) { (opened.serial, opened.ends) = (logIn.serial, logIn.ends) }
        return opened
    }

    /// The user's list of log-ins. The node that shows it to the user leaves out those that have
    /// expired by its own clock. Log-ins from before format 4 store no times, so they are left out
    /// here once their device has expired.
    func listedLogIns(at now: WallTime) -> [ListedLogIn] {
        all.reversed().flatMap { device in
            device.listed.filter { $0.began != nil || !device.isExpired(at: now) }
        }
    }

    /// Ends all log-ins after the command `voidTokens` has invalidated all tokens, so that lists no
    /// longer show them. Devices without a `LogInList`, which have only log-ins from before format
    /// 4, stay as they are, because stored logs of earlier formats have that command too, and must
    /// give the same state again.
    mutating func endListedLogIns() {
        for place in all.indices where all[place].logIns != nil {
            all[place].endSharedLogIns()
            all[place].logIns?.all = []
        }
    }

    var hasPush: Bool { all.contains { $0.push != nil } }

    mutating func removePush(where isEnded: (Device) -> Bool) {
        for place in all.indices where all[place].push != nil && isEnded(all[place]) {
            all[place].setPush(nil, by: nil)
        }
    }

    /// The push tokens that the same device does not have in the other list.
    func targets(notIn other: DeviceList) -> [PushTarget] {
        all.compactMap { device in
            guard let target = device.push else { return nil }
            let kept = other.index(of: device.id).flatMap { other.all[$0].push }
            return kept?.isSame(as: target) == true ? nil : target
        }
    }

    /// For each device, the generation from which on all log-ins are valid. A revocation tells the
    /// nodes this and `living`, and they reject the user's other log-ins.
    var valid: [LogInID] {
        all.map { LogInID(device: $0.id, generation: $0.logIns?.next ?? $0.generation) }
            .sorted { $0.device < $1.device }
    }

    /// The log-ins below the generations in `valid` that have not ended.
    var living: [LogInID] {
        all.filter { $0.logIns != nil }.flatMap { device in
            device.generations.map { LogInID(device: device.id, generation: $0) }
        }
    }
}

extension DeviceList {
    /// Writes the fields that format 1 has. `encodeRest` writes the others.
    func encodeFirst(into writer: inout ByteWriter) {
        writer.write(UInt32(all.count))
        for device in all { device.encodeFirst(into: &writer) }
    }

    init(readingFirst reader: inout ByteReader) throws(DecodeFailure) {
        let count = try reader.read(UInt32.self)
        try reader.expect(count <= MembershipBounds.devicesMaximum, "devices of a user")
        for _ in 0..<count {
            all.append(Device(id: try reader.read(), label: try reader.readCountedText()))
        }
    }

    func encodeRest(into writer: inout ByteWriter) {
        for place in all.indices { all.read(at: place) { $0.encodeRest(into: &writer) } }
    }

    mutating func readRest(from reader: inout ByteReader) throws(DecodeFailure) {
        for place in all.indices { try all[place].readRest(from: &reader) }
    }
}

extension DeviceList {
    /// Whether the device, or the log-in that registered its push token, has expired.
    func hasPushExpired(of device: Device, at now: WallTime) -> Bool {
        // The registrar is another device of the user that has registered the token for this
        // device.
        let registrar = device.registrar.flatMap(index(of:)).map { all[$0] }
        let owner = device.logIns?.pushGeneration.flatMap {
            logIn(LogInID(device: device.registrar ?? device.id, generation: $0))
        }
        return device.isExpired(at: now) || registrar?.isExpired(at: now) == true
            || owner?.hasEnded(at: now) == true
    }
}

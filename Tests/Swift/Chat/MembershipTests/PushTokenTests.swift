import Base
import ChatTypes
import Membership
import MembershipWire
import Settings
import Testing

@Suite("Push tokens")
struct PushTokenTests {
    private static let mark = PasswordMark("$y$hash")
    private static let phone = PushTarget(provider: "apns", token: "740f")
    private static let day: Int64 = 86_400_000
    private var registry: Registry

    /// User 1 has the devices 1 and 2, and user 2 has device 3.
    init() throws {
        registry = try Registry(users: 2)
        for user: UInt64 in [1, 1, 2] { _ = try registry.change(user, .logIn(nil, Self.mark)) }
    }

    private mutating func set(_ target: PushTarget = phone, on device: UInt64) throws {
        let reply = try registry.change(device < 3 ? 1 : 2, .setPush(DeviceID(device), target))
        #expect(reply == .recorded)
    }

    /// User 1 registers a token for one device with the log-in of another.
    private mutating func register(on device: UInt64, by other: UInt64) throws -> MembershipReply {
        let logIn = LogInID(device: DeviceID(other), generation: 0)
        return try registry.change(1, .registerPush(DeviceID(device), Self.phone, by: logIn))
    }

    /// The devices that would be notified.
    private func ringing() throws -> [UInt64] {
        let now = WallTime(milliseconds: registry.now)
        let answer = try registry.ask(.pushRecipients(among: [UserID(1), UserID(2)], at: now))
        guard case .pushRecipients(let found) = answer else { return [0] }
        return found.flatMap(\.devices).map(\.device.rawValue)
    }

    private static func refresh(_ serial: UInt32) -> AccountCommand.Change {
        .refresh(
            RefreshUse(
                device: DeviceID(1), generation: 0, logIn: 5, serial: serial,
                issued: WallTime(milliseconds: 1_700_000_000_000)))
    }

    private static let reuse = [refresh(0), refresh(1), refresh(0)]

    @Test("belong to the device that registered them last", arguments: [false, true])
    mutating func handedOn(isRestored: Bool) throws {
        registry.upgrade()
        for device: UInt64 in [1, 3, 3, 2, 1] {
            if isRestored { registry = try registry.restored() }
            try set(on: device)
            #expect(try ringing() == [device])
        }
    }

    @Test(
        "are the same in other spellings",
        arguments: [
            ("apns", "740f", "740F", true), ("fcm", "abc", "ABC", false),
            (
                "webpush", #"{"endpoint":"https://push.example/a","keys":{}}"#,
                #"{ "keys": {}, "endpoint": "https:\/\/push.example\/a" }"#, true
            ),
            (
                "webpush", #"{"endpoint":"https://push.example/a"}"#,
                #"{"endpoint":"https://push.example/A"}"#, false
            ),
            ("webpush", "no JSON", "no JSON", true), ("webpush", "{}", "[]", false),
        ])
    mutating func spellings(provider: String, one: String, other: String, isSame: Bool) throws {
        registry.upgrade()
        try set(PushTarget(provider: provider, token: one), on: 1)
        try set(PushTarget(provider: provider, token: other), on: 3)
        #expect(try ringing() == (isSame ? [3] : [1, 3]))
    }

    @Test("of different providers are different")
    mutating func providers() throws {
        registry.upgrade()
        try set(on: 1)
        try set(PushTarget(provider: "fcm", token: Self.phone.token), on: 3)
        #expect(try ringing() == [1, 3])
    }

    @Test("keep the rules of format 2 until the upgrade")
    mutating func secondFormat() throws {
        for device: UInt64 in [1, 2, 3] { try set(on: device) }
        for change in Self.reuse { _ = try registry.change(1, change) }
        registry.now += 40 * Self.day
        _ = try registry.change(2, .logIn(DeviceID(3), Self.mark))
        #expect(try ringing().sorted() == [1, 2, 3])
    }

    @Test("of format 2 stay with the device that was used last", arguments: [0, 1] as [Int64])
    mutating func upgrade(days: Int64) throws {
        for device: UInt64 in [3, 2, 1] { try set(on: device) }
        registry.now += days * Self.day
        _ = try registry.change(1, Self.refresh(0))
        registry = try registry.restored()
        registry.upgrade()
        _ = try registry.register("cleo")
        #expect(try ringing() == [days == 0 ? 3 : 1])
        try set(on: 2)
        #expect(try ringing() == [2])
    }

    @Test(
        "end with the log-in that registered them",
        arguments: [
            reuse, [.logOut(DeviceID(1))], [.removeDevice(DeviceID(1))], [.removeDevices],
            [.setPassword(hash: "$y$new", replacing: nil, keeping: DeviceID(2))],
            [.setDisabled(true), .setDisabled(false)], [.delete], [.erase],
        ] as [[AccountCommand.Change]], [1, 2] as [UInt64])
    mutating func ending(changes: [AccountCommand.Change], device: UInt64) throws {
        registry.upgrade()
        #expect(try register(on: device, by: 1) == .recorded)
        registry = try registry.restored()
        #expect(try ringing() == [device])
        for change in changes { _ = try registry.change(1, change) }
        #expect(try ringing().isEmpty)
        // A request that was on its way.
        #expect(try register(on: device, by: 1) != .recorded)
        try set(on: 3)
        #expect(try ringing() == [3])
    }

    @Test("outlive the log-ins of other devices")
    mutating func others() throws {
        registry.upgrade()
        #expect(try register(on: 2, by: 2) == .recorded)
        for change in Self.reuse + [.logOut(DeviceID(1))] { _ = try registry.change(1, change) }
        #expect(try ringing() == [2])
    }

    @Test("end when all tokens are voided, unless they are those of server keys")
    mutating func voided() throws {
        registry.upgrade()
        try set(on: 1)
        let hash = Bytes([UInt8](repeating: 1, count: 32))
        _ = try registry.apply(.app(.createKey(name: "shop", hash: hash, rights: [.read])))
        let target = PushTarget(provider: "fcm", token: "bot")
        #expect(try registry.change(3, .setPush(DeviceID(4), target)) == .recorded)
        _ = try registry.apply(.timeline(.voidTokens))
        #expect(try ringing().isEmpty)
        let later = WallTime(milliseconds: registry.now + 99 * Self.day)
        #expect(
            try registry.ask(.pushRecipients(among: [UserID(3)], at: later)) != .pushRecipients([]))
    }

    @Test("end with a device that makes room")
    mutating func evicted() throws {
        registry.upgrade()
        for device: UInt64 in 3...35 {
            if device > 3 { _ = try registry.change(2, .logIn(nil, Self.mark)) }
            try set(PushTarget(provider: "fcm", token: "\(device)"), on: device)
        }
        try set(PushTarget(provider: "fcm", token: "3"), on: 1)
        #expect(try ringing() == [1] + Array(4...35))
    }

    @Test("end with a log-in that expires, and the next log-in does not bring them back")
    mutating func expired() throws {
        registry.upgrade()
        try set(on: 1)
        try set(PushTarget(provider: "fcm", token: "tablet"), on: 3)
        let lifetime = GatewaySettings().refreshLifetime.nanoseconds / 1_000_000
        registry.now += lifetime
        #expect(try ringing() == [1, 3])
        _ = try registry.change(1, Self.refresh(0))
        registry.now += Self.day
        #expect(try ringing() == [1])
        _ = try registry.change(2, .logIn(DeviceID(3), Self.mark))
        #expect(try ringing() == [1])
    }

    @Test("are dropped only while the device has them")
    mutating func dropped() throws {
        registry.upgrade()
        try set(on: 1)
        let earlier = PushTarget(provider: "apns", token: "01")
        #expect(try registry.change(1, .dropPush(DeviceID(1), earlier)) == .recorded)
        #expect(try registry.change(1, .dropPush(DeviceID(9), Self.phone)) == .recorded)
        #expect(try ringing() == [1])
        #expect(try registry.change(1, .dropPush(DeviceID(1), Self.phone)) == .recorded)
        #expect(try ringing().isEmpty)
    }

    @Test("keep their options, and outlive a removal that names the earlier ones")
    mutating func options() throws {
        registry.upgrade()
        var options = PushOptions(environment: .sandbox, bundleID: "org.example")
        let target = PushTarget(provider: "apns", token: Self.phone.token, options: options)
        try set(on: 3)
        try set(target, on: 1)
        registry = try registry.restored()
        #expect(try registry.change(1, .dropPush(DeviceID(1), Self.phone)) == .recorded)
        #expect(try ringing() == [1])
        #expect(try registry.change(1, .dropPush(DeviceID(1), target)) == .recorded)
        #expect(try ringing().isEmpty)
        options.bundleID = String(repeating: "a", count: 156)
        let long = PushTarget(provider: "apns", token: "7", options: options)
        #expect(
            try registry.change(1, .setPush(DeviceID(1), long)) == .refused(.invalidField("token")))
    }

    @Test("have up to 1 KiB in format 2, and 4 KiB in format 3", arguments: [1_024, 4_096])
    mutating func size(bytes: Int) throws {
        if bytes > 1_024 { registry.upgrade() }
        var target = PushTarget(provider: "fcm", token: String(repeating: "a", count: bytes))
        try set(target, on: 1)
        target.token += "a"
        let reply = try registry.change(1, .setPush(DeviceID(1), target))
        #expect(reply == .refused(.invalidField("token")))
    }

    @Test("have one owner after any commands, also on a replica that began with a snapshot")
    mutating func random() throws {
        var random = SeededRandom(seed: 37)
        registry.upgrade()
        var other = registry
        var newest: UInt64 = 3
        for _ in 0..<2_000 {
            func device() -> DeviceID { DeviceID(newest - random.below(min(newest, 6))) }
            let change: AccountCommand.Change =
                switch random.below(8) {
                case 0: .logIn(nil, Self.mark)
                case 1: .logOut(device())
                case 2: .dropPush(device(), Self.phone)
                case 3:
                    .registerPush(device(), Self.phone, by: .init(device: device(), generation: 0))
                default: .setPush(device(), random.chance(0.8) ? Self.phone : nil)
                }
            let user = 1 + random.below(UInt64(2))
            if random.chance(0.05) { other = try other.restored() }
            let reply = try registry.change(user, change)
            if case .loggedIn(let device, _, _) = reply { newest = device.rawValue }
            #expect(try other.change(user, change) == reply)
            #expect(try ringing().count <= 1)
        }
        #expect(other.machine.digest == registry.machine.digest)
    }
}

import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import TestSupport
import Testing

/// Most tests run with one group and with four. Anna has the packages `1` to `20`, and `last`.
@Suite("Key packages")
struct KeyPackageTests {
    private struct Scene {
        typealias LogIn = (user: UserID, device: DeviceID)

        var cluster = SplitRegistry()
        let anna: UserID
        /// With four groups, the first one is not in Anna's.
        let others: [UserID]
        var phone: LogIn

        init(groupsCount: Int, isFourthFormat: Bool = false) throws {
            if isFourthFormat {
                cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: .fourth)
            }
            let users = try cluster.register(0..<18)
            let isLow = { (user: UserID) in PartitionID.inAccounts(user).rawValue < 512 }
            anna = try #require(users.first(where: isLow))
            others = users.filter { !isLow($0) } + users.filter(isLow).dropFirst()
            phone = (anna, DeviceID(0))
            phone = try logIn(anna)
            try store(1...20, lastResort: "last")
            for place in [0, 1, 0].prefix(groupsCount - 1) { try cluster.split(place) }
        }

        mutating func logIn(_ user: UserID) throws -> LogIn {
            let reply = try change(user, .logIn(nil, PasswordMark("x")))
            guard case .loggedIn(let device, _, _) = reply else {
                throw SplitRegistry.Unexpected(outcome: .reply(reply))
            }
            return (user, device)
        }

        @discardableResult
        mutating func change(_ user: UserID, _ change: AccountCommand.Change) throws
            -> MembershipReply
        {
            try cluster.decide(.account(AccountCommand(user, change)))
        }

        mutating func befriend(_ user: UserID) throws {
            try change(user, .requestFriend(anna))
            try change(anna, .acceptFriend(user))
        }

        @discardableResult
        mutating func store(
            _ numbers: some Sequence<Int>, lastResort: Bytes? = nil, on other: LogIn? = nil,
            _ label: KeyPackageLabel = KeyPackageLabel()
        ) throws -> MembershipReply {
            let (user, device) = other ?? phone
            let command = KeyPackageCommand.store(
                of: user, by: LogInID(device: device, generation: 0),
                oneTime: numbers.map { Bytes(String($0)) }, lastResort: lastResort, label)
            return try cluster.decide(.keyPackages(command))
        }

        /// What all these claims get of Anna, such as `1 2 last`.
        mutating func claim(
            by user: UserID, times: Int = 1, on device: DeviceID = DeviceID(0),
            isConfined: Bool = false, needsConsent: Bool = true, suite: UInt16? = nil
        ) throws -> String {
            let claim = KeyPackageClaim(
                by: Viewer(user, needsSharedChat: isConfined), on: device, of: [anna, anna],
                needsConsent: needsConsent, suite: suite)
            let all = try (0..<times).flatMap { _ in
                try given(in: cluster.run(.decide(.keyPackages(.claim(claim)))))
            }
            #expect(all.allSatisfy { $0.isLastResort == $0.bytes.equals("last") })
            return all.compactMap(\.bytes.text).joined(separator: " ")
        }

        /// The number of one-time packages of each of Anna's devices that has a stock.
        mutating func counts() throws -> [UInt8] {
            let answer = try cluster.lookUp(.chatList(user: anna, since: .zero))
            guard case .chatList(let list) = answer else {
                throw SplitRegistry.Unexpected(outcome: .answer(answer))
            }
            return list.keyPackages.map(\.oneTimeCount)
        }

        /// A group of `creator` and Anna.
        mutating func createGroup(by creator: UserID, isSealed: Bool = true) throws -> ChatID {
            var group = CreateGroup(actor: creator, title: "", members: [anna])
            group.isSealed = isSealed
            let reply = try cluster.decide(.createGroup(group))
            guard case .settled(let chat, _, _, _) = reply else {
                throw SplitRegistry.Unexpected(outcome: .reply(reply))
            }
            return chat
        }

        mutating func devicesTold(to chat: ChatID) throws -> [DeviceChange]? {
            try cluster.settle()
            return cluster.delivered?[chat]?.devices
        }

        mutating func restart() throws {
            for place in cluster.groups.indices { try cluster.restart(place) }
        }
    }

    private static func given(in outcome: AccountCall.Outcome) throws -> [GivenKeyPackage] {
        guard case .reply(.keyPackages(let given)) = outcome else {
            throw SplitRegistry.Unexpected(outcome: outcome)
        }
        return given
    }

    @Test("a repeated request brings back none that was given or replaced", arguments: [1, 4])
    func givenOnce(groupsCount: Int) throws {
        var scene = try Scene(groupsCount: groupsCount)
        #expect(try scene.claim(by: scene.others[0], times: 2) == "1 2")
        try scene.restart()
        try scene.store(1...20, lastResort: "last")
        #expect(try scene.counts() == [18])
        try scene.store([21, 21, 22, 23])
        try scene.store(1...20)
        #expect(try scene.counts() == [20])
        #expect(try scene.claim(by: scene.others[0]) == "4")
    }

    @Test("a claim gets a package of its suite, or one that names none", arguments: [1, 4])
    func suites(groupsCount: Int) throws {
        var scene = try Scene(groupsCount: groupsCount, isFourthFormat: true)
        let ben = scene.others[0]
        try scene.befriend(ben)
        try scene.store([2, 31, 32], KeyPackageLabel(suite: 3))
        try scene.restart()
        #expect(try scene.counts() == [2])
        #expect(try scene.claim(by: ben, times: 3, suite: 3) == "31 32")
        #expect(try [scene.claim(by: ben, suite: 1), scene.claim(by: ben)] == ["1", "2"])
        #expect(try scene.counts() == [18])
        for suite: UInt16 in [4, 5] {
            try scene.store([Int(suite) * 10], KeyPackageLabel(suite: suite))
        }
        #expect(
            try scene.store([60], KeyPackageLabel(suite: 6)) == .refused(.invalidField("suite")))
    }

    @Test("packages with a suite come before those without, and all share one limit of bytes")
    func laterSuite() throws {
        var scene = try Scene(groupsCount: 1, isFourthFormat: true)
        let ben = scene.others[0]
        try scene.befriend(ben)
        #expect(try scene.claim(by: ben, times: 2) == "1 2")
        try scene.store(31...50, KeyPackageLabel(suite: 1))
        #expect(try scene.counts() == [20])
        #expect(try scene.claim(by: ben) == "31")
        let large = (0...UInt8(20)).map {
            Bytes([UInt8](repeating: $0, count: KeyPackageBounds.bytesMaximum))
        }
        let command = KeyPackageCommand.store(
            of: scene.anna, by: LogInID(device: scene.phone.device, generation: 0),
            oneTime: Array(large.dropFirst()), lastResort: large[0], KeyPackageLabel(suite: 2))
        let reply = try scene.cluster.decide(.keyPackages(command))
        #expect(reply == .refused(.invalidField("packages")))
    }

    @Test("a package is not given after its end, and makes room first")
    func ends() throws {
        var scene = try Scene(groupsCount: 1, isFourthFormat: true)
        let ben = scene.others[0]
        try scene.befriend(ben)
        let end = WallTime(milliseconds: scene.cluster.now + 1_000)
        try scene.store([21], lastResort: "last", KeyPackageLabel(expires: end))
        try scene.restart()
        scene.cluster.now += 1_000
        #expect(
            try scene.store([22], KeyPackageLabel(expires: end))
                == .refused(.invalidField("expires")))
        #expect(try scene.counts() == [19])
        try scene.store([22])
        #expect(try scene.claim(by: ben, times: 6) == "2 3 4 5 6")
    }

    @Test(
        "only sealed chats hear of devices with packages, since format 4", arguments: [1, 4],
        [false, true])
    func notices(groupsCount: Int, isFourthFormat: Bool) throws {
        var scene = try Scene(groupsCount: groupsCount, isFourthFormat: isFourthFormat)
        let sealed = try [scene.others[0], scene.anna].map { try scene.createGroup(by: $0) }
        let plain = try scene.createGroup(by: scene.others[0], isSealed: false)
        let (laptop, browser) = (try scene.logIn(scene.anna), try scene.logIn(scene.anna))
        try scene.store([], on: browser)
        try scene.store([31], on: laptop)
        try scene.store([32], on: laptop)
        try scene.restart()
        try scene.change(scene.anna, .removeDevice(browser.device))
        try scene.change(scene.anna, .removeDevice(scene.phone.device))
        try scene.restart()
        let all = [
            DeviceChange(added: [laptop.device]), DeviceChange(removed: [scene.phone.device]),
        ]
        for chat in sealed {
            #expect(try scene.devicesTold(to: chat) == (isFourthFormat ? all : []))
        }
        #expect(try scene.devicesTold(to: plain) == [])
    }

    @Test("a device is announced again when a claim can get a package of it again")
    func noticeAfterEnd() throws {
        var scene = try Scene(groupsCount: 1, isFourthFormat: true)
        let chat = try scene.createGroup(by: scene.others[0])
        let end = WallTime(milliseconds: scene.cluster.now + 1_000)
        let added = DeviceChange(added: [scene.phone.device])
        try scene.store([31], KeyPackageLabel(suite: 1, expires: end))
        try scene.store([32], KeyPackageLabel(suite: 1, expires: end))
        #expect(try scene.devicesTold(to: chat) == [added])
        scene.cluster.now += 1_000
        try scene.store([31], KeyPackageLabel(suite: 1))
        #expect(try scene.devicesTold(to: chat) == [added])
        try scene.store([33], KeyPackageLabel(suite: 1))
        #expect(try scene.devicesTold(to: chat) == [added, added])
    }

    @Test("since format 4, packages end when all tokens are voided", arguments: [false, true])
    func voidedTokens(isFourthFormat: Bool) throws {
        var scene = try Scene(groupsCount: 1, isFourthFormat: isFourthFormat)
        #expect(try scene.cluster.apply(.timeline(.voidTokens), at: 0).revocation != nil)
        #expect(try scene.claim(by: scene.others[0]) == (isFourthFormat ? "" : "1"))
    }

    @Test("too many notices in an hour stop new devices, but no removal", .needsOptimizer)
    func rateOfNotices() throws {
        var scene = try Scene(groupsCount: 1, isFourthFormat: true)
        let chats = try (0..<100).map { _ in try scene.createGroup(by: scene.anna) }
        var device = scene.phone
        for _ in 0..<KeyPackageBounds.noticesMaximum / 200 {
            try scene.change(scene.anna, .removeDevice(device.device))
            device = try scene.logIn(scene.anna)
            try scene.store([1], on: device)
            try scene.cluster.settle()
        }
        try scene.change(scene.anna, .removeDevice(device.device))
        #expect(try scene.devicesTold(to: chats[0])?.last == DeviceChange(removed: [device.device]))
        try scene.restart()
        device = try scene.logIn(scene.anna)
        #expect(try scene.store([1], on: device) == .refused(.limitReached))
        scene.cluster.now += 3_600_000
        try scene.store([1], on: device)
        #expect(try scene.counts() == [1])
    }

    @Test("one claimant gets five in an hour, and then the last resort", arguments: [1, 4])
    func rateOfOne(groupsCount: Int) throws {
        var scene = try Scene(groupsCount: groupsCount)
        let ben = scene.others[0]
        #expect(try scene.claim(by: ben, times: 6) == "1 2 3 4 5 last")
        try scene.restart()
        try scene.befriend(ben)
        scene.cluster.now += 3_599_999
        #expect(try scene.claim(by: ben) == "last")
        scene.cluster.now += 1
        #expect(try scene.claim(by: ben) == "6")
    }

    @Test("strangers leave half of the stock, however long they try", arguments: [1, 4])
    func reserve(groupsCount: Int) throws {
        var scene = try Scene(groupsCount: groupsCount)
        for stranger in scene.others.prefix(5) {
            // A request that she has not accepted makes no contact.
            try scene.cluster.decide(.privacy(.createDirect(actor: stranger, other: scene.anna)))
            _ = try scene.claim(by: stranger, times: 5)
            try scene.store(1...20)
            scene.cluster.now += 3_600_000
        }
        for contact in scene.others.suffix(3) { try scene.befriend(contact) }
        let got = try scene.others.suffix(3).map { try scene.claim(by: $0, times: 4) }
        #expect(got == ["11 12 13 14", "15 16 17 18", "19 20 last last"])
    }

    @Test("strangers get 10 in an hour and contacts 60, however many she adds", arguments: [1, 4])
    func totalRates(groupsCount: Int) throws {
        var scene = try Scene(groupsCount: groupsCount)
        var counts: [Int] = []
        for (place, user) in scene.others.prefix(16).enumerated() {
            if place >= 3 { try scene.befriend(user) }
            try scene.store((0..<5).map { 100 + 5 * place + $0 })
            let got = try scene.claim(by: user, times: 5).split(separator: " ")
            counts.append(got.count { $0 != "last" })
        }
        let ofContacts: [Int] = Array(repeating: 5, count: 12) + [0]
        #expect(counts == [5, 5, 0] + ofContacts)
    }

    @Test("only those who may reach her get one", arguments: [1, 4])
    func consent(groupsCount: Int) throws {
        var scene = try Scene(groupsCount: groupsCount)
        let (anna, ben, cleo) = (scene.anna, scene.others[0], scene.others[1])
        #expect(try scene.claim(by: ben, isConfined: true) == "")
        try scene.cluster.decide(.privacy(.createDirect(actor: cleo, other: anna)))
        try scene.cluster.decide(.privacy(.declineAll(of: cleo, by: anna)))
        #expect(try scene.claim(by: cleo) == "")
        try scene.cluster.decide(.privacy(.choose(PrivacyChange(reach: .friends), by: anna)))
        #expect(try scene.claim(by: ben) == "")
        #expect(try scene.claim(by: ben, needsConsent: false) == "1")
        try scene.cluster.decide(.createGroup(CreateGroup(actor: anna, title: "", members: [ben])))
        #expect(try scene.claim(by: ben, isConfined: true) == "2")
        try scene.change(anna, .block(ben))
        #expect(try scene.claim(by: ben, needsConsent: false) == "")
        let tablet = try scene.logIn(anna)
        try scene.store([50], on: tablet)
        #expect(try scene.claim(by: anna, on: tablet.device, isConfined: true) == "3")
        #expect(try scene.counts() == [17, 1])
    }

    @Test("they end with the device, and a late request stores none", arguments: [1, 4])
    func endOfDevice(groupsCount: Int) throws {
        let start = try Scene(groupsCount: groupsCount)
        let device = start.phone.device
        let reuse = [0, 1, 0].map { (serial: UInt32) -> AccountCommand.Change in
            let issued = WallTime(milliseconds: start.cluster.now)
            return .refresh(
                RefreshUse(device: device, generation: 0, logIn: 5, serial: serial, issued: issued))
        }
        let endings: [[AccountCommand.Change]] = [
            [.logOut(device)], [.removeDevice(device)], [.delete], [.erase], reuse,
            [.setPassword(hash: "y", replacing: nil, keeping: nil)],
            Array(repeating: .logIn(nil, PasswordMark("x")), count: 32),
        ]
        for changes in endings {
            var scene = start
            for change in changes { try scene.change(scene.anna, change) }
            #expect(try scene.store([21]) == .refused(.tokenRevoked), "\(changes[0])")
            #expect(try scene.claim(by: scene.others[0]) == "")
            #expect(try scene.counts() == (changes == reuse ? [0] : []))
        }
        var unused = start
        unused.cluster.now += 32 * Registry.dayMilliseconds
        #expect(try unused.claim(by: unused.others[0]) == "")
    }

    @Test(
        "a loss drops the one-time ones", arguments: [1, 4], [Timeline.Cause.restore, .recovery])
    func loss(groupsCount: Int, cause: Timeline.Cause) throws {
        var scene = try Scene(groupsCount: groupsCount)
        let place = scene.cluster.place(of: .inAccounts(scene.anna))
        var registry = scene.cluster.groups[place].registry
        registry.rules.timelines.begin(
            Timeline(
                id: TimelineID(2), cause: cause, era: .first, shared: LogIndex(registry.index),
                time: WallTime(milliseconds: registry.now)))
        registry.machine.follow(registry.rules)
        scene.cluster.groups[place].registry = registry
        scene.cluster.groups[place].twin = nil
        try scene.store(2...21)
        // Neither a start nor a split is a new loss.
        try scene.restart()
        try scene.cluster.split(place)
        #expect(try scene.claim(by: scene.others[0], times: 2) == "21 last")
    }

    @Test("a split during a claim takes one of each device", arguments: 0..<7, [0, 1])
    func splitDuringClaim(stepsCount: Int, place: Int) throws {
        var scene = try Scene(groupsCount: 2)
        let users = [scene.anna] + scene.others.prefix(9)
        for user in users.dropFirst() { try scene.store(1...9, on: scene.logIn(user)) }
        let claim = KeyPackageClaim(
            by: Viewer(scene.others[9]), on: DeviceID(0), of: users, needsConsent: true)
        var call = RunningCall(.decide(.keyPackages(.claim(claim))), among: scene.cluster.shares)
        var outcome: AccountCall.Outcome?
        for step in 0..<30 where outcome == nil {
            if step == stepsCount { try scene.cluster.split(place) }
            outcome = try call.proceed(in: &scene.cluster)
        }
        let given = try Self.given(in: #require(outcome))
        #expect(given.map(\.user) == users.sorted())
        #expect(given.allSatisfy { $0.bytes.equals("1") })
    }

    @Test("a refused or an empty request stores nothing")
    func refusals() throws {
        var scene = try Scene(groupsCount: 1)
        #expect(try scene.claim(by: scene.others[0]) == "1")
        #expect(try scene.store(30...50) == .refused(.invalidField("packages")))
        let bad: [Bytes] = ["", "1", "2", "30", Bytes([UInt8](repeating: 1, count: 4_097))]
        for bytes in bad {
            let reply = try scene.store([30], lastResort: bytes)
            #expect(reply == .refused(.invalidField("last_resort")))
        }
        try scene.store([Int](), on: scene.logIn(scene.anna))
        #expect(try scene.counts() == [19])
        let claim = KeyPackageClaim(
            by: Viewer(scene.anna), on: DeviceID(0), of: scene.others, needsConsent: true)
        let command = MembershipCommand.keyPackages(.claim(claim))
        #expect(try scene.cluster.decide(command) == .refused(.invalidField("users")))
    }
}

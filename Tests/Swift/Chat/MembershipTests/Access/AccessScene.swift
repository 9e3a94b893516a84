import Base
import ChatTypes
import Credentials
import CrossGroup
import Membership
import MembershipWire
import Testing

/// Anna's account, in one group or among four. After each command, all groups restart from their
/// snapshots and check their invariants, and nodes must accept exactly the listed log-ins.
struct AccessScene {
    static let minute: Int64 = 60_000
    static let day = 24 * 60 * minute
    static let secret: Bytes = "12345678901234567890"

    var cluster = SplitRegistry()
    let anna: UserID
    /// With four membership groups, Ben is in another one than Anna.
    let ben: UserID
    var terms = LogInTerms(ip: "203.0.113.7")
    /// Those that have come with replies, since the test cleared them.
    var notices: [AccountNotice] = []
    private var opened: Set<LogInID> = []

    init(groupsCount: Int = 1) throws {
        let users = try cluster.register(0..<6)
        let isLow = { (user: UserID) in PartitionID.inAccounts(user).rawValue < 512 }
        anna = try #require(users.first(where: isLow))
        ben = try #require(users.first { !isLow($0) })
        for place in [0, 1, 0].prefix(groupsCount - 1) { try cluster.split(place) }
    }

    var now: WallTime { WallTime(milliseconds: cluster.now) }

    // MARK: Commands

    /// Returns the reply without its notice.
    @discardableResult
    mutating func decide(_ command: MembershipCommand) throws -> MembershipReply {
        var reply = try cluster.decide(command)
        try cluster.settle()
        if case .noticed(let notice, let inner) = reply {
            notices.append(notice)
            reply = inner
        }
        for place in cluster.groups.indices {
            cluster.machines[place].checkInvariants()
            try cluster.restart(place)
        }
        try expectRevocationOfEnded()
        return reply
    }

    private mutating func expectRevocationOfEnded() throws {
        let living = try living()
        opened.formUnion(living)
        // Tokens of a log-in with an age limit expire by themselves.
        guard terms.secondsMaximum == 0 else { return }
        var last: Revocation?
        for case .revoked(let revocation) in cluster.effects where revocation.user == anna {
            last = revocation
        }
        let accepted = opened.filter { last?.accepts($0.device, generation: $0.generation) ?? true }
        #expect(accepted == Set(living))
    }

    /// Nil if the change is made.
    @discardableResult
    mutating func change(
        _ change: AccessChange, of user: UserID? = nil, by caller: Caller = .trusted
    ) throws -> MembershipRefusal? {
        try decide(.access(.change(user ?? anna, change, by: caller))).refusal
    }

    mutating func tryLogIn(on device: DeviceID? = nil, code: OneTimeCode? = nil) throws
        -> MembershipReply
    {
        try decide(.access(.logIn(anna, device, PasswordProof(mark(), code: code), terms)))
    }

    @discardableResult
    mutating func logIn(on device: DeviceID? = nil) throws -> LogInID {
        try #require(try tryLogIn(on: device).opened).id
    }

    /// A log-in of format 3.
    mutating func logInEarlier(on device: DeviceID? = nil) throws -> LogInID {
        let reply = try decide(.account(AccountCommand(anna, .logIn(device, mark()))))
        guard case .loggedIn(let device, let generation, _) = reply else {
            throw SplitRegistry.Unexpected(outcome: .reply(reply))
        }
        return LogInID(device: device, generation: generation)
    }

    @discardableResult
    mutating func refresh(_ id: LogInID, serial: UInt32 = 0, chain: UInt64 = 1) throws
        -> MembershipReply
    {
        let use = RefreshUse(
            device: id.device, generation: id.generation, logIn: chain, serial: serial, issued: now)
        return try decide(.access(.refresh(anna, use, terms)))
    }

    /// A log-in that is no proof any more.
    mutating func oldLogIn(on device: DeviceID? = nil) throws -> LogInID {
        let id = try logIn(on: device)
        try refresh(id)
        return id
    }

    @discardableResult
    mutating func setPassword(by id: LogInID) throws -> MembershipRefusal? {
        try change(.setPassword(hash: "new", replacing: mark()), by: withPassword(id))
    }

    @discardableResult
    mutating func reset() throws -> MembershipRefusal? {
        try change(
            .resetPassword(hash: "reset", replacing: mark(), codesEnded: access().codesEnded))
    }

    @discardableResult
    mutating func confirm(_ text: String, of user: UserID? = nil) throws -> MembershipRefusal? {
        try change(.confirmEmail(text, codesEnded: account(user).access.codesEnded), of: user)
    }

    mutating func withPassword(_ id: LogInID, code: OneTimeCode? = nil) throws -> Caller {
        .logIn(id, PasswordProof(try mark(), code: code), isStrict: true)
    }

    // MARK: Queries

    mutating func account(_ user: UserID? = nil) throws -> Account {
        try #require(try find(.user(user ?? anna)))
    }

    mutating func find(_ query: MembershipQuery) throws -> Account? {
        if case .account(let account) = try cluster.lookUp(query) { account } else { nil }
    }

    mutating func access() throws -> AccessStatus { try account().access }
    mutating func mark() throws -> PasswordMark { PasswordMark(try account().hash) }

    mutating func list() throws -> [ListedLogIn] {
        let answer = try cluster.lookUp(.logIns(of: anna))
        guard case .logIns(let rows) = answer else {
            throw SplitRegistry.Unexpected(outcome: .answer(answer))
        }
        return rows
    }

    mutating func living() throws -> [LogInID] { try list().map(\.id) }

    mutating func chatList() throws -> UserChatList {
        let answer = try cluster.lookUp(.chatList(user: anna, since: .zero))
        guard case .chatList(let list) = answer else {
            throw SplitRegistry.Unexpected(outcome: .answer(answer))
        }
        return list
    }
}

extension Caller {
    static func token(_ id: LogInID, isStrict: Bool = false) -> Caller {
        .logIn(id, nil, isStrict: isStrict)
    }
}

extension MembershipReply {
    var opened: OpenedLogIn? { if case .opened(let logIn) = self { logIn } else { nil } }
    var refusal: MembershipRefusal? {
        if case .refused(let refusal) = self { refusal } else { nil }
    }
}

import Base
import ChatTypes
import Membership
import MembershipWire
import TestSupport
import Testing

/// One undivided machine is the model. Calls run one at a time, so nothing may differ but ids.
@Suite("Groups that split, beside one that does not")
struct SameAnswersTests {
    private struct Run {
        let format: ClusterFormat
        var values: RandomValues
        var whole = Registry()
        var cluster = SplitRegistry()
        var wholeNaming = Naming()
        var naming = Naming()
        /// Those who call, by their ids in `whole`. They have the same order in `cluster`, because
        /// that order chooses among heirs.
        var users: [UserID] = []
        var history: [String] = []
        /// Whether half of the calls come from keys that manage all chats.
        var hasKeys = false

        init(seed: UInt64, format: ClusterFormat) throws {
            self.format = format
            values = RandomValues(seed: seed)
            whole.upgrade()
            for _ in 0..<seed % 3 { try split() }
            let ids = try cluster.register(0..<7)
            for (number, user) in ids.enumerated().sorted(by: { $0.element < $1.element }) {
                _ = try whole.apply(
                    .register(name: "first\(number)", displayName: "", email: "", hash: "x"))
                users.append(UserID(UInt64(users.count + 1)))
                _ = (naming.text(user), wholeNaming.text(users[users.count - 1]))
            }
        }

        mutating func split() throws {
            try cluster.split(values.random.below(cluster.groups.count))
        }

        /// The same random value, with the ids of each side.
        mutating func draw<Value>(_ body: (inout RandomValues) -> Value) throws -> (Value, Value) {
            let known = try KnownIDs(users) { try whole.ask($1) }
            var twin = values
            (values.known, twin.known) = (known, wholeNaming.translate(known, to: naming))
            return (body(&values), body(&twin))
        }

        mutating func expectSame(_ model: Any, _ found: Any, after cause: Any) throws {
            let (expected, actual) = (wholeNaming.text(model), naming.text(found))
            guard expected != actual else { return }
            throw Difference(
                description: history.suffix(12).joined(separator: "\n")
                    + "\n\(wholeNaming.text(cause))\n  whole: \(expected)\n  split: \(actual)")
        }

        mutating func call() throws {
            let (plain, command) = try draw { [format, hasKeys] in
                hasKeys && $0.flag() ? $0.keyCall() : $0.call(in: format)
            }
            guard try !isDirectChatOfDeleted(plain) else { return }
            let expected = try whole.apply(plain)
            var effects = whole.effects
            while let change = whole.announced.popLast() {
                let (chat, version) = (change.chat.rawValue, change.version)
                _ = try whole.deliver(chat, version: version, seq: version * 10)
                effects += whole.effects
            }
            cluster.effects = []
            let reply = try cluster.decide(command)
            try cluster.settle()
            try expectSame(expected.settled.seen(by: plain), reply.seen(by: plain), after: plain)
            try expectSame(
                effects.forUsers(after: plain), cluster.effects.forUsers(after: command),
                after: plain)
            history.append("\(wholeNaming.text(plain)) -> \(wholeNaming.text(expected))")
            admitNewUser()
        }

        /// Whether a deleted account creates a direct chat. Nodes refuse such a call before it
        /// reaches a group, and only a split group would close the chat.
        private func isDirectChatOfDeleted(_ command: MembershipCommand) throws -> Bool {
            switch command {
            case .createDirect(let actor, _), .privacy(.createDirect(let actor, _)),
                .app(.createDirect(let actor, _, _, _)):
                guard case .account(let account) = try whole.ask(.user(actor)) else { return false }
                return account.isDeleted
            default: return false
            }
        }

        private mutating func admitNewUser() {
            guard let (model, user) = Array(zip(wholeNaming.users, naming.users)).last,
                !users.contains(model), users.count < 10
            else { return }
            let others = wholeNaming.translate(KnownIDs(users: users), to: naming).users
            if others.allSatisfy({ $0 < user }) { users.append(model) }
        }

        mutating func ask() throws {
            let now = WallTime(milliseconds: whole.now)
            let (plain, queries) = try draw { [format] values in
                let questions = values.questions(at: now)
                guard format >= .fourth else { return questions }
                let user = values.user()
                var copy = values
                let viewer = Viewer(user, scope: copy.flag() ? .related : .relatedOrListed)
                let others = (0..<3).map { _ in copy.user() }
                let profiles: [ProfileQuery] = [.profiles(others), .user(copy.user())]
                let page: MembershipQuery = .people(
                    actors: [], others: others, in: [copy.chat()], for: viewer)
                return questions + [.logIns(of: user), .ownAccount(user), page]
                    + profiles.map { MembershipQuery.privacy(.profiles($0, for: viewer)) }
                    + RandomValues.addresses.map(MembershipQuery.account)
            }
            for (plain, query) in zip(plain, queries) {
                guard Self.directory(query, from: 0) != nil else {
                    try expectSame(try whole.ask(plain), try cluster.lookUp(query), after: plain)
                    continue
                }
                let expected = try Self.search(plain) { try whole.ask($0) }
                let found = try Self.search(query) { try cluster.lookUp($0) }
                try expectSame(expected, found, after: plain)
            }
        }

        /// Nil unless the query reads the accounts in turn.
        private static func directory(
            _ query: MembershipQuery, from position: UInt64
        ) -> MembershipQuery? {
            switch query {
            case .privacy(.directoryByWords(let text, _, let viewer)):
                .privacy(.directoryByWords(text, position: position, for: viewer))
            default: nil
            }
        }

        /// The names on all pages of a search in the directory.
        private static func search(
            _ query: MembershipQuery, ask: (MembershipQuery) throws -> MembershipAnswer
        ) rethrows -> [String] {
            guard case .directory(let profiles, let next) = try ask(query) else {
                return ["refused"]
            }
            let rest = try next.flatMap { directory(query, from: $0) }.map {
                try search($0, ask: ask)
            }
            return (profiles.map { $0.name.hasPrefix("~") ? "~" : $0.name } + (rest ?? [])).sorted()
        }

        mutating func step() throws {
            switch values.random.below(100) {
            case 0..<3 where cluster.groups.count < 8: try split()
            case 3: try cluster.restart(values.random.below(cluster.groups.count))
            case 4:
                whole.now += Int64(values.random.below(90_000_000))
                cluster.now = whole.now
            case 5..<13: try ask()
            default: try call()
            }
        }
    }

    private struct Difference: Error, CustomStringConvertible { let description: String }

    @Test("give the same to keys that manage all chats", arguments: Workload.seeds(partitionSeeds))
    func keys(seed: UInt64) throws {
        var run = try Run(seed: seed, format: .fourth)
        run.hasKeys = true
        for _ in 0..<300 { try run.step() }
        run.whole.machine.checkInvariants()
        #expect(run.cluster.groups.count > 1)
    }

    @Test(
        "give the same replies, answers and updates", arguments: Workload.seeds(partitionSeeds),
        [ClusterFormat.third, .fourth])
    func same(seed: UInt64, format: ClusterFormat) throws {
        var run = try Run(seed: seed, format: format)
        for _ in 0..<(format == .third ? 400 : 700) { try run.step() }
        #expect(run.cluster.groups.count > 1 && run.naming.chats.count > 5)
        var counts: [UInt64] = [0, 0]
        for group in run.cluster.groups {
            guard case .counts(let users, let chats, _) = try group.registry.ask(.counts) else {
                continue
            }
            counts = [counts[0] + users, counts[1] + chats]
        }
        #expect(
            try run.whole.ask(.counts) == .counts(users: counts[0], chats: counts[1], outbox: 0))
    }
}

extension MembershipReply {
    /// These calls only wait for a change of rights. A split group does so without naming it.
    fileprivate func seen(by command: MembershipCommand) -> MembershipReply {
        switch (self, command) {
        case (.settled, .account), (.settled, .privacy(.accept)), (.settled, .privacy(.decline)):
            .recorded
        case (.settled(let chat, _, _, isNew: false), .privacy(.createDirect)):
            .pending(chat: chat, version: 1, isNew: false)
        default: self
        }
    }
}

extension [MembershipEffect] {
    /// Those that devices and message groups see, and that do not depend on the number of groups.
    fileprivate func forUsers(after command: MembershipCommand) -> [MembershipEffect] {
        var deleted: UserID?
        if case .account(let own) = command, [.delete, .erase].contains(own.change) {
            deleted = own.user
        }
        if case .access(.change(let user, .account(.delete), _)) = command { deleted = user }
        return filter { effect in
            switch effect {
            case .updated(let user, let update): user != deleted && !update.tellsOfRequest
            case .outbox, .listChanged, .accountChanged, .friendRequested: true
            default: false
            }
        }
    }
}

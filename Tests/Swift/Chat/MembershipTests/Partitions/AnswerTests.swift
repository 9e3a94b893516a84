import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import TestSupport
import Testing

@Suite("The answer to a call across groups")
struct AnswerTests {
    /// What users and message groups can see.
    private struct Sight {
        let facts: [MembershipAnswer]
        let barred: [ChatID: Set<UserID>]?
        let versions: [ChatID: UInt64]?

        init(_ crowd: Crowd) throws {
            var cluster = crowd.cluster
            let now = WallTime(milliseconds: cluster.now)
            let devices = try cluster.lookUp(.pushRecipients(among: crowd.users, at: now))
            facts = try cluster.facts(of: crowd.users) + [devices]
            barred = cluster.delivered?.mapValues(\.barred)
            versions = cluster.delivered?.mapValues(\.state.version)
        }
    }

    private func check(seed: UInt64, isRepeat: Bool) throws {
        var crowd = try Crowd(seed: seed)
        for _ in 0..<150 {
            crowd.values.known = try KnownIDs(crowd.users, ask: crowd.cluster.ask)
            let command = crowd.values.call()
            if isRepeat, !command.createsEachTime { try crowd.abandon(command) }
            try crowd.runAlone(command)
            let atAnswer = try Sight(crowd)
            try crowd.cluster.settle()
            if case .refused? = crowd.replies.last?.reply { continue }
            // Nobody waits for the cross-partition commands of `answered`.
            if case .answered = command { continue }
            let atRest = try Sight(crowd)
            #expect(atRest.facts == atAnswer.facts, "\(command)")
            // As in a whole group, a retry need not wait for each change, such as an heir's.
            if !isRepeat { #expect(atRest.versions == atAnswer.versions, "\(command)") }
            if command.setsRight { #expect(atRest.barred == atAnswer.barred, "\(command)") }
        }
    }

    @Test("comes when all that it changes is in force", .needsOptimizer, arguments: partitionSeeds)
    func first(seed: UInt64) throws { try check(seed: seed, isRepeat: false) }

    @Test("to a repeated registration comes when the token's last owner has lost it")
    func repeatedPush() throws {
        var crowd = try Crowd(seed: 1, usersCount: 9)
        let target = PushTarget(provider: "apns", token: "a1")
        let now = WallTime(milliseconds: crowd.cluster.now)
        for user in crowd.users + crowd.users.reversed() + crowd.users {
            let reply = try crowd.cluster.decide(.openDevice(user: user, device: nil, label: ""))
            guard case .deviceOpened(let device) = reply else {
                throw SplitRegistry.Unexpected(outcome: .reply(reply))
            }
            let command = MembershipCommand.account(AccountCommand(user, .setPush(device, target)))
            try crowd.abandon(command)
            try crowd.runAlone(command)
            let owners = try crowd.cluster.lookUp(.pushRecipients(among: crowd.users, at: now))
            let owner = PushRecipient(
                user: user, devices: [PushDevice(device: device, target: target)], muted: [],
                mentionsOnly: [], uncounted: [])
            #expect(owners == .pushRecipients([owner]))
        }
    }

    /// A user may hear of the chat, and watch its other member, before that member's group knows
    /// the chat. The watch shows nothing until it is checked again.
    @Test("to a new direct chat renews the watches of a member told by a cross-partition command")
    func lateDirectChat() throws {
        var crowd = try Crowd(seed: 1, usersCount: 9)
        let first = try #require(crowd.users.min())
        let home = crowd.cluster.place(of: PartitionID.inAccounts(first))
        let others = crowd.users.filter {
            crowd.cluster.place(of: PartitionID.inAccounts($0)) != home
        }
        let other = try #require(others.first)
        crowd.cluster.effects = []
        _ = try crowd.cluster.decide(.createDirect(actor: other, other: first))
        #expect(crowd.cluster.effects.contains(.audienceChanged(of: other, [first])))
    }

    @Test(
        "waits for the same if it repeats a call that was given up", .needsOptimizer,
        arguments: partitionSeeds)
    func repeated(seed: UInt64) throws { try check(seed: seed, isRepeat: true) }
}

extension MembershipCommand {
    fileprivate var createsEachTime: Bool {
        switch self {
        case .createGroup(let group), .privacy(.createGroup(let group)):
            group.key.isEmpty && !group.reuses
        default: false
        }
    }

    fileprivate var setsRight: Bool {
        switch self {
        case .account(let own):
            if case .block = own.change {
                true
            } else if case .unblock = own.change {
                true
            } else {
                false
            }
        case .privacy(.accept), .privacy(.decline): true
        default: false
        }
    }
}
